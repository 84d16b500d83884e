#include "engine/studies/sweep.h"

#include <algorithm>
#include <charconv>
#include <cstdint>
#include <optional>
#include <ranges>
#include <set>
#include <string_view>

#include "engine/base/json/read_json.h"
#include "engine/base/typed_input.h"
#include "engine/settings/run_spec_json.h"
#include "engine/stored/released_names.h"

namespace rondo {

namespace {

const std::string kOption = "--sweep";

/// Splits at commas outside brackets, braces and quotes.
std::vector<std::string> splitAtCommas(std::string_view text) {
    std::vector<std::string> parts(1);
    int depth = 0;
    bool quoted = false, escaped = false;
    for (const char c : text) {
        if (quoted) {
            quoted = escaped || c != '"';
            escaped = !escaped && c == '\\';
        } else {
            quoted = c == '"';
            depth += c == '[' || c == '{' ? 1 : c == ']' || c == '}' ? -1 : 0;
            if (c == ',' && depth <= 0) {
                parts.emplace_back();
                continue;
            }
        }
        parts.back() += c;
    }
    return parts;
}

struct Range {
    std::int64_t first = 0, last = 0;
    std::uint64_t more() const {
        return static_cast<std::uint64_t>(last) - static_cast<std::uint64_t>(first);
    }
};

std::optional<std::int64_t> wholeNumber(std::string_view text) {
    std::int64_t number = 0;
    const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
    return error == std::errc() && end == text.data() + text.size() ? std::optional(number) : std::nullopt;
}

std::optional<Range> rangeOf(std::string_view text) {
    const std::size_t dots = text.find("..");
    if (dots == std::string_view::npos) return std::nullopt;
    const auto first = wholeNumber(text.substr(0, dots)), last = wholeNumber(text.substr(dots + 2));
    return first && last ? std::optional(Range{*first, *last}) : std::nullopt;
}

bool isWhole(std::string_view text) {
    return !text.empty() && text.find_first_not_of("0123456789") == std::string_view::npos;
}

/// "0", "-12"; not "run" or "01", which are names.
bool mayHaveDecimals(std::string_view text) {
    if (text.starts_with('-')) text.remove_prefix(1);
    return isWhole(text) && (text.size() == 1 || text[0] != '0');
}

/// A user who types decimal commas gets two values: 0,5 is 0 and 5. A hint for the error message if that may
/// have happened.
std::string commaHint(const std::vector<std::string>& values) {
    for (std::size_t i = 0; i + 1 < values.size(); ++i)
        if (values[i] == "0" && isWhole(values[i + 1]))
            return " (commas separate sweep values; write decimals with a point: 0." + values[i + 1] + ")";
    return {};
}

std::string oneNumberOrTwo(const std::string& before, const std::string& after) {
    return "this could be one number or the two values " + before + " and " + after + "; write " + before +
           "." + after + " for the number";
}

bool isSameSetting(const std::string& a, const std::string& b) {
    return sameName(releasedPath(a), releasedPath(b));
}

Problem tooMany() {
    return {kOption, "the sweep has more than " + std::to_string(kMostSweepRuns) +
                         " runs; use fewer values, or sweep one key at a time"};
}

}  // namespace

Result<Sweep::Axis> Sweep::parseAxis(const std::string& text) {
    const auto wrong = [&](const std::string& what) { return Problem{kOption, text + ": " + what}; };
    const std::size_t equals = text.find('=');
    if (equals == std::string::npos || equals == 0)
        return wrong("expected key=value,value,… such as workers=2,4,8 or seed=1..5");
    Axis axis{text.substr(0, equals), {}};
    if (sameName(axis.key, "seed")) axis.key = "seed";  // the name that SweepTable looks for
    for (const std::string& part : splitAtCommas(std::string_view(text).substr(equals + 1))) {
        if (part.empty()) return wrong("a value is empty; remove the extra comma or add a value");
        if (isWhole(part) && part.size() > 1 && part[0] == '0' && !axis.values.empty() &&
            mayHaveDecimals(axis.values.back()))
            return wrong(oneNumberOrTwo(axis.values.back(), part));
        const auto range = rangeOf(part);
        if (!range) {
            axis.values.push_back(part);
            continue;
        }
        if (range->first > range->last)
            return wrong("the range " + part + " must start with the smaller number");
        if (range->more() >= kMostSweepRuns) return tooMany();
        for (std::int64_t value = range->first; value <= range->last; ++value)
            axis.values.push_back(std::to_string(value));
    }
    if (axis.values.size() > kMostSweepRuns) return tooMany();
    auto sorted = axis.values | std::views::transform(canonicalValue) | std::ranges::to<std::vector>();
    std::sort(sorted.begin(), sorted.end());
    const auto twice = std::adjacent_find(sorted.begin(), sorted.end());
    if (twice != sorted.end()) return wrong(*twice + " is given twice" + commaHint(axis.values));
    return axis;
}

std::string sweptText(const boost::json::value& value) {
    if (value.is_string()) return std::string(value.get_string());
    // Only prettyPrint() writes 0.1 as people do.
    std::string text;
    bool startsLine = false;
    for (const char c : prettyPrint(value)) {
        startsLine = c == '\n' || (startsLine && c == ' ');
        if (!startsLine) text += c;
    }
    return text;
}

std::string canonicalValue(const std::string& text) {
    const JsonText read = readJson(text);
    return read ? sweptText(read.value) : text;
}

Result<Sweep> Sweep::of(std::vector<Axis> axes) {
    Sweep sweep;
    std::size_t runs = 1;
    for (Axis& axis : axes) {
        for (const Axis& other : sweep.axes_)
            if (isSameSetting(other.key, axis.key)) return Problem{kOption, axis.key + " is given twice"};
        if (axis.values.empty()) return Problem{kOption, axis.key + " has no values"};
        runs *= axis.values.size();
        if (runs > kMostSweepRuns) return tooMany();
        sweep.axes_.push_back(std::move(axis));
    }
    return sweep;
}

Result<Sweep> Sweep::parse(std::span<const std::string> axes) {
    std::vector<Axis> all;
    for (const std::string& text : axes) {
        auto axis = parseAxis(text);
        if (!axis) return axis.problems();
        all.push_back(*std::move(axis));
    }
    return of(std::move(all));
}

Result<Sweep> Sweep::extendedBy(const Sweep& more) const {
    std::vector<Axis> all = axes_;
    for (const Axis& added : more.axes_) {
        auto own =
            std::ranges::find_if(all, [&](const Axis& axis) { return isSameSetting(axis.key, added.key); });
        if (own == all.end()) own = all.insert(own, {added.key, {}});
        std::set<std::string> known(std::from_range, own->values | std::views::transform(canonicalValue));
        for (const std::string& value : added.values)
            if (known.insert(canonicalValue(value)).second) own->values.push_back(value);
    }
    return of(std::move(all));
}

std::size_t Sweep::runs() const {
    std::size_t runs = 1;
    for (const Axis& axis : axes_) runs *= axis.values.size();
    return runs;
}

std::vector<std::string> Sweep::keys() const {
    std::vector<std::string> keys;
    for (const Axis& axis : axes_) keys.push_back(axis.key);
    return keys;
}

std::vector<std::string> Sweep::valuesOf(std::size_t run) const {
    std::vector<std::string> values(axes_.size());
    for (std::size_t i = axes_.size(); i-- > 0;) {
        values[i] = axes_[i].values[run % axes_[i].values.size()];
        run /= axes_[i].values.size();
    }
    return values;
}

std::string nameOfSweptRun(std::span<const std::string> keys, std::span<const std::string> values) {
    std::string name;
    for (std::size_t i = 0; i < keys.size(); ++i) name += (i > 0 ? " " : "") + keys[i] + "=" + values[i];
    return name;
}

std::string Sweep::nameOf(std::size_t run) const {
    return nameOfSweptRun(keys(), valuesOf(run));
}

Result<boost::json::value> Sweep::settingsWith(boost::json::value settings,
                                               std::span<const std::string> values) const {
    Result<boost::json::value> changed = std::move(settings);
    for (std::size_t i = 0; i < axes_.size() && changed; ++i)
        changed = withAssignment(std::move(changed).value(), axes_[i].key + "=" + values[i]);
    return changed;
}

Result<std::vector<RunSpec>> Sweep::specsFrom(const boost::json::value& settings,
                                              const std::string& folder) const {
    std::vector<RunSpec> specs;
    Problems problems;
    std::size_t refused = 0;
    const std::size_t all = runs();
    std::string hints;
    for (const Axis& axis : axes_) hints += commaHint(axis.values);
    const auto specOf = [&](std::size_t run) -> Result<RunSpec> {
        const auto changed = settingsWith(settings, valuesOf(run));
        if (!changed) return changed.problems();
        return runSpecFrom(folder.empty() ? *changed : withPathsFrom(*changed, folder));
    };
    for (std::size_t run = 0; run < all; ++run) {
        auto spec = specOf(run);
        if (spec) {
            specs.push_back(*std::move(spec));
            continue;
        }
        if (refused++ > 0) continue;
        for (const Problem& problem : spec.problems())
            problems.push_back({kOption + " " + nameOf(run), problem.text() + hints});
    }
    if (refused == 0) return specs;
    if (refused > 1)
        problems.push_back({kOption, std::to_string(refused) + " of " + std::to_string(all) +
                                         " runs have invalid settings"});
    return problems;
}

}  // namespace rondo
