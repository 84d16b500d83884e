#pragma once

#include <cstddef>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "engine/algorithms/pipeline/schedule.h"

namespace rondo {

// Checks of schedules that users supply, with messages in the notation in which they were written.

inline constexpr int kMaxScheduleStages = 1024, kMaxScheduleChunks = 256, kMaxScheduleMicroBatches = 65'536;

struct ScheduleNotation {
    std::function<std::string(const PipelineOp& op, int stage)> name;
    const char* holder = "stage";                           ///< what has a list of operations
    const char* backwardPasses = "BW or separate B and W";  ///< the full and the split backward pass
};
/// Rondo's own: "BW3.1".
ScheduleNotation ownNotation(const PipelineSchedule& schedule);

/// An operation that cannot begin, and the one that it waits for.
struct ScheduleWait {
    int stage = 0;
    PipelineOp blocked;
    int awaitedStage = 0;
    PipelineOp awaited;
};

struct ScheduleFlaw {
    int stage = 0;
    std::optional<std::size_t> index;  ///< in the stage's list; empty if an operation is missing
    std::string what;
    std::vector<ScheduleWait> waits =
        {};  ///< of a deadlock: each waits for the stage of the next, in a circle
};

/// The first operation that a stage leaves out, does twice, or has beyond those of the other stages. The cost
/// depends only on the listed operations, however large their numbers are.
std::optional<ScheduleFlaw> findIncomplete(const PipelineSchedule& schedule,
                                           const ScheduleNotation& notation);

/// The first operation of a complete schedule that can never begin, and what it waits for.
std::optional<ScheduleFlaw> findDeadlock(const PipelineSchedule& schedule, const ScheduleNotation& notation);

}  // namespace rondo
