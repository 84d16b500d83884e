#include "engine/planner/plan_text.h"

#include <algorithm>
#include <array>
#include <utility>

#include "engine/base/format_text.h"
#include "engine/base/quantity.h"
#include "engine/base/typed_input.h"

namespace rondo {

namespace {

std::string withMemorySavings(std::string text, const ParallelPlan& plan) {
    if (plan.zero > 0) text += ", ZeRO-" + std::to_string(plan.zero);
    if (plan.isHybrid()) text += " in groups of " + std::to_string(plan.shards());
    if (plan.usesLora())
        text += (plan.layers.weightBits == 4 ? ", QLoRA of rank " : ", LoRA of rank ") +
                std::to_string(plan.layers.loraRank);
    if (plan.layers.optimizerBits == 8) text += ", 8-bit optimiser";
    if (plan.layers.offload) text += ", offloading";
    const Recomputation recompute = plan.layers.recompute;
    if (recompute == Recomputation::Full && plan.tensor > 1 && plan.layers.sequenceParallel)
        text += ", sequence parallelism";
    return text + ", " + std::string(recompute == Recomputation::None ? "no" : nameOf(recompute)) +
           " recomputation";
}

}  // namespace

std::string describePlan(const ParallelPlan& plan) {
    std::string text = "t = " + std::to_string(plan.tensor);
    if (plan.context > 1) text += ", c = " + std::to_string(plan.context);
    text += ", p = " + std::to_string(plan.pipeline) + ", d = " + std::to_string(plan.data);
    if (plan.expert > 1) text += ", e = " + std::to_string(plan.expert);
    text += ", b = " + std::to_string(plan.microBatch);
    if (plan.chunks > 1) text += ", v = " + std::to_string(plan.chunks);
    if (plan.gpus() == 1) text = "b = " + std::to_string(plan.microBatch);
    return withMemorySavings(std::move(text), plan);
}

std::string planInWords(const ParallelPlan& plan) {
    std::string text;
    for (const auto& [ways, kind] : {std::pair{plan.tensor, "tensor"},
                                     {plan.context, "context"},
                                     {plan.pipeline, "pipeline"},
                                     {plan.data, "data"}})
        if (ways > 1) text += (text.empty() ? "" : " × ") + std::to_string(ways) + "-way " + kind;
    text += text.empty() ? "1 GPU" : " parallelism";
    if (plan.expert > 1) text += ", " + std::to_string(plan.expert) + "-way expert parallelism";
    return withMemorySavings(std::move(text), plan);
}

std::string whyItDoesNotFit(const RankedPlan& plan) {
    const RankMemory& memory = plan.estimate.memory;
    if (!memory.capacity || memory.fits()) return {};
    const std::array parts{std::pair{memory.activations, "Activations take "},
                           std::pair{memory.optimizer, "The optimiser state takes "},
                           std::pair{memory.parameters + memory.gradients, "Parameters and gradients take "},
                           std::pair{memory.buffers, "The loss and temporary buffers take "}};
    const auto& largest = *std::ranges::max_element(parts, {}, [](const auto& part) { return part.first; });
    return "It needs " + memoryText(memory.peak) + " per GPU, " + memoryText(memory.peak - *memory.capacity) +
           " more than the " + memoryText(*memory.capacity) + " available. " + largest.second +
           memoryText(largest.first) + ".";
}

std::string largestOverhead(const StepBreakdown& time) {
    const StepBreakdown::Transfer& transfer = time.longestTransfer();
    const std::array<std::pair<double, std::string_view>, 4> overheads{
        {{time.bubble, "The pipeline bubble"},
         {time.recompute, "Activation recomputation"},
         {time.*transfer.seconds, transfer.name},
         {time.update, "The optimiser step"}}};
    const auto& largest = *std::ranges::max_element(overheads, {}, [](const auto& one) { return one.first; });
    const double percent = 100 * largest.first / time.seconds();
    if (percent < 1) return "Forward and backward passes take almost the whole step.";
    return std::string(largest.second) + formatText(" takes {:.0f}% of each step.", percent);
}

std::string withoutCountSuffix(std::string text) {
    const std::size_t end = text.find_last_of("0123456789") + 1, word = text.find_first_not_of(' ', end);
    if (word == std::string::npos) return text;
    for (const auto& [letter, name, exponent] : {std::array{"k", "thousand", "e3"},
                                                 {"m", "million", "e6"},
                                                 {"b", "billion", "e9"},
                                                 {"t", "trillion", "e12"}})
        if (sameName(text.substr(word), letter) || sameName(text.substr(word), name))
            return text.substr(0, end) + exponent;
    return text;
}

}  // namespace rondo
