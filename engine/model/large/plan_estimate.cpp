#include "engine/model/large/plan_estimate.h"

#include <algorithm>
#include <array>
#include <vector>

#include "engine/model/large/pipeline_seconds.h"
#include "engine/model/large/stage_costs.h"
#include "engine/model/large/stage_memory.h"

namespace rondo {

const StepBreakdown::Transfer& StepBreakdown::longestTransfer() const {
    static constexpr std::array<Transfer, 5> kinds{
        {{&StepBreakdown::tensorTransfer, "Tensor-parallel communication"},
         {&StepBreakdown::pipelineTransfer, "Communication between stages"},
         {&StepBreakdown::dataTransfer, "Data-parallel communication"},
         {&StepBreakdown::expertTransfer, "The experts' all-to-all"},
         {&StepBreakdown::contextTransfer, "Waiting in ring attention"}}};
    return *std::ranges::max_element(kinds, {}, [this](const Transfer& kind) { return this->*kind.seconds; });
}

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
            time.expertTransfer += microBatches * pass.expertTransfer;
            time.contextTransfer += microBatches * pass.contextTransfer;
            time.dataTransfer += microBatches * pass.shardTransfer;
            time.pipelineTransfer += microBatches * pass.send;
        }
    }

    PlanEstimate estimate;
    double lead = 0, tail = 0;
    StepEndCost lastEnd;
    for (std::int64_t stage = 0; stage < plan.pipeline; ++stage) {
        const auto index = static_cast<std::size_t>(stage);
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
    estimate.defaultsPeak = peakWithPyTorchDefaults(run, estimate.fullestStage, estimate.memory);
    StepBreakdown& time = estimate.time;
    time.bubble = std::max(0.0, pipelineSeconds(plan, parts) - time.seconds());
    time.update = std::min(tail, lastEnd.update);
    time.dataTransfer += tail - time.update;
    estimate.mfu = mfuOf(run, time.seconds());
    estimate.tokensPerSecond = static_cast<double>(plan.globalBatch() * run.model.sequence) / time.seconds();
    return estimate;
}

double mfuOf(const LargeRun& run, double stepSeconds) {
    return run.model.trainingFlops(run.plan.usesLora()) * static_cast<double>(run.plan.globalBatch()) /
           (stepSeconds * static_cast<double>(run.plan.gpus()) * run.gpu.peakFlops);
}

}  // namespace rondo
