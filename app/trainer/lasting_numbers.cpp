#include "app/trainer/lasting_numbers.h"

#include <algorithm>
#include <array>
#include <boost/json/serialize.hpp>

#include "engine/base/functions.h"
#include "engine/settings/run_spec_json.h"
#include "engine/stored/released_names.h"

namespace rondo::cli {

namespace {

namespace json = boost::json;

struct WorkerList {
    const char *path, *pointer;
};
constexpr std::array<WorkerList, 3> kWorkerLists{{{"faults", "/faults"},
                                                  {"cluster.overrides", "/cluster/overrides"},
                                                  {"cluster.sites", "/cluster/sites"}}};

json::value* valueOfList(json::value& settings, const WorkerList& list) {
    json::error_code absent;
    json::value* found = settings.find_pointer(list.pointer, absent);
    return found && found->is_array() ? found : nullptr;
}

/// What is no worker's number stays as it is, for the validation to report.
void renumberItems(json::array& items, FunctionRef<std::int32_t(std::int32_t)> renumbered) {
    const auto renumber = [&](json::value& number) {
        if (number.is_int64() && number.get_int64() >= 0 && number.get_int64() <= WorkerNumbers::kMaxNumber)
            number = renumbered(static_cast<std::int32_t>(number.get_int64()));
    };
    for (json::value& item : items)
        for (const char* key : {"worker", "peer", "workers"}) {
            json::value* value = item.is_object() ? item.get_object().if_contains(key) : nullptr;
            if (value && value->is_array()) std::ranges::for_each(value->get_array(), renumber);
            if (value) renumber(*value);
        }
}

}  // namespace

bool namesWorkers(const std::vector<std::string>& assignments) {
    return std::ranges::any_of(assignments, [](const std::string& assignment) {
        return assignment.starts_with("faults") || assignment.starts_with("cluster");
    });
}

std::vector<std::string> assignmentsByRank(json::value settings, std::vector<std::string> assignments,
                                           const WorkerNumbers& numbers) {
    if (numbers.areIndices() || !namesWorkers(assignments)) return assignments;
    settings = withStandardNames(settings);
    for (const WorkerList& list : kWorkerLists)
        if (json::value* items = valueOfList(settings, list))
            renumberItems(items->get_array(), [&](std::int32_t rank) { return numbers.numberOf(rank); });
    for (const std::string& assignment : assignments)
        settings = valueOrThrow(withAssignment(settings, assignment));
    // With another number of workers, all of them are numbered anew.
    const json::value* workers = settings.as_object().if_contains("workers");
    if (workers && *workers != json::value(std::ssize(numbers.first()))) return assignments;
    for (const WorkerList& list : kWorkerLists) {
        json::value* items = valueOfList(settings, list);
        if (!items) continue;
        renumberItems(items->get_array(), [&](std::int32_t number) {
            if (numbers.indexOf(number) != kNone) return numbers.indexOf(number);
            throw BadInput(
                Problem{list.path, "worker " + std::to_string(number) + " was lost earlier in this run"});
        });
        assignments.push_back(list.path + ('=' + json::serialize(*items)));
    }
    return assignments;
}

}  // namespace rondo::cli
