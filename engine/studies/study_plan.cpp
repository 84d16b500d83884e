#include "engine/studies/study_plan.h"

#include <algorithm>
#include <boost/json/value_from.hpp>
#include <charconv>
#include <ranges>
#include <set>

#include "engine/base/json/read_json.h"
#include "engine/base/version.h"
#include "engine/results/example_question.h"
#include "engine/settings/run_spec_json.h"
#include "engine/stored/stored_settings.h"

namespace rondo {

namespace {

constexpr int kMaxPlannedSeeds = 100;

/// A member's items; none if it is no list.
std::span<const boost::json::value> itemsOfPlan(const boost::json::object& plan, std::string_view key) {
    const boost::json::value* list = plan.if_contains(key);
    if (!list || !list->is_array()) return {};
    return {list->get_array().data(), list->get_array().size()};
}

/// Null unless `holder` has an object with that name.
boost::json::value settingsOfPlan(const boost::json::value& holder, const boost::json::object& report) {
    const boost::json::value* settings =
        holder.is_object() ? holder.get_object().if_contains("settings") : nullptr;
    if (!settings || !settings->is_object()) return nullptr;
    boost::json::object stored{{"spec", *settings}};
    if (const boost::json::value* version = report.if_contains(kVersionKey)) stored[kVersionKey] = *version;
    boost::json::value read = settingsOfReport(stored);
    read.get_object().stable_erase(kVersionKey);
    return read;
}

}  // namespace

std::optional<StudyShard> StudyShard::parse(std::string_view text) {
    const auto reads = [](std::string_view digits, std::size_t& number) {
        const auto [end, error] = std::from_chars(digits.data(), digits.data() + digits.size(), number);
        return error == std::errc() && end == digits.data() + digits.size();
    };
    const std::size_t slash = text.find('/');
    StudyShard shard;
    if (slash == std::string_view::npos || !reads(text.substr(0, slash), shard.number) ||
        !reads(text.substr(slash + 1), shard.count))
        return std::nullopt;
    return shard.number >= 1 && shard.number <= shard.count ? std::optional(shard) : std::nullopt;
}

StudyPlan StudyPlan::listing(const std::vector<std::string>& keys, std::vector<ListedRun> runs) {
    StudyPlan plan{.settings = boost::json::object(), .listed = std::move(runs)};
    for (std::size_t key = 0; key < keys.size(); ++key) {
        Sweep::Axis& axis = plan.axes.emplace_back(keys[key]);
        std::set<std::string_view> known;
        for (const ListedRun& run : plan.listed)
            if (known.insert(run.values[key]).second) axis.values.push_back(run.values[key]);
    }
    return plan;
}

std::optional<StudyPlan> StudyPlan::in(const boost::json::object& report) {
    const boost::json::value& json = report.at("plan");
    StudyPlan plan{.settings = settingsOfPlan(json, report)};
    if (plan.settings.is_null()) return std::nullopt;
    const boost::json::object& members = json.get_object();
    for (const boost::json::value& axis : itemsOfPlan(members, "sweep"))
        plan.axes.push_back({presetText(axis, "key"), presetTexts(axis, "values")});
    std::vector<ListedRun> listed;
    for (const boost::json::value& run : itemsOfPlan(members, "runs")) {
        listed.push_back({presetTexts(run, "values"), settingsOfPlan(run, report)});
        if (listed.back().values.size() != plan.axes.size() || listed.back().settings.is_null())
            return std::nullopt;
    }
    if (plan.axes.empty() || listed.size() > kMostSweepRuns || (listed.empty() && !Sweep::of(plan.axes)))
        return std::nullopt;
    if (!listed.empty()) plan = listing(plan.keys(), std::move(listed));
    plan.folder = presetText(json, "folder");
    plan.isFair = members.contains("fair") && members.at("fair") == true;
    if (const boost::json::value* seeds = members.if_contains("seeds")) {
        if (!seeds->is_int64() || seeds->get_int64() < 1 || seeds->get_int64() > kMaxPlannedSeeds)
            return std::nullopt;
        plan.seeds = static_cast<int>(seeds->get_int64());
    }
    const auto shard =
        members.contains("shard") ? StudyShard::parse(presetText(json, "shard")) : StudyShard();
    if (!shard) return std::nullopt;
    plan.shard = *shard;
    return plan;
}

boost::json::object StudyPlan::json() const {
    boost::json::array sweep, runs;
    for (const Sweep::Axis& axis : axes)
        sweep.push_back({{"key", axis.key}, {"values", boost::json::value_from(axis.values)}});
    for (const ListedRun& run : listed)
        runs.push_back({{"values", boost::json::value_from(run.values)}, {"settings", run.settings}});
    boost::json::object plan{{"sweep", std::move(sweep)}, {"fair", isFair}};
    if (seeds) plan["seeds"] = *seeds;
    if (!shard.isWhole()) plan["shard"] = shard.text();
    plan["folder"] = folder;
    plan["settings"] = settings;
    if (!runs.empty()) plan["runs"] = std::move(runs);
    return plan;
}

std::vector<std::string> StudyPlan::keys() const {
    return axes | std::views::transform(&Sweep::Axis::key) | std::ranges::to<std::vector>();
}

std::vector<std::vector<std::string>> StudyPlan::values() const {
    if (!listed.empty())
        return listed | std::views::transform(&ListedRun::values) | std::ranges::to<std::vector>();
    const Sweep sweep = valueOrThrow(Sweep::of(axes));
    std::vector<std::vector<std::string>> all(sweep.runs());
    for (std::size_t run = 0; run < all.size(); ++run) all[run] = sweep.valuesOf(run);
    return all;
}

PlannedRuns StudyPlan::runs() const {
    PlannedRuns all{keys(), values()};
    if (listed.empty()) all.specs = valueOrThrow(valueOrThrow(Sweep::of(axes)).specsFrom(settings, folder));
    for (const ListedRun& run : listed) {
        Result<RunSpec> spec = runSpecFrom(run.settings);
        if (!spec) throw BadInput(Problem{nameOfSweptRun(all.keys, run.values), spec.error()});
        all.specs.push_back(*std::move(spec));
    }
    return all;
}

RunSpec StudyPlan::uncheckedSpecOf(const std::vector<std::string>& values) const {
    Result<boost::json::value> own = settings;
    if (listed.empty()) own = valueOrThrow(Sweep::of(axes)).settingsWith(settings, values);
    if (const auto run = std::ranges::find(listed, values, &ListedRun::values); run != listed.end())
        own = run->settings;
    RunSpec spec;
    if (Problems unread; own && own->is_object()) readInto(spec, own->get_object(), unread);
    return spec;
}

bool StudyPlan::hasSameRuns(const StudyPlan& other) const {
    // A number is 1.0 as it was typed, and 1 as it is read from a report.
    const auto isSame = [](const boost::json::value& a, const boost::json::value& b) {
        return readJson(prettyPrint(a)).value == readJson(prettyPrint(b)).value;
    };
    const auto isSameListed = [&](const ListedRun& a, const ListedRun& b) {
        return a.values == b.values && isSame(a.settings, b.settings);
    };
    return axes == other.axes && isFair == other.isFair && seeds == other.seeds &&
           isSame(settings, other.settings) && std::ranges::equal(listed, other.listed, isSameListed);
}

}  // namespace rondo
