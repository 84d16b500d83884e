#include "engine/results/suspects/learning_change.h"

#include <algorithm>
#include <cmath>

#include "engine/algorithms/run_size.h"
#include "engine/base/format_text.h"
#include "engine/base/typed_input.h"
#include "engine/data/sources/data_files.h"
#include "engine/settings/run_spec_json.h"
#include "engine/settings/setting_words.h"
#include "engine/stored/released_names.h"

namespace rondo {

namespace {

/// Scales every length in steps or rounds, so that `changed` trains on as many samples as `spec`.
void keepSamples(const RunSpec& spec, RunSpec& changed) {
    const auto samples = inspectData(dataOf(spec)).trainSamples;
    const double factor = samplesPerStep(spec, samples) / samplesPerStep(changed, samples);
    const auto scale = [factor](std::int64_t& steps) {
        if (steps > 0) steps = std::max<std::int64_t>(1, std::llround(factor * static_cast<double>(steps)));
    };
    StopSpec& stop = changed.stop;
    if (stop.rounds && traitsOf(spec).stepsPerRound != traitsOf(changed).stepsPerRound) {
        stop.steps = stepLimitOf(spec);
        stop.rounds.reset();
    }
    RateScheduleSpec& schedule = changed.rateSchedule;
    for (std::optional<std::int64_t>* steps : {&stop.steps, &stop.rounds, &schedule.decaySteps})
        if (*steps) scale(**steps);
    scale(changed.evaluateEvery);
    scale(schedule.warmupSteps);
    std::ranges::for_each(schedule.milestones, scale);
}

}  // namespace

void assignSetting(RunSpec& spec, const std::string& path, const boost::json::value& value,
                   const std::vector<std::string>& defaults) {
    boost::json::value json = toStandardJson(spec);
    for (const std::string& other : defaults) {
        const std::size_t dot = other.rfind('.');
        if (boost::json::value* group = findSetting(json, other.substr(0, dot)); group && group->is_object())
            group->get_object().erase(other.substr(dot + 1));
    }
    const Result<boost::json::value> changed = withValue(json, path, value);
    if (!changed) return;
    Problems unchecked;
    spec = {};
    readInto(spec, changed->as_object(), unchecked);
}

LearningChange valueChange(const RunSpec& spec, const FormRow& row, const boost::json::value& value) {
    const std::string phrase = settingPhrase(spec, row, value);
    return {capitalised(phrase), "Use " + phrase,
            [path = row.path, value](RunSpec& run) { assignSetting(run, path, value); }};
}

double toDigits(double value, int digits) {
    return std::isfinite(value) ? typedNumber(formatText("{:.{}e}", value, digits - 1), false).value()
                                : value;
}

RunSpec withRate(RunSpec spec, double rate, int digits) {
    std::visit([&](auto& optimizer) { optimizer.learningRate = toDigits(rate, digits); }, spec.optimizer);
    return spec;
}

std::optional<RunSpec> withChanges(const RunSpec& spec, const std::vector<LearningChange>& changes) {
    RunSpec changed = spec;
    for (const LearningChange& change : changes) change.edit(changed);
    keepSamples(spec, changed);
    const Result<RunSpec> valid = runSpecFrom(toStandardJson(changed));
    return valid ? std::optional(*valid) : std::nullopt;
}

}  // namespace rondo
