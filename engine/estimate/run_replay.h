#pragma once

#include <cstdint>
#include <optional>
#include <span>

#include "engine/model/resolved_run.h"

namespace rondo {

/// The work that every repetition does.
struct ReplayedWork {
    std::int64_t steps = 0, firstStep = 0;
    std::span<const std::int64_t> amounts = {};  ///< the samples of each client or worker that has its own
    bool endsAsPlanned = true;                   ///< every worker makes its planned steps
    // Asynchronous workers that share their steps, or stop early, need one of these.
    std::optional<std::int64_t> samples = {}, workerSteps = {};  ///< of all workers together
};

/// Repeats steps without tensors, with their real shards, and then variants of them for the same work. All
/// repetitions share one budget of simulated messages.
class RunReplay {
  public:
    /// `run` must outlive the replay.
    RunReplay(const ResolvedRun& run, const ReplayedWork& work) : run_(run), work_(work) {}
    /// The simulated seconds with these settings, whose faults' seconds count from the first step. The first
    /// call must have the run's own. Throws std::runtime_error if the budget is spent or the run cannot end.
    double secondsWith(const RunSpec& given);

  private:
    double secondsOfRounds(const RunSpec& spec);

    const ResolvedRun& run_;
    ReplayedWork work_;
    std::int64_t budget_ = 3'000'000;  ///< about two seconds
};

}  // namespace rondo
