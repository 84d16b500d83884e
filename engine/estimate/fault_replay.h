#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <vector>

#include "engine/algorithms/make_algorithm.h"
#include "engine/model/resolved_run.h"

namespace rondo {

/// A dry run of some steps with faults, which can be repeated without some of them. Many steps are replayed
/// as fewer, with the faults' times and durations shortened alike, so the cost does not grow with the run.
class FaultReplay {
  public:
    struct Extent {
        std::int64_t steps = 0;
        double seconds = 0;
        bool isWholeRun = false;  ///< it ends when all workers have made their planned steps
    };
    /// The faults' steps and seconds count from the beginning of the extent. `run` must outlive the replay.
    /// Empty if no dry run can answer: without modelled times, for federated runs, and on large clusters.
    static std::optional<FaultReplay> of(const ResolvedRun& run, const Extent& extent,
                                         std::vector<FaultSpec> faults);

    /// The fraction of the time that is gained without the faults for which `removed` is true.
    double gainWithout(const std::vector<bool>& removed) const;

  private:
    struct Result {
        double seconds = 0;
        std::int64_t workerSteps = 0, cost = 0;
    };
    explicit FaultReplay(const ResolvedRun& run);
    /// No worker begins a step after `deadline`.
    std::optional<Result> replay(std::vector<FaultSpec> faults, std::optional<double> deadline = {}) const;

    const ModelPlan* model_;
    std::optional<std::int64_t> trainSamples_;
    RunSpec spec_;
    Algorithm algorithm_;
    std::vector<FaultSpec> faults_;
    std::int64_t steps_ = 1;              ///< that each worker may make
    std::optional<std::int64_t> budget_;  ///< that all workers make together, if they share their steps
    double seconds_ = 0;                  ///< with all faults
};

}  // namespace rondo
