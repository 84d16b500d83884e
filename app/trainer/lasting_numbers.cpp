#include "app/trainer/lasting_numbers.h"

#include <algorithm>
#include <array>
#include <boost/json/serialize.hpp>
#include <set>

#include "engine/base/functions.h"
#include "engine/base/phrases.h"
#include "engine/settings/run_spec_json.h"
#include "engine/stored/released_names.h"

namespace rondo::cli {

namespace {

namespace json = boost::json;

struct WorkerList {
    const char *path, *pointer;
};
constexpr std::array<WorkerList, 4> kWorkerLists{{{"faults", "/faults"},
                                                  {"cluster.overrides", "/cluster/overrides"},
                                                  {"cluster.sites", "/cluster/sites"},
                                                  {"algorithm.edges", "/algorithm/edges"}}};

json::array* itemsOf(json::value& settings, const WorkerList& list) {
    json::error_code absent;
    json::value* found = settings.find_pointer(list.pointer, absent);
    return found ? found->if_array() : nullptr;
}

/// A worker that becomes kNone leaves its site, and takes its faults, overrides and edges with it. What is no
/// worker's number stays as it is, for the validation to report.
void renumberItems(json::array& items, FunctionRef<std::int32_t(std::int32_t)> renumbered) {
    const auto isDropped = [&](json::value& number) {
        if (!number.is_int64() || number.get_int64() < 0 || number.get_int64() > WorkerNumbers::kMaxNumber)
            return false;
        number = renumbered(static_cast<std::int32_t>(number.get_int64()));
        return number == kNone;
    };
    const auto dropFrom = [](json::array& all, const auto& drops) {
        json::array kept;
        for (json::value& one : all)
            if (!drops(one)) kept.push_back(std::move(one));
        all = std::move(kept);
    };
    dropFrom(items, [&](json::value& item) {
        if (json::array* edge = item.if_array()) return std::ranges::any_of(*edge, isDropped);
        json::object* fields = item.if_object();
        if (!fields) return false;
        if (json::value* members = fields->if_contains("workers"); members && members->is_array())
            dropFrom(members->get_array(), isDropped);
        return std::ranges::any_of(std::array{"worker", "peer"}, [&](const char* key) {
            return fields->contains(key) && isDropped(fields->at(key));
        });
    });
}

/// Does not validate, because assignments may still complete the settings.
json::value withDefaults(const json::value& settings) {
    RunSpec spec;
    Problems ignored;
    if (settings.is_object()) readInto(spec, settings.get_object(), ignored);
    return toStandardJson(spec);
}

/// With another number of workers, all of them are renumbered.
bool keepsWorkers(json::value settings, const std::vector<std::string>& assignments,
                  const WorkerNumbers& numbers) {
    for (const std::string& assignment : assignments)
        if (auto changed = withAssignment(settings, assignment)) settings = *std::move(changed);
    return !numbers.areIndices() &&
           withDefaults(settings).at("workers") == json::value(std::ssize(numbers.first()));
}

/// `settings` and `assignments` have the lasting numbers.
Result<std::vector<std::string>> byRank(json::value settings, std::vector<std::string> assignments,
                                        const WorkerNumbers& numbers) {
    for (const std::string& assignment : assignments) {
        auto changed = withAssignment(settings, assignment);
        if (!changed) return changed.problems();
        settings = *std::move(changed);
    }
    Problems problems;
    for (const WorkerList& list : kWorkerLists) {
        json::array* items = itemsOf(settings, list);
        if (!items) continue;
        renumberItems(*items, [&](std::int32_t number) {
            if (numbers.indexOf(number) == kNone)
                problems.push_back(
                    {list.path, "worker " + std::to_string(number) + " was lost earlier in this run"});
            return numbers.indexOf(number);
        });
        assignments.push_back(list.path + ('=' + json::serialize(*items)));
    }
    if (!problems.empty()) return problems.front();
    return assignments;
}

std::string workersNumbered(const std::set<std::int32_t>& numbers) {
    std::vector<std::string> all;
    all.reserve(numbers.size());
    for (const std::int32_t number : numbers) all.push_back(std::to_string(number));
    return (all.size() == 1 ? "worker " : "workers ") + joinedWithAnd(all);
}

/// The workers that a settings file names, by how it was read.
struct NamedWorkers {
    std::set<std::int32_t> lasting, lost, counted;
    std::vector<std::string> ownLists;  ///< those with `counted` workers

    std::string notice(const WorkerNumbers& numbers) const {
        const auto meanings = [&](const std::set<std::int32_t>& written) {
            std::vector<std::string> all;
            for (const std::int32_t number : written)
                if (number < std::ssize(numbers.first()) && numbers.numberOf(number) != number)
                    all.push_back("its worker " + std::to_string(number) + " is " + numbers.nameOf(number));
            return joinedWithAnd(all);
        };
        std::string text;
        const auto add = [&text](const std::string& sentence) {
            text += (text.empty() ? "" : " ") + sentence;
        };
        std::set<std::int32_t> all = lasting;
        all.insert(lost.begin(), lost.end());
        if (const std::string other = meanings(all); !other.empty())
            add("The settings file names the survivors by their lasting numbers. It does not count them from "
                "0, "
                "which would mean that " +
                other + '.');
        if (!lost.empty())
            add("The file's entries for " + workersNumbered(lost) + " are left out, because " +
                (lost.size() == 1 ? "that worker was" : "those workers were") + " lost earlier in this run.");
        if (const std::string own = meanings(counted); !own.empty())
            add("The settings file repeats the checkpoint's own " + joinedWithAnd(ownLists) +
                ", which count the survivors from 0, so " + own + '.');
        return text;
    }
};

}  // namespace

Result<std::vector<std::string>> assignmentsByRank(json::value settings, std::vector<std::string> assignments,
                                                   const WorkerNumbers& numbers) {
    settings = withStandardNames(settings);
    if (!keepsWorkers(settings, assignments, numbers)) return assignments;
    for (const WorkerList& list : kWorkerLists)
        if (json::array* items = itemsOf(settings, list))
            renumberItems(*items, [&](std::int32_t rank) { return numbers.numberOf(rank); });
    return byRank(std::move(settings), std::move(assignments), numbers);
}

RankedSettings fileByRank(json::value file, json::value own, std::vector<std::string> assignments,
                          const WorkerNumbers& numbers) {
    file = withStandardNames(file);
    if (!keepsWorkers(file, assignments, numbers)) return {std::move(assignments)};
    json::value complete = withDefaults(file);
    const bool countsSurvivors = complete.at("workers") == own.at("workers");
    NamedWorkers named;
    for (const WorkerList& list : kWorkerLists) {
        json::array* items = itemsOf(file, list);
        if (!items || items->empty()) continue;
        const json::array *written = itemsOf(complete, list), *saved = itemsOf(own, list);
        const bool isOwn = countsSurvivors && written && saved && *written == *saved;
        if (isOwn) named.ownLists.emplace_back(list.path);
        renumberItems(*items, [&](std::int32_t number) {
            if (isOwn) {
                named.counted.insert(number);
                return numbers.numberOf(number);
            }
            const bool isLost = numbers.indexOf(number) == kNone;
            (isLost ? named.lost : named.lasting).insert(number);
            return isLost ? kNone : number;
        });
    }
    return {valueOrThrow(byRank(std::move(file), std::move(assignments), numbers)), named.notice(numbers)};
}

}  // namespace rondo::cli
