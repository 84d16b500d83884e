#include "engine/planner/plan_assumptions.h"

#include <algorithm>

#include "engine/base/format_text.h"
#include "engine/base/quantity.h"
#include "engine/model/large/stage_memory.h"

namespace rondo {

namespace {

void addGpuAssumptions(const PlanRequest& request, std::vector<std::string>& all) {
    const Gpu gpu = gpuOf(request.gpu, request.memoryGb),
              published = gpuOf(GpuSpec{.kind = request.gpu.kind});
    const bool likeA100 = gpu.efficiency == gpuOf(GpuSpec{}).efficiency;
    if (!gpu.fitted)
        all.push_back("The " + published.title +
                      " is not fitted: its figures come from its data sheet, and its efficiency from the " +
                      (likeA100 ? "A100." : "H100."));
    if (!gpu.hasBfloat16)
        all.emplace_back(
            "It has neither bfloat16 nor FlashAttention-2, so use float16 and PyTorch's memory-efficient "
            "attention.");
    if (gpu.memoryBytes != published.memoryBytes && !request.gpu.tflops)
        all.push_back("Times assume the speed of the " + published.title +
                      ". If your GPU is another one, choose it or set its peak throughput.");
    if (request.gpu.nvlinkGbPerS || request.devices == 1 || gpu.perMachine == 1) return;
    if (!gpu.hasNvlink)
        all.push_back(formatText("The GPUs of a machine are assumed to communicate over PCIe, at {:g} GB/s.",
                                 gpu.nvlinkBandwidth / 1e9));
    else if (gpu.title != published.title)
        all.push_back(formatText(
            "Your GPUs are assumed to have the NVLink of the {}, at {:g} GB/s. If they have only PCIe, "
            "set the NVLink bandwidth to about {:g} GB/s, which may change the best plan.",
            published.title, gpu.nvlinkBandwidth / 1e9, kPcieBandwidth / 1e9));
}

void addModelAssumptions(const PlanRequest& request, std::vector<std::string>& all) {
    const LanguageModel& model = request.model;
    if (isPlannedAsPublished(model) && !request.flashAttention)
        all.emplace_back(
            "A GPT of this size is planned without FlashAttention, as in the Megatron-LM papers. Turn it on "
            "for today's speed.");
    if (model.hasExperts() && request.devices > 1)
        all.push_back(
            request.imbalance.value_or(1) == 1
                ? "Routing is assumed to be balanced. In published runs, real routing took up to 25% longer."
                : formatText(
                      "The load imbalance gives the busiest expert rank {:g}× the mean number of tokens.",
                      *request.imbalance));
    if (model.hasLinearAttention())
        all.emplace_back("Times and activations are rough, because no run with linear attention was fitted.");
}

void addMemorySavingAssumptions(const PlanRequest& request, std::vector<std::string>& all) {
    const LanguageModel& model = request.model;
    if (request.loraRank)
        all.push_back("LoRA trains " + groupedDigits(trainedParameters(model, layerOptionsOf(request))) +
                      " parameters on " +
                      (request.loraTargets == LoraTargets::All ? "all linear layers"
                                                               : "the query and value projections") +
                      ". The frozen weights " +
                      (request.weightBits == 16 ? "stay in" : "of the layers have") + ' ' +
                      std::to_string(request.weightBits) + " bits.");
    if (request.weightBits < 16)
        all.push_back(
            "The embeddings stay in 16 bits. PEFT's prepare_model_for_kbit_training converts them to 32, "
            "which takes another " +
            memoryText(kHalfBytes * (model.embeddingParameters() + model.headParameters())) + '.');
    if (request.weightBits < 16 && model.hasExperts())
        all.emplace_back("The experts are assumed to be quantised too, which not every implementation does.");
    if (request.optimizerBits == 8 && !request.loraRank)
        all.emplace_back("The 8-bit optimiser updates the 16-bit weights directly, without a 32-bit copy.");
    if (request.optimizerBits == 32 && !request.loraRank && !request.offload)
        all.push_back(std::string("Memory assumes mixed precision with a fused AdamW and 32-bit state.") +
                      (gpuOf(request.gpu).hasBfloat16
                           ? " Pure bfloat16 needs about half, apart from the activations."
                           : ""));
    if (request.recompute == Recomputation::Selective && request.framework != Framework::Megatron)
        all.emplace_back(
            "Outside Megatron-LM, selective recomputation needs your own calls of torch.utils.checkpoint.");
}

std::string leanUpdateAdvice(const ParallelPlan& plan) {
    if (plan.zero == 1) return "Use DeepSpeed's 16-bit weights and fused Adam.";
    return plan.zero == 0 && plan.weightReplicas() > 1
               ? "Use AdamW(fused=True) and DDP's gradient_as_bucket_view=True."
               : "Use AdamW(fused=True).";
}

std::int64_t peakWith32BitGradients(const PlanRequest& request, ParallelPlan plan) {
    plan.layers.fp32Gradients = true;
    return peakMemory(largeRunOf(request, plan));
}

}  // namespace

std::vector<std::string> assumptionsOf(const PlanRequest& request) {
    std::vector<std::string> all;
    addGpuAssumptions(request, all);
    addModelAssumptions(request, all);
    addMemorySavingAssumptions(request, all);
    return all;
}

std::string frameworksText(const PlanRequest& request) {
    const GpuEfficiency efficiency = gpuOf(request.gpu).efficiency;
    const bool searchesBoth = request.framework == Framework::Auto && request.devices > 1 &&
                              !request.tensor && request.pipeline.value_or(1) == 1 &&
                              !request.model.hasExperts() && !needsPyTorch(layerOptionsOf(request));
    if (!searchesBoth || efficiency.tunedMatmul <= efficiency.matmul) return {};
    return "Model parallelism assumes Megatron-LM, whose kernels are faster on this GPU.";
}

std::int64_t peakWithoutFusedKernels(const PlanRequest& request, ParallelPlan plan) {
    plan.layers.framework = Framework::PyTorch;
    if (plan.layers.recompute == Recomputation::Selective && !request.recompute)
        plan.layers.recompute = Recomputation::None;
    plan.layers.fp32Gradients = request.gradientBits == 32;
    return peakMemory(largeRunOf(request, plan));
}

std::int64_t hostBytes(const PlanRequest& request, const ParallelPlan& plan) {
    const LargeRun run = largeRunOf(request, plan);
    return std::max(offloadedBytes(run, 0), offloadedBytes(run, plan.pipeline - 1)) *
           std::min(plan.gpus(), run.gpu.perMachine);
}

std::string memoryCaveats(const PlanRequest& request, const RankedPlan& ranked) {
    const auto& [plan, estimate] = ranked;
    if (!estimate.fits()) return {};
    if (plan.layers.offload)
        return "Each machine also needs " + memoryText(hostBytes(request, plan)) + " of CPU memory.";
    const bool isNearCapacity = (1 + kMemoryError) * static_cast<double>(estimate.defaultsPeak) >
                                static_cast<double>(*estimate.memory.capacity);
    if (estimate.needsFusedUpdate() || (estimate.defaultsPeak > estimate.memory.peak && isNearCapacity))
        return "With autocast and PyTorch's defaults, it needs " + memoryText(estimate.defaultsPeak) + ". " +
               leanUpdateAdvice(plan);
    if (!plan.fusesKernels()) return {};
    const std::int64_t capacity = *estimate.memory.capacity, peak = peakWithoutFusedKernels(request, plan);
    std::string text = "Without Megatron-LM's fused kernels, it needs " + memoryText(peak) +
                       (peak > capacity ? " and does not fit." : " and still fits.");
    if (const std::int64_t precise = peakWith32BitGradients(request, plan); precise > capacity)
        text +=
            " It needs 16-bit gradients: Megatron-LM's default of 32 bits takes " + memoryText(precise) + '.';
    return text;
}

}  // namespace rondo
