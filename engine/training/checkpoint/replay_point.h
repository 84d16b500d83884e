#pragma once

#include <array>
#include <cstdint>
#include <memory>
#include <vector>

#include "engine/base/clock.h"
#include "engine/base/rank_state.h"
#include "engine/spec/run_spec.h"

namespace rondo {

struct Checkpoint;

/// True if a run's ranks never pass a step boundary together: asynchronous servers, backup workers and
/// PipeDream. Its checkpoints have format version 2.
inline bool overlapsSteps(const RunSpec& spec) {
    const AlgorithmTraits traits = traitsOf(spec);
    return traits.trains && !traits.hasClients() && !traits.hasStepBoundary();
}

/// True for the two of them that have parameter servers.
inline bool overlapsServerSteps(const RunSpec& spec) {
    return overlapsSteps(spec) && serversOf(spec) > 0;
}

/// True if a simulated run resumes to the bit only by replaying its timing. Besides those whose steps
/// overlap, that is SSP, where the fast workers' lead depends on the timing.
inline bool needsTimingReplay(const RunSpec& spec) {
    return overlapsSteps(spec) || traitsOf(spec).maxStaleness > 0;
}

/// The step of a push, its server and its size in bytes. Later pushes to that server have the same size.
using PushSize = std::array<std::int64_t, 3>;

/// What a worker of a parameter server has in flight at the moment of a checkpoint.
struct WorkerInFlight {
    std::int64_t nextPush = 0;  ///< the first step whose gradient it has not pushed
    std::vector<PushSize> pushSizes = {};
    /// "weights" are the worker's own, including pulls that are on their way. While it waits for a reply,
    /// "push.S" holds the bytes of its last push to server S.
    RankState tensors = {};
};

/// The training losses that a report may still need. A replay cannot compute them.
struct ReplayedLosses {
    std::vector<std::int64_t> steps = {};  ///< complete ones
    std::vector<double> ofSteps = {};
    std::vector<double> open = {};  ///< StepTotals::openLosses
};

/// The moment of a checkpoint in a simulated run whose steps overlap. The simulator's queues are not saved:
/// a resumed run rebuilds them by replaying the timing without tensors
/// (training/coordinator/timing_replay.h).
struct ReplayPoint {
    /// The moment is the `arrivals`-th time that a worker reaches a step boundary, at time `at`.
    std::int64_t arrivals = 0;
    Picoseconds at{0};
    std::int64_t fingerprint = 0;  ///< a hash of the rank, step and time of all those arrivals
    ReplayedLosses losses = {};
    std::vector<WorkerInFlight> workers = {};  ///< empty in a pipeline
    /// The replay starts here if the run was restarted from this checkpoint, which is kept without its
    /// tensors. If null, it starts at step 0.
    std::shared_ptr<const Checkpoint> origin = {};
};

}  // namespace rondo
