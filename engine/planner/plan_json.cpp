#include "engine/planner/plan_json.h"

#include <utility>

#include "engine/base/json/json_fields.h"
#include "engine/planner/plan_assumptions.h"
#include "engine/planner/plan_text.h"
#include "engine/planner/recommendations.h"
#include "engine/settings/run_spec_json.h"

namespace rondo {

boost::json::object settingsJsonOf(const PlanRequest& request, const ParallelPlan& plan) {
    boost::json::object all = toStandardJson(settingsOf(request, plan)).as_object(), settings;
    for (const std::string_view key : {"name", "run_on", "workers", "batch", "model", "algorithm", "stop"})
        settings[key] = std::move(all[key]);
    settings["optimizer"] = {{"kind", AdamOptimizer::kind}};
    for (const std::string_view key : {"gpu", "memory_gb"})
        if (boost::json::value* given = all["cluster"].as_object().if_contains(key)) {
            boost::json::value& cluster = settings["cluster"];
            (cluster.is_null() ? cluster.emplace_object() : cluster.as_object())[key] = std::move(*given);
        }
    return settings;
}

boost::json::object planJson(const PlanRequest& request, const RankedPlan& ranked) {
    const auto& [plan, estimate] = ranked;
    const StepBreakdown& time = estimate.time;
    boost::json::object memory;
    JsonWriterFor<PlainJson> writer(memory);
    RankMemory::fields(writer, estimate.memory);
    memory["stage"] = estimate.fullestStage;
    boost::json::object json{
        {"tp", plan.tensor},
        {"pp", plan.pipeline},
        {"dp", plan.data},
        {"cp", plan.context},
        {"ep", plan.expert},
        {"micro_batch", plan.microBatch},
        {"micro_batches", plan.microBatches},
        {"chunks", plan.chunks},
        {"zero", plan.zero},
        {"recompute", nameOf(plan.layers.recompute)},
        {"sequence_parallel", plan.layers.sequenceParallel && plan.tensor > 1},
        {"flash_attention", plan.layers.flashAttention},
        {"shard_group", plan.shards()},
        {"framework", nameOf(plan.fusesKernels() ? Framework::Megatron : Framework::PyTorch)},
        {"overlap_gradients", plan.overlapsGradients()},
        {"gradient_bits", 8 * plan.gradientBytes()},
        {"step_seconds", estimate.stepSeconds()},
        {"mfu", estimate.mfu},
        {"tokens_per_second", estimate.tokensPerSecond},
        {"time",
         {{"compute", time.compute},
          {"recompute", time.recompute},
          {"tensor_parallel", time.tensorTransfer},
          {"pipeline_parallel", time.pipelineTransfer},
          {"data_parallel", time.dataTransfer},
          {"expert_parallel", time.expertTransfer},
          {"context_parallel", time.contextTransfer},
          {"bubble", time.bubble},
          {"update", time.update}}},
        {"memory", std::move(memory)},
        {"fits", estimate.fits()},
        {"tight", estimate.isTight()}};
    if (plan.layers.offload) json["host_bytes"] = hostBytes(request, plan);
    const std::int64_t unfused =
        plan.fusesKernels() ? peakWithoutFusedKernels(request, plan) : estimate.memory.peak;
    json["pytorch_peak"] = unfused;
    json["fits_in_pytorch"] = unfused <= estimate.memory.capacity;
    if (!estimate.fits()) json["reason"] = whyItDoesNotFit(ranked);
    if (const auto budget = budgetOf(request, estimate)) {
        json["days"] = budget->days;
        json["gpu_hours"] = budget->gpuHours;
        if (budget->cost) json["cost"] = *budget->cost;
    }
    json["settings"] = settingsJsonOf(request, plan);
    return json;
}

}  // namespace rondo
