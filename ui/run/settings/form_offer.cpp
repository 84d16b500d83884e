#include "ui/run/settings/form_offer.h"

#include <algorithm>
#include <cmath>

#include "engine/algorithms/run_size.h"
#include "engine/data/sources/data_files.h"
#include "engine/model/named_models.h"
#include "engine/settings/setting_words.h"
#include "engine/settings/validate.h"
#include "ui/kit/number_text.h"
#include "ui/run/settings/adjustment.h"
#include "ui/run/settings/setting_labels.h"
#include "ui/run/settings/this_pc.h"
#include "ui/tr.h"

namespace rondo::ui {

namespace {

QString titleOfLanguageModel(const RunSpec& spec) {
    const auto model = languageModelOf(spec.model);
    return model ? QString::fromUtf8(titleOf(*model)) : QString();
}

/// Whole seconds, and whole minutes or hours for long runs.
QString roughDurationText(double seconds) {
    constexpr double kMinute = 60, kHour = 3600;
    if (seconds < 100) return tr("%1\u00a0s").arg(std::max(1.0, std::round(seconds)));
    if (seconds < 100 * kMinute) return tr("%1\u00a0min").arg(std::round(seconds / kMinute));
    return tr("%1\u00a0h").arg(countText(std::llround(seconds / kHour)));
}

}  // namespace

FormOffer conflictOffer(const ResolvedRun& run, const Problems& problems, const std::string& path,
                        const RunSpec& lastValid) {
    constexpr qsizetype kMaxButtonLength = 32;
    const auto conflict = std::ranges::find_if(problems, isConflict);
    if (conflict == problems.end()) return {};
    const RunSpec& spec = run.spec();
    const QString why = labelledProblem(*conflict, spec);
    const std::optional<RunSpec> changed = repaired(spec, path);
    if (!changed) return {why, tr("Go back to the valid settings"), lastValid, true};
    if (!languageModelOf(spec.model) && languageModelOf(changed->model))
        return {tr("This strategy simulates a few steps of a GPT or Llama on GPUs. It needs another model, "
                   "batch size and length, and trains nothing."),
                tr("Simulate %1").arg(titleOfLanguageModel(*changed)), *changed, true};
    if (*changed == asSimulation(spec)) return {why, tr("Simulate instead"), *changed, true};
    const QString change = changeClauses(spec, *changed);
    if (change.isEmpty()) return {why, tr("Make the settings fit"), *changed, true};
    if (change.size() <= kMaxButtonLength)
        return {why, change.front().toUpper() + change.mid(1), *changed, true};
    return {tr("%1 Rondo can %2.").arg(why, change), tr("Make this change"), *changed, true};
}

FormOffer trainedModelOffer(const ResolvedRun& run, const OwnSettings& own) {
    const RunSpec& spec = run.spec();
    const std::optional<RunSpec>& trained = own.trainedRun();
    if (!trained || !languageModelOf(spec.model) || strategyOf(spec) == Strategy::LargeModel) return {};
    RunSpec earlier = OwnSettings().withStrategy(resolveRun(*trained), strategyOf(spec));
    earlier.name = spec.name;
    return {tr("%1 has no weights here, so it cannot be trained or served. Your earlier model can.")
                .arg(titleOfLanguageModel(spec)),
            tr("Restore the earlier experiment"), std::move(earlier), !validate(run).empty()};
}

FormOffer slowMotionOffer(const ResolvedRun& run) {
    constexpr double kLongRun = 60;
    const RunSpec& spec = run.spec();
    if (!spec.cluster.paced || !spec.cluster.shaped) return {};
    const QString label = spec.cluster.slowMotion == 1 ? tr("Real processes in real time")
                                                       : QString::fromStdString(slowdownLabel(spec));
    const std::optional<ExpectedDuration> duration = expectedDurationOf(run);
    if (!duration) return {label};
    // The form has room for one line.
    const QString sentence = duration->isUpperBound ? tr("%1, for up to %2") : tr("%1, for %2");
    FormOffer offer{sentence.arg(label, roughDurationText(duration->seconds))};
    const auto shorter = duration->seconds > kLongRun ? shortenedRun(spec, *duration) : std::nullopt;
    if (!shorter) return offer;
    const std::int64_t steps = stepLimitOf(*shorter).value_or(1);
    offer.button = clientsOf(spec)
                       ? countedText(steps, tr("Shorten it to 1 round"), tr("Shorten it to %1 rounds"))
                       : countedText(steps, tr("Shorten it to 1 step"), tr("Shorten it to %1 steps"));
    offer.changed = *shorter;
    return offer;
}

}  // namespace rondo::ui
