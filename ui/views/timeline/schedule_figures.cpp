#include "ui/views/timeline/schedule_figures.h"

#include <algorithm>

#include "engine/preview/step_preview.h"
#include "ui/kit/number_text.h"
#include "ui/run/settings/option_labels.h"
#include "ui/run/sources/preview_job.h"
#include "ui/tr.h"

namespace rondo::ui {

QString scheduleName(ScheduleChoice choice) {
    return optionLabel("algorithm.schedule", namesOf(choice)[static_cast<std::size_t>(choice)]);
}

std::optional<ScheduleFigures> ScheduleFigures::of(const PredictedStep& step) {
    const Prediction& prediction = step.prediction;
    const auto seconds = prediction.stepSeconds ? prediction.stepSeconds : meanStepSeconds(prediction);
    if (!stagesOf(step.run.spec()) || !step.events.hasRun() || !seconds || !prediction.memory) return {};
    ScheduleFigures figures{*seconds, step.verdict.shares.bubble.value_or(0), {}};
    for (const RankMemory& rank : prediction.memory->perRank)
        figures.activationBytes.push_back(rank.activations);
    return figures;
}

std::int64_t ScheduleFigures::peakBytes() const {
    return std::ranges::max(activationBytes);
}

bool ScheduleFigures::isSlowerThan(const ScheduleFigures& other) const {
    constexpr double kNoticeable = 1.001;
    return stepSeconds > kNoticeable * other.stepSeconds;
}

QStringList changeWordings(const ScheduleFigures& before, const ScheduleFigures& after, int rank, int stage) {
    const auto bytesOf = [rank](const ScheduleFigures& figures) {
        return bytesText(static_cast<double>(figures.activationBytes.at(static_cast<std::size_t>(rank))));
    };
    const auto change = [](const QString& from, const QString& to) {
        return tr("%1 instead of %2").arg(to, from);
    };
    const QString was = durationText(before.stepSeconds), is = durationText(after.stepSeconds);
    const QString step =
        was == is ? tr("a step still takes %1").arg(is) : tr("a step takes %1").arg(change(was, is));
    const QString memory =
        bytesOf(before) == bytesOf(after)
            ? tr("stage %1 still stores %2").arg(stage).arg(bytesOf(after))
            : tr("stage %1 stores %2").arg(stage).arg(change(bytesOf(before), bytesOf(after)));
    return {tr("%1, and %2.").arg(memory, step), (was == is ? memory : step) + u'.'};
}

}  // namespace rondo::ui
