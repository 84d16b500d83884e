#include "engine/scale/plan_estimate.h"

#include <algorithm>
#include <vector>

#include "engine/scale/passes_in_flight.h"
#include "engine/scale/stage_costs.h"
#include "engine/scale/stage_memory.h"

namespace rondo {

namespace {

/// The seconds of one micro-batch's passes through a part.
struct PartSeconds {
    double forward = 0, backward = 0;
    double both() const { return forward + backward; }
};

/// The time from the start of a step until a stage has ended its last backward pass and all earlier stages
/// have passed its gradient on, if the stage is the bottleneck: it waits only in the warm-up and the
/// cool-down.
double pipelineSecondsThrough(const ParallelPlan& plan, const std::vector<PartSeconds>& parts,
                              std::int64_t stage) {
    const std::int64_t p = plan.pipeline, v = plan.chunks, inFlight = passesInFlight(plan, stage);
    const auto chunk = [&](std::int64_t index) { return parts[static_cast<std::size_t>(index * p + stage)]; };
    const auto sum = [&](std::int64_t first, std::int64_t end) {
        double seconds = 0;
        for (std::int64_t part = first; part < end; ++part)
            seconds += parts[static_cast<std::size_t>(part)].both();
        return seconds;
    };
    double busy = 0;
    for (std::int64_t c = 0; c < v; ++c) busy += static_cast<double>(plan.microBatches) * chunk(c).both();

    // The first micro-batch must go through the later stages and come back. Meanwhile the stage makes further
    // forward passes. The same happens with backward passes at the end.
    const double roundTrip = sum((v - 1) * p + stage + 1, v * p);
    PartSeconds meanwhile;
    for (std::int64_t pass = (v - 1) * p + 1; pass < inFlight; ++pass) {
        meanwhile.forward += chunk(pass / p % v).forward;
        meanwhile.backward += chunk(pass / p % v).backward;
    }
    const double warmUp = std::max(0.0, roundTrip - meanwhile.forward),
                 coolDown = std::max(0.0, roundTrip - meanwhile.backward);
    const bool onePhase = inFlight == plan.microBatches * v;
    return sum(0, stage) + busy + (onePhase ? std::max(warmUp, coolDown) : warmUp + coolDown);
}

}  // namespace

PlanEstimate estimatePlan(const LargeRun& run) {
    const ParallelPlan& plan = run.plan;
    const StageCosts costs(run);
    const auto microBatches = static_cast<double>(plan.microBatches);
    std::vector<PartSeconds> parts(static_cast<std::size_t>(plan.parts()));
    std::vector<StepBreakdown> stages(static_cast<std::size_t>(plan.pipeline));
    for (std::int64_t part = 0; part < plan.parts(); ++part) {
        const PassCost forward = costs.forward(part), backward = costs.backward(part);
        parts[static_cast<std::size_t>(part)] = {forward.seconds(), backward.seconds()};
        StepBreakdown& time = stages[static_cast<std::size_t>(part % plan.pipeline)];
        for (const PassCost& pass : {forward, backward}) {
            time.compute += microBatches * pass.compute;
            time.recompute += microBatches * pass.recompute;
            time.tensorTransfer += microBatches * pass.tensorTransfer;
            time.dataTransfer += microBatches * pass.shardTransfer;
            time.pipelineTransfer += microBatches * pass.send;
        }
    }

    PlanEstimate estimate;
    double pipelineSeconds = 0, lead = 0, tail = 0;
    StepEndCost lastEnd;
    for (std::int64_t stage = 0; stage < plan.pipeline; ++stage) {
        const auto index = static_cast<std::size_t>(stage);
        pipelineSeconds = std::max(pipelineSeconds, pipelineSecondsThrough(plan, parts, stage));
        if (stages[index].seconds() > estimate.time.seconds()) estimate.time = stages[index];
        // A stage ends its backward passes before the earlier stages do, which gives its update a head start.
        if (const StepEndCost end = costs.stepEnd(stage); end.seconds() - lead > tail) {
            tail = end.seconds() - lead;
            lastEnd = end;
        }
        lead += parts[index].backward;
        if (const RankMemory memory = memoryOfStage(run, stage); memory.peak > estimate.memory.peak) {
            estimate.memory = memory;
            estimate.fullestStage = stage;
        }
    }
    StepBreakdown& time = estimate.time;
    time.bubble = std::max(0.0, pipelineSeconds - time.seconds());
    time.update = std::min(tail, lastEnd.update);
    time.dataTransfer += tail - time.update;
    estimate.mfu = mfuOf(run, time.seconds());
    estimate.tokensPerSecond = static_cast<double>(plan.globalBatch() * run.model.sequence) / time.seconds();
    return estimate;
}

double mfuOf(const LargeRun& run, double stepSeconds) {
    return run.model.trainingFlops() * static_cast<double>(run.plan.globalBatch()) /
           (stepSeconds * static_cast<double>(run.plan.gpus()) * run.gpu.peakFlops);
}

}  // namespace rondo
