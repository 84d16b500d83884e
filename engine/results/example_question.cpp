#include "engine/results/example_question.h"

#include <algorithm>
#include <cmath>

#include "engine/algorithms/shared_budget.h"
#include "engine/base/format_text.h"
#include "engine/base/plain_number.h"
#include "engine/base/typed_input.h"
#include "engine/model/learning_rates.h"
#include "engine/settings/form.h"
#include "engine/settings/run_spec_json.h"
#include "engine/stored/released_names.h"

namespace rondo {

namespace {

boost::json::value presetMember(const boost::json::value& entry, std::string_view key) {
    const boost::json::value* found = entry.is_object() ? entry.get_object().if_contains(key) : nullptr;
    return found ? *found : boost::json::value();
}

std::vector<double> presetRates(const boost::json::value& control) {
    std::vector<double> rates;
    for (const boost::json::value& rate : presetList(control, "learning_rates"))
        rates.push_back(rate.is_number() ? rate.to_number<double>() : 0);
    return rates;
}

/// Empty unless both the present value and the next one have a rate of their own.
std::optional<double> rateOfAlternative(const RunSpec& spec, const ExampleControl& control,
                                        const boost::json::value& next) {
    const std::vector<double>& rates = control.learningRates;
    if (rates.size() != control.values.size()) return std::nullopt;
    const auto from = control.indexOf(control.valueIn(spec)), to = control.indexOf(next);
    if (!from || !to || rates[*from] <= 0) return std::nullopt;
    const double scaled = configuredRate(spec) / rates[*from] * rates[*to];
    // The way back must lead to exactly the rate that the user typed.
    const double rounded = typedNumber(formatText("{:.9e}", scaled), false).value();
    return std::abs(rounded - scaled) < 1e-14 * scaled ? rounded : scaled;
}

bool isSameSetting(const boost::json::value& a, const boost::json::value& b) {
    return a.is_number() && b.is_number() ? a.to_number<double>() == b.to_number<double>() : a == b;
}

/// `settings` with those that the next alternative was tuned to. `spec` has the present alternative.
boost::json::value withOwnSettings(boost::json::value settings, const RunSpec& spec,
                                   const ExampleControl& control, const boost::json::value& next) {
    const auto from = control.indexOf(control.valueIn(spec)), to = control.indexOf(next);
    if (!from || !to || control.ownSettings.size() != control.values.size()) return settings;
    const boost::json::object* own = control.ownSettings[*to].if_object();
    for (const auto& [path, value] : own ? *own : boost::json::object()) {
        const boost::json::value usual = presetMember(control.ownSettings[*from], path);
        if (!usual.is_null() && !isSameSetting(usual, ExampleControl{path}.valueIn(spec))) continue;
        if (auto changed = withValue(settings, path, value)) settings = std::move(*changed);
    }
    return settings;
}

/// Assigns the value, and drops the settings of its group that are invalid beside it.
Result<RunSpec> withValidValue(const boost::json::value& settings, const std::string& path,
                               const boost::json::value& value) {
    auto changed = withValue(settings, path, value);
    if (!changed) return changed.problems();
    auto spec = runSpecFrom(*changed);
    const std::size_t dot = path.rfind('.');
    if (spec || dot == std::string::npos || !value.is_string()) return spec;
    boost::json::value* group = findSetting(*changed, path.substr(0, dot));
    for (const Problem& problem : spec.problems())
        if (group && group->is_object() && problem.where != path &&
            problem.where.starts_with(path.substr(0, dot + 1)))
            group->as_object().erase(problem.where.substr(dot + 1));
    return runSpecFrom(*changed);
}

}  // namespace

std::string presetText(const boost::json::value& entry, std::string_view key) {
    const boost::json::value text = presetMember(entry, key);
    return text.is_string() ? std::string(text.get_string()) : std::string();
}

boost::json::array presetList(const boost::json::value& entry, std::string_view key) {
    const boost::json::value list = presetMember(entry, key);
    if (key == "measure" && list.is_string()) return boost::json::array(1, list);
    return list.is_array() ? list.get_array() : boost::json::array();
}

std::vector<std::string> presetTexts(const boost::json::value& entry, std::string_view key) {
    std::vector<std::string> texts;
    for (const boost::json::value& text : presetList(entry, key))
        if (text.is_string()) texts.emplace_back(text.get_string());
    return texts;
}

bool isSameRun(RunSpec a, const RunSpec& b) {
    a.name = b.name;
    a.cluster.slowMotion = b.cluster.slowMotion;
    if (a.device == ComputeDevice::Auto || b.device == ComputeDevice::Auto) a.device = b.device;
    return a == b;
}

bool ExampleControl::isSlider() const {
    constexpr std::size_t kMinStops = 4;
    return values.size() >= kMinStops && names.empty() && learningRates.empty() &&
           std::ranges::all_of(values, [](const auto& value) { return value.is_number(); }) &&
           std::ranges::is_sorted(values, {},
                                  [](const boost::json::value& value) { return value.to_number<double>(); });
}

boost::json::value ExampleControl::valueIn(const RunSpec& spec) const {
    for (FormRow& row : allFormRows(spec)) {
        if (row.path != path) continue;
        if (row.editor != FormRow::Editor::List) return std::move(row.value);
        boost::json::value settings = toStandardJson(spec);
        const boost::json::value* items = findSetting(settings, path);
        return items ? *items : boost::json::array();
    }
    return {};
}

std::optional<std::size_t> ExampleControl::indexOf(const boost::json::value& value) const {
    for (std::size_t i = 0; i < values.size(); ++i)
        if (isSameSetting(values[i], value)) return i;
    return std::nullopt;
}

std::string ExampleControl::nameOf(const boost::json::value& value) const {
    if (const auto index = indexOf(value); index && *index < names.size()) return names[*index];
    return value.is_number() ? plainNumber(value.to_number<double>()) : std::string();
}

std::string ExampleControl::phraseOf(const boost::json::value& value) const {
    if (phrases.size() != 1) {
        const auto index = indexOf(value);
        return index && *index < phrases.size() ? phrases[*index] : std::string();
    }
    const std::string name = nameOf(value);
    if (name.empty()) return {};
    std::string phrase;
    std::string_view rest = phrases.front();
    for (std::size_t open = 0; (open = rest.find('{')) < rest.find('}') && rest.find('}') < rest.size();) {
        const std::string_view ending = rest.substr(open + 1, rest.find('}') - open - 1);
        phrase.append(rest.substr(0, open))
            .append(ending.empty() ? name
                    : name == "1"  ? ""
                                   : std::string(ending));
        rest.remove_prefix(open + ending.size() + 2);
    }
    return phrase.append(rest);
}

ExampleQuestion ExampleQuestion::of(const boost::json::value& entry) {
    ExampleQuestion question{presetText(entry, "question")};
    for (const boost::json::value& control : presetList(entry, "controls"))
        question.controls.push_back({presetText(control, "path"), presetText(control, "label"),
                                     presetList(control, "values"), presetTexts(control, "names"),
                                     presetTexts(control, "phrases"), presetMember(control, "settings"),
                                     presetRates(control), presetList(control, "own_settings")});
    for (const std::string& key : presetTexts(entry, "measure"))
        if (const auto metric = metricWithKey(key)) question.measure.push_back(*metric);
    return question;
}

bool ExampleQuestion::measures(Metric metric) const {
    return std::ranges::count(measure, metric) > 0;
}

bool ExampleQuestion::isAboutSpeed() const {
    return std::ranges::any_of(measure, [](Metric metric) {
        const MetricUnit unit = infoOf(metric).unit;
        return unit == MetricUnit::Seconds || unit == MetricUnit::Milliseconds || metric == Metric::Bubble ||
               metric == Metric::SamplesPerSecond;
    });
}

boost::json::value ExampleQuestion::droppedFrom(const RunSpec& spec, const ExampleControl& control) const {
    const boost::json::value present = control.valueIn(spec);
    if (!present.is_string()) return {};
    const std::string group = control.path.substr(0, control.path.rfind('.'));
    boost::json::value own = toStandardJson(baseline), saved = control.settings;
    if (const boost::json::value* savedGroup = findSetting(saved, group);
        savedGroup && savedGroup->is_object()) {
        const boost::json::value* savedValue = findSetting(saved, control.path);
        return savedValue && *savedValue != present ? saved : boost::json::value();
    }
    const boost::json::value* ownGroup = findSetting(own, group);
    if (!ownGroup || present == control.valueIn(baseline)) return {};
    const auto plain = withValue(own, control.path, present);
    if (!control.path.ends_with(".kind") && plain && runSpecFrom(*plain)) return {};
    return withValue({}, group, *ownGroup).value();
}

Result<RunSpec> ExampleQuestion::with(const RunSpec& spec, const ExampleControl& control,
                                      const boost::json::value& value) const {
    if (isSameSetting(control.valueIn(spec), value)) return spec;
    boost::json::value settings = toStandardJson(spec), dropped = droppedFrom(spec, control);
    const std::string group = control.path.substr(0, control.path.rfind('.'));
    if (const boost::json::value* ownGroup = findSetting(dropped, group)) {
        settings = withValue(settings, group, *ownGroup).value();
        for (const ExampleControl& other : controls)
            if (const boost::json::value kept = other.valueIn(spec);
                other.path != control.path && other.path.starts_with(group + '.') && !kept.is_null())
                if (auto changed = withValue(settings, other.path, kept)) settings = std::move(*changed);
    }
    auto changed = withValidValue(settings, control.path, value);
    if (changed && !control.ownSettings.empty())
        changed = runSpecFrom(withOwnSettings(toStandardJson(*changed), spec, control, value));
    if (changed && control.path == "algorithm.mode") changed = withBudgetForMode(baseline, *changed);
    const auto rate = rateOfAlternative(spec, control, value);
    return changed && rate ? withValidValue(toStandardJson(*changed), "optimizer.learning_rate", *rate)
                           : changed;
}

std::string ExampleQuestion::phraseFor(const RunSpec& spec, RunSpec other) const {
    std::string phrases;
    for (const ExampleControl& control : controls) {
        const boost::json::value value = control.valueIn(spec);
        if (value.is_null() || isSameSetting(value, control.valueIn(other))) continue;
        const auto changed = with(other, control, value);
        const std::string phrase = control.phraseOf(value);
        if (!changed || phrase.empty()) return {};
        other = *changed;
        phrases += (phrases.empty() ? "" : " and ") + phrase;
    }
    return isSameRun(other, spec) ? phrases : std::string();
}

bool ExampleQuestion::covers(const RunSpec& spec) const {
    RunSpec reached = baseline;
    reached.seed = spec.seed;
    // A control may exist only after a later one has moved.
    for (int pass = 0; pass < 2; ++pass)
        for (const ExampleControl& control : controls) {
            if (isSameRun(reached, spec)) return true;
            if (const boost::json::value value = control.valueIn(spec); !value.is_null())
                if (auto changed = with(reached, control, value)) reached = std::move(*changed);
        }
    return isSameRun(reached, spec);
}

}  // namespace rondo
