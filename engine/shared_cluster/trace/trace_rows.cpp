#include "engine/shared_cluster/trace/trace_rows.h"

#include <algorithm>
#include <array>
#include <cctype>
#include <unordered_set>

#include "engine/base/typed_input.h"
#include "engine/shared_cluster/trace/sacct.h"
#include "engine/shared_cluster/trace/trace_values.h"

namespace rondo {

TraceWords::TraceWords(const TraceTable& trace, TraceColumns::Index column, const LoadWatch& watch)
    : cells_(column ? readWords(trace, *column, watch) : TableColumn()) {}

std::string_view TraceWords::operator[](std::size_t row) const {
    return cells_.codes.empty() ? std::string_view() : cells_.words[cells_.codes[row]];
}

bool isWholeJobId(std::string_view id) {
    return !id.empty() && !id.ends_with('+');
}

std::vector<bool> findJobSteps(std::size_t rows, const TraceWords& ids, const TraceWords& names,
                               const TraceWords& resources) {
    const std::unordered_set<std::string_view> known(ids.distinct().begin(), ids.distinct().end());
    const auto isBilled = [&](std::size_t row) { return resources[row].starts_with("billing="); };
    std::optional<std::size_t> job;  // the last row that is not a step
    const auto isStep = [&](std::size_t row) {
        const std::string_view id = ids[row];
        // "123.0" may also be a whole number that was written as a float, and "123.pbs01" is a PBS job.
        if (const std::size_t dot = id.find('.'); dot != std::string_view::npos)
            return std::isdigit(static_cast<unsigned char>(id.front())) != 0 &&
                   (known.contains(id.substr(0, dot)) || isSlurmStepName(id.substr(dot + 1)));
        if (isWholeJobId(id)) return false;
        if (names[row] == "batch" || names[row] == "extern") return true;
        if (!job) return false;
        if (!id.empty() && isWholeJobId(ids[*job]) && ids[*job].starts_with(id.substr(0, id.size() - 1)))
            return true;
        // Slurm bills a job, but not the steps that srun starts.
        return isBilled(*job) && !isBilled(row) && !resources[row].empty();
    };
    std::vector<bool> steps(rows);
    for (std::size_t row = 0; row < rows; ++row) {
        steps[row] = isStep(row);
        if (!steps[row]) job = row;
    }
    return steps;
}

bool isUnfinishedState(std::string_view state) {
    return std::ranges::any_of(std::array{"running", "r", "suspended", "active", "in_progress"},
                               [state](const char* name) { return sameName(state, name); });
}

}  // namespace rondo
