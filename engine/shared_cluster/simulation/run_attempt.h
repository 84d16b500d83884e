#pragma once

#include <deque>
#include <memory>

#include "engine/comm/virtual_time/virtual_runtime.h"
#include "engine/estimate/dry_ranks.h"
#include "engine/shared_cluster/simulation/cluster_network.h"
#include "engine/shared_cluster/simulation/device_turns.h"
#include "engine/shared_cluster/simulation/workload.h"

namespace rondo {

/// What the runs of a cluster compete for.
struct SharedResources {
    const JobsPlan& plan;
    Scheduler& scheduler;
    ClusterNetwork network;
    DeviceTurns turns = {};
};

/// A job's run on one placement, from its start until it is complete, paused or aborted. Its ranks are fibers
/// that execute the algorithm's own code without tensors. Workload describes the functions.
class RunAttempt final : private DryHost, private FlowRoutes {
  public:
    RunAttempt(SharedResources& shared, int job, Placement placement, const Workload::Progress& from,
               Workload::OnStopped onStopped);
    ~RunAttempt() override;

    void pause() { endStep_ = std::min(endStep_, begun_); }
    void abort();
    Workload::Progress progress() const { return progress_; }
    std::optional<double> stepSeconds() const { return stepSeconds_; }
    std::int64_t uplinkBytes() const;

  private:
    struct WorkerState {
        std::int64_t step = 0, done = 0;
        FiberId fiber = 0;
        DeviceTurns::Request pass = {};                    ///< if passes overlap with those of other jobs
        std::array<int, 3> recorded{kNone, kNone, kNone};  ///< its latest activity of each kind
    };

    bool enterStep(Rank worker, std::int64_t step) override;
    void leaveStep(Rank worker) override;
    void compute(Rank rank, Picoseconds duration) override;

    SharedLinks& links() override { return shared_.network.links(); }
    Route between(Rank from, Rank to) override {
        return shared_.network.between(endpointOf(from), endpointOf(to));
    }
    bool overlapsSends() const override;
    void carried(Rank from, Rank to, Picoseconds begin, double bytesPerSecond) override;

    ClusterEndpoint endpointOf(Rank rank) const;
    void awaitTurn(std::int64_t step);
    void wakeWaiting();
    void record(Rank rank, StepActivity::Kind kind, Picoseconds begin);
    void advanceTo(std::int64_t done);

    SharedResources& shared_;
    Scheduler& scheduler_ = shared_.scheduler;
    const int index_;
    const PlannedJob& job_;
    const Placement placement_;
    const RunSpec spec_;
    const AlgorithmTraits traits_ = traitsOf(spec_);
    const bool takesTurns_, overlaps_;

    Workload::Progress progress_;
    std::int64_t begun_, endStep_;  ///< one past the latest step that a worker has begun, and that any may
    std::deque<double> computeByStep_;  ///< from progress_.done on
    Picoseconds advancedAt_;
    std::optional<double> stepSeconds_;
    std::vector<WorkerState> workers_;
    int lagging_ = 0;  ///< workers that have completed only progress_.done steps

    DeviceTurns::Request turn_;
    std::int64_t turnStep_ = 0;
    int inTurn_ = 0;  ///< workers that have not left that step
    std::vector<FiberId> waiting_;

    const Algorithm algorithm_;
    const DrySteps steps_;
    const std::unique_ptr<GuestRuntime> runtime_;
    DryRanks ranks_;
};

}  // namespace rondo
