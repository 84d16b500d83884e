#pragma once

#include <mutex>
#include <optional>
#include <vector>

#include "engine/comm/control/run_control.h"
#include "engine/training/live/live_model.h"
#include "engine/training/ranks/local_ranks.h"

namespace rondo {

/// Takes weight snapshots of a run in this process for live inference, while the ranks are not computing: at
/// step boundaries, and mid-step when simulated time is paused or slowed. If all replicas agree, only worker
/// 0 is copied; otherwise the first 16 workers are. A sharded model is assembled from all ranks' parts at one
/// boundary.
///
/// Thread: created and destroyed on the run's thread, while no rank is running.
class WeightCopier final : public BorderVisitor {
  public:
    /// All of these must outlive the copier.
    struct Run {
        const RunSpec& spec;
        const ModelPlan& model;
        const LocalRanks& ranks;
        RunControl& control;
    };
    WeightCopier(const Run& run, LiveModel& live);
    ~WeightCopier() override;
    WeightCopier(const WeightCopier&) = delete;
    WeightCopier& operator=(const WeightCopier&) = delete;

    void atBorder(Rank rank, Step step) override;
    void atStandstill() override;

  private:
    void takeSnapshot(Rank rank, std::int32_t step, bool atBoundary);
    void addPart(Rank rank, std::int32_t step);
    const Run run_;
    LiveModel& live_;
    const bool modelParallel_;
    const int workerModels_;
    /// The parts of the model received so far at one step boundary.
    struct Parts {
        std::int32_t step = 0;
        std::vector<float> weights;
        std::vector<bool> received;  ///< by rank
        std::size_t missing = 0;
    };
    std::mutex mutex_;  // guards parts_
    std::optional<Parts> parts_;
};

}  // namespace rondo
