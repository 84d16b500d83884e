#include "ui/run/settings/own_settings.h"

#include <utility>

#include "engine/settings/run_spec_json.h"
#include "ui/run/settings/json_paths.h"

namespace rondo::ui {

namespace json = boost::json;

namespace {

/// A three-way merge: `ours`, with the value of `theirs` wherever it still has the value of `base`.
json::value mergedValues(const json::value& ours, const json::value& base, const json::value& theirs) {
    if (ours == base) return theirs;
    const auto isSameKind = [&](const json::value& other) {
        return other.is_object() && valueAt(other, "kind") == valueAt(ours, "kind");
    };
    if (!ours.is_object() || !isSameKind(base) || !isSameKind(theirs)) return ours;
    json::object merged;
    for (const json::value* source : {&ours, &theirs})
        for (const auto& member : source->get_object()) {
            const std::string_view key = member.key();
            json::value value = valueAt(ours, key);
            // The stop conditions are alternatives, so editing one counts as editing all.
            if (key != "stop" || value == valueAt(base, key))
                value = mergedValues(value, valueAt(base, key), valueAt(theirs, key));
            if (!value.is_null()) merged[key] = std::move(value);
        }
    return merged;
}

RunSpec withRestoredValues(const RunSpec& spec, const json::value& adjusted, const json::value& own) {
    RunSpec restored;
    Problems problems;
    readInto(restored, mergedValues(toStandardJson(spec), adjusted, own).as_object(), problems);
    restored.name = spec.name;
    restored.task = spec.task;
    restored.algorithm = spec.algorithm;
    return problems.empty() ? restored : spec;
}

}  // namespace

RunSpec OwnSettings::changeStrategy(const ResolvedRun& before, const RunSpec& next) {
    if (own_.is_null()) ownStrategy_ = strategyOf(before.spec());
    const RunSpec restored = withRestoredValues(next, adjusted_, own_);
    RunSpec result = restored;
    // The defaults convert the run's length from the units of the strategy that is left.
    result.stop = next.stop;
    result.evaluateEvery = next.evaluateEvery;
    applyStrategyDefaults(before, result);
    if (strategyOf(next) == ownStrategy_) {
        const bool keepsConvertedLength = restored.stop == next.stop;
        const RunSpec converted = std::exchange(result, restored);
        if (keepsConvertedLength) result.stop = converted.stop;
    }
    own_ = toStandardJson(restored);
    adjusted_ = toStandardJson(result);
    return result;
}

void OwnSettings::noteAdjustment(const RunSpec& requested, const RunSpec& adjusted) {
    if (!own_.is_null() && requested != adjusted)
        adjusted_ = mergedValues(adjusted_, toStandardJson(requested), toStandardJson(adjusted));
}

}  // namespace rondo::ui
