#include "engine/planner/plan_assumptions.h"

#include "engine/base/format_text.h"
#include "engine/base/quantity.h"
#include "engine/model/large/stage_memory.h"

namespace rondo {

namespace {

void addGpuAssumptions(const PlanRequest& request, std::vector<std::string>& all) {
    const Gpu gpu = gpuOf(request.gpu, request.memoryGb),
              published = gpuOf(GpuSpec{.kind = request.gpu.kind});
    if (!gpu.fitted)
        all.push_back(
            "The " + published.title +
            " is not fitted: its figures come from its data sheet, and its efficiency from the H100.");
    if (gpu.title != published.title && !request.gpu.nvlinkGbPerS && request.devices > 1 &&
        gpu.perMachine > 1)
        all.push_back(formatText(
            "Your GPUs are assumed to have the NVLink of the %s, at %g GB/s. If they have only PCIe, "
            "set the NVLink bandwidth to about 12 GB/s, which may change the best plan.",
            published.title.c_str(), gpu.nvlinkBandwidth / 1e9));
}

}  // namespace

std::vector<std::string> assumptionsOf(const PlanRequest& request) {
    std::vector<std::string> all;
    addGpuAssumptions(request, all);
    const LanguageModel& model = request.model;
    if (model.hasExperts() && request.imbalance.value_or(1) == 1)
        all.emplace_back(
            "Routing is assumed to be balanced. In published runs, real routing took up to 25% longer.");
    else if (model.hasExperts())
        all.push_back(
            formatText("The load imbalance gives the busiest expert rank %g× the mean number of tokens.",
                       *request.imbalance));
    if (model.hasLinearAttention())
        all.emplace_back("Times and activations are rough, because no run with linear attention was fitted.");
    if (request.loraRank)
        all.push_back("LoRA trains " + groupedDigits(model.layers * model.loraParameters(*request.loraRank)) +
                      " parameters on the query and value projections. The frozen weights stay in 16 bits.");
    return all;
}

std::string frameworksText(const PlanRequest& request) {
    const GpuEfficiency efficiency = gpuOf(request.gpu).efficiency;
    const bool searchesBoth = request.framework == Framework::Auto && request.devices > 1 &&
                              !request.tensor && request.pipeline.value_or(1) == 1 &&
                              !request.model.hasExperts();
    if (!searchesBoth || efficiency.tunedMatmul <= efficiency.matmul) return {};
    return "Plans with model parallelism assume Megatron-LM, which is faster on this GPU than PyTorch. Set "
           "the "
           "framework to remove that difference.";
}

std::int64_t peakWithoutFusedKernels(const PlanRequest& request, ParallelPlan plan) {
    plan.layers.framework = Framework::PyTorch;
    return peakMemory(largeRunOf(request, plan));
}

std::string fusedKernelsText(const PlanRequest& request, const RankedPlan& ranked) {
    if (!ranked.plan.fusesKernels() || !ranked.estimate.fits()) return {};
    const std::int64_t capacity = *ranked.estimate.memory.capacity,
                       peak = peakWithoutFusedKernels(request, ranked.plan);
    const std::string text = "Without Megatron-LM's fused kernels, it needs " + memoryText(peak);
    if (peak > capacity) return text + " and does not fit.";
    ParallelPlan precise = ranked.plan;
    precise.layers.fp32Gradients = true;
    const bool always = peakWithoutFusedKernels(request, precise) <= capacity;
    return text + (always ? " and still fits." : " and fits only with 16-bit gradients.");
}

}  // namespace rondo
