#pragma once

#include <optional>
#include <vector>

#include "engine/algorithms/pass_recorder.h"
#include "engine/algorithms/pipeline/stage_plan.h"
#include "engine/algorithms/ports/stage.h"
#include "engine/comm/control/fault_plan.h"
#include "engine/model/large/stage_costs.h"

namespace rondo {

/// The cluster whose network a simulated run uses. A large model charges its transfers itself, so there its
/// messages take no time. A ring that shares no link gets the cheaper fifo model.
ClusterSpec simulatedClusterOf(const RunSpec& spec);

/// The number of consecutive passes of a stage that are recorded as one (pass_recorder.h); usually 1.
std::int64_t passesPerSpan(const ParallelPlan& plan);

/// The payload that the representative GPU of a stage sends in one step, in bytes.
struct RepresentativeTraffic {
    std::int64_t pipeline = 0, pipelineMessages = 0;
    std::int64_t collectives = 0;  ///< to the other GPUs of its stage
};
RepresentativeTraffic trafficOfStage(const LargeRun& run, const StageCosts& costs, std::int64_t stage);

/// One GPU that stands for all GPUs of a pipeline stage of a large model. ModelParallel drives it
/// through the real schedule, and it lets the time of each pass go by as StageCosts says. Slow faults and
/// speed overrides stretch its computation, and a degraded link its messages to that neighbour.
///
/// The collectives of a step are counted as one message from the rank to itself. All stages end a step
/// together, as they do in Megatron-LM to agree on the gradient norm.
///
/// Subclasses add the steps of a Worker. Simulated time only, on simulatedClusterOf().
class Representative : public PipelineWorker, private Stage, private DeliveryObserver {
  public:
    Stage& stage() override { return *this; }
    Communicator& network() override { return runtime_.communicator(self_, Lane::Compute); }
    Values gradients() override { return {}; }
    Compressor* compressor() override { return nullptr; }
    void await(Rank peer, const StageOp& op, FunctionRef<void(Communicator&)> receive) override;
    void finishSends(FunctionRef<void(Communicator&)> finish) override { finish(network()); }

  protected:
    /// All arguments but `spec` must outlive it. It becomes the observer of the rank's compute lane.
    Representative(const RunSpec& spec, const StagePlan& plan, Rank rank, Runtime& runtime,
                   LaneRecorder& lane, const FaultPlan& faults);

    /// Of the passes of the last step. Their transfers count as busy.
    StageShare lastShare() const { return lastShare_; }
    /// Of all steps so far; the lane's seconds do not include them.
    double transferSeconds() const { return secondsOf(spans_.transferTime()); }
    /// The sequences of a step on all replicas.
    std::int64_t globalBatch() const { return run_.plan.globalBatch(); }

  private:
    using Work = PassRecorder::Work;

    // Messages are received without a copy, so only the sizes of those that are sent matter.
    Values input(const StageOp&) override { return Values::counted(0); }
    Values outputGradient(const StageOp&) override { return Values::counted(0); }
    Values output(const StageOp& op) override;
    Values inputGradient(const StageOp& op) override { return output(op); }
    void compute(const StageOp& op, FunctionRef<void(Values)> sum) override;
    std::vector<Values> learning(Step) override { return {}; }
    void update(Step step) override;
    void delivered(const Delivery& delivery) override;

    int partOf(const StageOp& op) const { return plan_.partOf(self_.value, op.op.chunk); }
    PassCost costOf(Pass pass, int part) const;
    void label(const StageOp& op);
    void spend(Work work, double seconds, Rank peer = Rank{kNone});
    void spendComputing(Work work, double seconds);
    void countCollectives();
    void waitForOtherStages();

    const LargeRun run_;
    const StageCosts costs_{run_};
    const StagePlan& plan_;
    const Rank self_;
    Runtime& runtime_;
    LaneRecorder& lane_;
    const FaultPlan& faultPlan_;
    PassRecorder spans_{lane_, passesPerSpan(run_.plan)};
    const std::int64_t collectiveBytes_ = trafficOfStage(run_, costs_, self_.value).collectives;
    double speed_ = 1;

    Picoseconds awaitedTransfer_{0};  ///< the duration of the message that is being received
    std::optional<Picoseconds> firstPassBegan_;
    Picoseconds busy_{0};
    StageShare lastShare_;
};

}  // namespace rondo
