#pragma once

#include <vector>

#include "engine/account/step_pieces.h"

namespace rondo {

/// What the ranks of some predicted steps or rounds did.
struct PathTrace {
    struct Work {
        int rank = 0;
        Nanoseconds begin{0}, end{0};
        StepResource kind =
            StepResource::Compute;  ///< Bandwidth for a stage that is blocked by its transfers
        double flopsPerSecond = 0;
    };
    /// From the first byte's departure to the last one's arrival.
    struct Transfer {
        RankPair ends;
        Nanoseconds begin{0}, end{0};
        double bytes = 0;
        double messages = 1;  ///< that wait for each other within it
    };
    std::vector<Work> work = {};
    std::vector<Transfer> transfers = {};
    std::vector<ComputedRing> rings = {};
    Nanoseconds begin{0}, end{0};               ///< of the time that is to be booked
    StepResource gaps = StepResource::Waiting;  ///< for the time in which nothing happens
};

/// Walks back from the last event, always to what that event has waited for. Books exactly the trace's time.
void bookCriticalPath(const PathTrace& trace, const RunSpec& spec, const StepNetwork& network,
                      PieceLedger& ledger);
/// Books the same time as one stage of a pipeline spends it. The time in which it is idle is the bubble.
void bookStage(int rank, const PathTrace& trace, const RunSpec& spec, const StepNetwork& network,
               PieceLedger& ledger);

}  // namespace rondo
