#include "engine/exports/curve.h"

#include "engine/results/class_scores.h"
#include "engine/results/report.h"
#include "engine/settings/outside_settings.h"
#include "engine/spec/origin_traits.h"

namespace rondo {

void Curve::take(const Event& event) {
    if (const auto* started = std::get_if<RunStarted>(&event)) origin_ = recordedOrigin(started->spec);
    if (const auto* step = std::get_if<StepCompleted>(&event)) {
        if (step->step == std::numeric_limits<std::int32_t>::max()) return;
        CurveRow& row = rows_.try_emplace(rows_.end(), step->step + 1)->second;
        row.seconds = secondsOf(step->stamp.at);
        if (origin_ == RunOrigin::BuiltIn) {
            row.epoch = std::int64_t{step->epoch} + 1;
            row.samples = step->samples;
        }
        if (hasTraffic(origin_)) row.payloadBytes = step->payloadBytes;
        row.trainLoss = step->loss;
    } else if (const auto* test = std::get_if<Evaluated>(&event)) {
        const auto [place, isNew] = rows_.try_emplace(test->step);
        CurveRow& row = place->second;
        if (isNew) {
            row.seconds = secondsOf(test->stamp.at);
            row.payloadBytes = test->payloadBytes;
            row.trainLoss = test->trainLoss;
        }
        row.testLoss = test->testLoss;
        row.score = test->score();
        row.auc = test->auc;
        if (test->regression) row.testRmse = test->regression->rmse;
        mainScore_ = mainScoreOf(*test);
    } else if (const auto* counted = std::get_if<PredictionsCounted>(&event)) {
        const auto row = rows_.find(counted->step);
        if (const auto macro = macroAverage(ConfusionMatrix(*counted).byClass()); macro && row != rows_.end())
            row->second.macroF1 = macro->f1;
    } else if (const auto* ended = std::get_if<RunEnded>(&event)) {
        const auto report = readReport(ended->report);
        if (!report) return;
        for (const HistoryEntry& entry : report->history)
            if (const auto row = rows_.find(static_cast<std::int32_t>(entry.step)); row != rows_.end()) {
                row->second.learningRate = entry.learningRate;
                if (entry.macroF1) row->second.macroF1 = entry.macroF1;
            }
    }
}

}  // namespace rondo
