#include "engine/estimate/predict_large_model.h"

#include <algorithm>
#include <deque>
#include <limits>

#include "engine/algorithms/planned_steps.h"
#include "engine/algorithms/representative.h"
#include "engine/base/plain_number.h"
#include "engine/comm/virtual_time/virtual_runtime.h"
#include "engine/estimate/longest_delay.h"
#include "engine/model/language_model_plan.h"
#include "engine/model/large/plan_estimate.h"

namespace rondo {

namespace {

struct DryStageLane {
    DryStageLane(Runtime& runtime, Rank rank, EventSink& sink)
        : sequence{0, rank}, lane(runtime, sequence, Lane::Compute, sink) {}
    EventSequence sequence;
    LaneRecorder lane;
};

class DryRepresentative final : private DryStageLane, public Representative {
  public:
    DryRepresentative(const RunSpec& spec, const StagePlan& plan, Rank rank, Runtime& runtime,
                      EventSink& sink, const FaultPlan& faults, const DrySteps& steps)
        : DryStageLane(runtime, rank, sink),
          Representative(spec, plan, rank, runtime, lane, faults),
          next_(steps.first),
          end_(steps.first + steps.count) {}

    Rank rank() const override { return sequence.rank; }
    Step step() const override { return Step{static_cast<std::int32_t>(next_ - 1)}; }
    bool beginStep() override { return next_++ < end_; }
    void endStep() override { lane.flush(); }
    void synchronise(FunctionRef<void(Communicator&)> exchange) override { exchange(network()); }

    double computeSeconds() const {
        double sum = 0;
        for (const Phase phase : {Phase::Forward, Phase::Recompute, Phase::BackwardInput, Phase::Update})
            sum += lane.seconds()[static_cast<std::size_t>(phase)];
        return sum;
    }

  private:
    std::int64_t next_;
    const std::int64_t end_;
};

bool hasStageSpeeds(const RunSpec& spec) {
    return std::ranges::any_of(spec.cluster.overrides,
                               [](const WorkerOverride& own) { return own.speed != 1; });
}

std::optional<DryTimes> simulateLargeStep(const RunSpec& spec, const LargeRun& run) {
    return runDryRepresentatives(spec, ModelParallel(spec, planLanguageModel(run.model)), {},
                                 std::numeric_limits<std::int64_t>::max());
}

Delay slowStageDelay(const RunSpec& spec, const LargeRun& run, double plannedSeconds) {
    const auto step = hasStageSpeeds(spec) ? simulateLargeStep(spec, run) : std::nullopt;
    if (!step) return {};
    const WorkerOverride slowest = std::ranges::min(spec.cluster.overrides, {}, &WorkerOverride::speed);
    return {BottleneckKind::Worker, static_cast<std::int32_t>(slowest.worker), step->seconds - plannedSeconds,
            "Stage " + std::to_string(slowest.worker) + " is a straggler that computes " +
                roundedNumber(1 / slowest.speed, 2) + "× slower than its GPUs could"};
}

}  // namespace

std::optional<DryTimes> runDryRepresentatives(const RunSpec& spec, const ModelParallel& algorithm,
                                              const DrySteps& steps, std::int64_t maxCost) {
    constexpr std::int64_t kCostOfPass = 4;
    const StagePlan& plan = algorithm.plan();
    DryTimes times{.cost = kCostOfPass * 2 * plan.microBatches() * std::ssize(plan.parts) * steps.count};
    if (times.cost > maxCost) return std::nullopt;
    const int stages = plan.mesh.pipeline;
    RunControl control(stages, true);
    const auto runtime = makeVirtualRuntime(stages, simulatedClusterOf(spec), 0, control);
    const FaultPlan noFaults({});
    NullSink noEvents;
    std::deque<DryRepresentative> ranks;
    for (Rank rank{0}; rank.value < stages; ++rank.value)
        ranks.emplace_back(spec, plan, rank, *runtime, steps.trace ? *steps.trace : noEvents, noFaults,
                           steps);
    try {
        runtime->run([&](Rank rank) { algorithm.train(ranks[rank.index()]); });
    } catch (const std::runtime_error&) {
        return std::nullopt;  // the steps would outlast simulated time
    }
    times.seconds = secondsOf(runtime->now());
    for (const DryRepresentative& rank : ranks) times.computing.push_back(rank.computeSeconds());
    return times;
}

Prediction predictLargeModel(const RunSpec& spec) {
    const LargeRun run = *largeRunOf(spec);
    Prediction p;
    p.parameters = run.model.parameters();
    p.steps = plannedSteps(spec, std::nullopt, [](std::int64_t) { return std::optional<std::int64_t>(); });
    const StageCosts costs(run);
    for (std::int64_t stage = 0; stage < run.plan.pipeline; ++stage) {
        const RepresentativeTraffic traffic = trafficOfStage(run, costs, stage);
        p.sentPerStep.push_back(traffic.pipeline + traffic.collectives);
        p.messagesPerStep += traffic.pipelineMessages + (traffic.collectives > 0 ? 1 : 0);
    }
    const StagePlan plan = planStages(spec, planLanguageModel(run.model));
    p.parts = {std::nullopt, plan.schedule.peakActivations(),
               std::vector<std::int64_t>(p.sentPerStep.size(), 1)};

    if (!hasStageSpeeds(spec)) {
        const StepBreakdown time = estimatePlan(run).time;
        p.stepSeconds = time.seconds();
        p.computeSeconds = time.compute + time.recompute + time.update;
    } else if (const auto step = simulateLargeStep(spec, run)) {
        p.stepSeconds = step->seconds;
        p.computeSeconds = std::ranges::max(step->computing);
    } else {
        return p;
    }
    if (p.steps) p.seconds = static_cast<double>(*p.steps) * *p.stepSeconds;
    p.samplesPerSecond = static_cast<double>(run.plan.globalBatch()) / *p.stepSeconds;
    return p;
}

Delay predictLargeModelDelay(const RunSpec& spec) {
    const LargeRun run = *largeRunOf(spec);
    const StepBreakdown time = estimatePlan(run).time;
    const Delay slowStage = slowStageDelay(spec, run, time.seconds());
    LongestDelay longest(time.seconds() + slowStage.stepSeconds);
    longest.consider(slowStage);
    longest.consider(
        {BottleneckKind::Bubble, {}, time.bubble, "The pipeline bubble is the largest overhead"});
    longest.consider({BottleneckKind::Link,
                      {},
                      time.tensorTransfer,
                      run.tensorSpansMachines()
                          ? "Tensor parallelism across machines is the largest overhead"
                          : "The transfers between the tensor ranks are the largest overhead"});
    longest.consider({BottleneckKind::Link,
                      {},
                      time.pipelineTransfer,
                      "The messages between the stages are the largest overhead"});
    longest.consider({BottleneckKind::Link,
                      {},
                      time.dataTransfer,
                      run.plan.zero > 0
                          ? "The ZeRO transfers between the replicas are the largest overhead"
                          : "The gradient all-reduce between the replicas is the largest overhead"});
    longest.consider({BottleneckKind::Link,
                      {},
                      time.expertTransfer,
                      "The all-to-all between the expert ranks is the largest overhead"});
    longest.consider({BottleneckKind::Link,
                      {},
                      time.contextTransfer,
                      "Waiting for keys and values in ring attention is the largest overhead"});
    return longest.delay();
}

}  // namespace rondo
