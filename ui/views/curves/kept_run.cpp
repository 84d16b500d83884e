// KeptRun: the copy of one run.
#include <algorithm>
#include <cmath>

#include "engine/algorithms/run_size.h"
#include "engine/algorithms/topology.h"
#include "engine/estimate/memory/memory_ledger.h"
#include "engine/results/run_names.h"
#include "engine/spec/origin_traits.h"
#include "engine/studies/learning_curves.h"
#include "ui/kit/number_text.h"
#include "ui/kit/outcome_words.h"
#include "ui/run/store/outside_facts.h"
#include "ui/run/store/run_verdict.h"
#include "ui/run/store/step_history.h"
#include "ui/tr.h"
#include "ui/views/curves/kept_runs.h"
#include "ui/views/curves/run_curves.h"

namespace rondo::ui {

QString algorithmWords(const RunSpec& spec) {
    if (isOutside(spec)) return QString::fromUtf8(traitsOf(spec).title);
    QString said = QString::fromStdString(topologyOf(spec).description);
    if (!std::holds_alternative<NoCompression>(spec.compression))
        said += tr(", compressed: %1").arg(QString::fromStdString(std::string(nameOf(spec.compression))));
    return said;
}

namespace {

QString statusWords(RunState state, bool isInterrupted) {
    if (state == RunState::Finished) return tr("finished");
    if (state == RunState::Stopped) return tr("stopped");
    if (state == RunState::Failed) return tr("failed");
    return isInterrupted ? tr("interrupted") : tr("running");
}

/// Groups `each` neighbours into one point with their mean loss, at the place of the last one. A group with
/// an infinite or NaN loss has none, so that the gap stays visible.
std::vector<CurvePoint> lossOf(const std::vector<StepPoint>& steps, std::size_t each) {
    std::vector<CurvePoint> points;
    points.reserve(steps.size() / each + 1);
    for (std::size_t from = 0; from < steps.size(); from += each) {
        const std::size_t end = std::min(from + each, steps.size());
        double sum = 0, count = 0;
        for (std::size_t i = from; i < end; ++i) {
            if (isGapInLoss(steps[i])) continue;
            sum += steps[i].loss;
            ++count;
        }
        const StepPoint& last = steps[end - 1];
        points.push_back({last.step, last.seconds, count > 0 ? sum / count : NAN,
                          static_cast<double>(last.payloadBytes), last.step + 1});
    }
    return points;
}

QString nameOfR2Curve() {
    return QLatin1String(infoOf(CurveQuantity::R2).name);
}

std::vector<CurvePoint>& scoreCurveOf(KeptRun& run) {
    return run.metrics.mainScore() == Metric::TestR2 ? run.otherCurves[nameOfR2Curve()] : run.accuracy;
}

/// The report's metrics replace those from events, which may be incomplete.
void takeReport(KeptRun& run, const Report& report) {
    const RunOutcome outcome = RunOutcome::of(report);
    MetricValues reported = outcome.metrics;
    if (report.steps <= 0) reported[Metric::Steps] = reported[Metric::Traffic] = std::nullopt;
    if (report.seconds <= 0) reported[Metric::Seconds].reset();
    run.metrics.update(reported);
    run.ending = outcome.ending;
    run.theory = outcome.theory;
    if (report.memory && !report.memory->perRank.empty())
        run.memoryCapacity = report.memory->perRank[fullestRank(report.memory->perRank).index()].capacity;
    // The report's times exclude start-up and evaluation, and its bytes include every rank's part of the
    // step.
    for (CurvePoint& point : scoreCurveOf(run)) {
        const auto entry = std::ranges::lower_bound(report.history, point.step, {}, &HistoryEntry::step);
        if (entry == report.history.end() || entry->step != point.step) continue;
        point.seconds = entry->seconds;
        point.bytes = static_cast<double>(entry->payloadBytes);
    }
}

std::vector<CurvePoint> scoresOf(const RunStore& store) {
    const auto& tests = store.evaluations();
    const std::size_t each = (tests.size() + KeptRun::kMostPoints - 1) / KeptRun::kMostPoints;
    std::vector<CurvePoint> points;
    double best = -1;
    for (std::size_t i = 0; i < tests.size(); ++i) {
        const Evaluated& one = tests[i];
        const bool record =
            one.score() > best;  // better than all before, which decides when a target was reached
        if (record) best = one.score();
        if (!record && i % each != 0 && i + 1 != tests.size()) continue;
        points.push_back({one.step, secondsOf(one.stamp.at), one.score(),
                          static_cast<double>(one.payloadBytes), one.step});
    }
    return points;
}

/// All curves but the training loss and the main score, which are kept in more detail.
void takeOtherCurves(KeptRun& run, const RunStore& store) {
    using enum CurveQuantity;
    RunCurves curves;
    curves.follow(store);
    run.backdoor = curves[Backdoor].points();
    run.privacy = curves[Epsilon].points();
    run.progress = curves[Progress].points();
    for (const CurveQuantity quantity : {TestLoss, Rmse, F1, Auc, ClientAccuracy, Staleness, Drift, Link,
                                         Traffic, StepTime, Efficiency, Bubble})
        if (!curves[quantity].empty())
            run.otherCurves[QLatin1String(infoOf(quantity).name)] = curves[quantity].points();
    if (!curves[F1].empty()) run.metrics[Metric::MacroF1] = curves[F1].last().value;
}

std::vector<CurvePoint> curveInHistory(const Report& report, Metric metric) {
    const std::size_t all = report.history.size(), kept = std::min(all, KeptRun::kMostPoints);
    std::vector<CurvePoint> points;
    for (std::size_t i = 1; i <= kept; ++i) {
        const HistoryEntry& entry = report.history[i * all / kept - 1];
        const auto done = static_cast<int>(entry.step);
        // A training loss belongs to the last step, which counts from 0.
        if (const auto value = valueIn(entry, metric))
            points.push_back({metric == Metric::TrainLoss ? done - 1 : done, entry.seconds, *value,
                              static_cast<double>(entry.payloadBytes), done});
    }
    return points;
}

}  // namespace

KeptRun KeptRun::of(const Report& report, qint64 begun) {
    KeptRun run;
    run.spec = report.spec;
    run.algorithm = algorithmWords(run.spec);
    run.status = statusWords(report.status, true);
    run.begun = begun;
    run.faults = report.faults;
    if (report.data.train > 0)
        run.stepsPerEpoch =
            static_cast<double>(report.data.train) / samplesPerStep(run.spec, report.data.train);
    takeReport(run, report);
    run.loss = curveInHistory(report, Metric::TrainLoss);
    scoreCurveOf(run) = curveInHistory(report, run.metrics.mainScore());
    run.backdoor = curveInHistory(report, Metric::BackdoorAccuracy);
    run.privacy = curveInHistory(report, Metric::Epsilon);
    using enum CurveQuantity;
    for (const auto& [quantity, metric] :
         {std::pair(TestLoss, Metric::TestLoss), std::pair(Rmse, Metric::TestRmse),
          std::pair(F1, Metric::MacroF1), std::pair(Auc, Metric::Auc),
          std::pair(Drift, Metric::ConsensusDistance)})
        if (auto points = curveInHistory(report, metric); !points.empty())
            run.otherCurves[QLatin1String(infoOf(quantity).name)] = std::move(points);
    run.serving = report.serving;
    return run;
}

std::optional<KeptRun> KeptRun::of(const RunStore& store) {
    if (!canBeKept(store)) return {};
    const auto& steps = store.steps();
    KeptRun run;
    run.spec = store.spec();
    run.algorithm = algorithmWords(run.spec);
    run.status = statusWords(store.state(), store.interrupted());
    run.begun = store.started()->unixMilliseconds;
    run.faults.assign(store.faults().begin(), store.faults().end());
    run.forks = forksOf(store.all<RunBranched>());
    run.stepsPerEpoch = ui::stepsPerEpoch(store);
    if (hasLoss(store)) {
        std::vector<StepPoint> logged = steps;
        std::erase_if(logged, [&](const StepPoint& step) { return lacksLoss(store, step); });
        if (!std::ranges::all_of(logged, isGapInLoss))
            while (isGapInLoss(logged.back())) logged.pop_back();
        run.stepsAPoint = std::max<std::size_t>(1, (logged.size() + kMostPoints - 1) / kMostPoints);
        run.loss = lossOf(logged, run.stepsAPoint);
        if (!logged.empty()) run.metrics[Metric::TrainLoss] = logged.back().loss;
        if (!store.evaluations().empty()) {
            for (const auto& [metric, value] : scoresIn(store.evaluations().back()))
                run.metrics[metric] = value;
            scoreCurveOf(run) = scoresOf(store);
            run.metrics[Metric::TestLoss] = store.evaluations().back().testLoss;
        }
    }
    if (!steps.empty()) {
        run.metrics[Metric::Steps] = steps.back().step + 1;
        run.metrics[Metric::Seconds] = steps.back().seconds;
        run.metrics[Metric::Traffic] = static_cast<double>(steps.back().payloadBytes);
    }
    if (!store.all<TrustMeasured>().empty()) {
        const TrustMeasured& latest = store.all<TrustMeasured>().back();
        if (!std::isnan(latest.backdoorAccuracy))
            run.metrics[Metric::BackdoorAccuracy] = latest.backdoorAccuracy;
        if (!std::isnan(latest.epsilon)) run.metrics[Metric::Epsilon] = latest.epsilon;
    }
    takeOtherCurves(run, store);
    if (store.result()) takeReport(run, *store.result());
    if (store.over() && !store.interrupted()) run.ending.state = store.state();
    run.ending.diverged |= hasDiverged(store);
    run.ending.joined = workersThatJoined(store.worlds());
    if (run.ending.overloaded) run.status += tr(", this PC could not keep up");
    if (run.ending.joined > 0)
        run.status += countedText(run.ending.joined, tr(", 1 worker joined"), tr(", %1 workers joined"));
    if (!hasTraffic(run.spec.origin)) run.metrics[Metric::Traffic].reset();
    const RunVerdict verdict = verdictAt(store, std::nullopt);
    if (run.metrics[Metric::LongestStageIdle]) run.metrics[Metric::Bubble] = verdict.shares.bubble;
    if (!serves(run.spec)) run.metrics[Metric::StepSeconds] = verdict.stepSeconds;
    if (serves(run.spec)) {
        run.serving = servingFigures(store);
        run.predictedServing = store.prediction().serving;
        run.takeServing();
        run.metrics[Metric::Steps].reset();
    }
    return run;
}

RunSpec KeptRun::settingsAsRun() const {
    return withLiveFaults(spec, faults);
}

QString KeptRun::textOf(Metric metric) const {
    const QString text = metricText(metric, metrics[metric].value_or(0));
    return metric == Metric::PeakMemory && exceedsMemory() ? tr("%1 (does not fit)").arg(text) : text;
}

void KeptRun::takeServing() {
    Prediction figures;
    figures.serving = serving;
    metrics.update(MetricValues::predictedBy(figures));
}

bool differInBatch(const RunOutcome& a, const RunOutcome& b) {
    constexpr double kTolerance = 0.02;
    if (traitsOf(a.spec).hasClients() != traitsOf(b.spec).hasClients()) return true;  // a round is no step
    const auto batchOf = [](const MetricValues& of) {
        return of[Metric::SamplesPerSecond].value_or(0) * of[Metric::StepSeconds].value_or(0);
    };
    const double own = batchOf(a.metrics), others = batchOf(b.metrics);
    return own > 0 && others > 0 && !isOutside(a.spec) && std::abs(own / others - 1) > kTolerance;
}

std::optional<double> KeptRun::speedupOver(const KeptRun& other) const {
    const bool bySamples = differInBatch(outcome(), other.outcome());
    const Metric metric = bySamples ? Metric::SamplesPerSecond : Metric::StepSeconds;
    const double own = metrics[metric].value_or(0), others = other.metrics[metric].value_or(0);
    if (!(own > 0 && others > 0)) return std::nullopt;
    return bySamples ? own / others : others / own;
}

const std::vector<CurvePoint>& KeptRun::scores() const {
    const auto r2 = otherCurves.find(nameOfR2Curve());
    return r2 == otherCurves.end() ? accuracy : r2->second;
}

std::optional<CurvePoint> KeptRun::reached(double target) const {
    const auto it = std::find_if(scores().begin(), scores().end(),
                                 [target](const CurvePoint& point) { return point.value >= target; });
    return it == scores().end() ? std::nullopt : std::optional(*it);
}

}  // namespace rondo::ui
