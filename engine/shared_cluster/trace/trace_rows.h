#pragma once

#include <string_view>
#include <vector>

#include "engine/shared_cluster/trace/trace_columns.h"

namespace rondo {

/// The text of a column that a table may lack. All cells of a missing column are empty.
class TraceWords {
  public:
    TraceWords(const TraceTable& trace, TraceColumns::Index column, const LoadWatch& watch);
    std::string_view operator[](std::size_t row) const;
    const std::vector<std::string>& distinct() const { return cells_.words; }

  private:
    TableColumn cells_;
};

/// False if the ID is missing, or if sacct has cut it to the width of its column.
bool isWholeJobId(std::string_view id);

/// For each row, whether it is a step such as "123.batch" or "123.0". Slurm lists them below their job, with
/// the same GPUs.
std::vector<bool> findJobSteps(std::size_t rows, const TraceWords& ids, const TraceWords& names,
                               const TraceWords& resources);

/// True for a state such as RUNNING, in which the elapsed time is only the time so far.
bool isUnfinishedState(std::string_view state);

}  // namespace rondo
