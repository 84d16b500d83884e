#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

#include "engine/base/result.h"
#include "engine/model/large/parallel_plan.h"

namespace rondo {

/// What the user calls each value, for the `where` of problems: a flag, a setting's path or a label.
struct PlanFieldNames {
    std::string_view heads, kvHeads, devices, batch, tensor, pipeline, microBatch, chunks, zero, shardGroup;
    std::string_view context, expert, parts, lora, loraTargets, weightBits, optimizerBits;
};

/// Problems of the shape itself, such as heads that do not divide the width.
Problems shapeProblems(const LanguageModel& model, const PlanFieldNames& names);
/// Why the model cannot be divided like this; each problem names the nearest valid values. The shape must be
/// valid. Memory is not checked, since a plan that does not fit still has a time.
Problems planProblems(const LanguageModel& model, const ParallelPlan& plan, const PlanFieldNames& names);

/// Problems of the ways to save memory, such as quantised weights without LoRA.
Problems memorySavingProblems(const LayerOptions& layers, const PlanFieldNames& names);

/// The tensor-parallel degrees that divide this number are valid in any framework.
std::int64_t maxTensorRanks(const LanguageModel& model);

// The single rules, which the planner applies as it makes its choices.
/// `devices` is the number of GPUs, or 0 if it follows from the plan.
/// Only Megatron-Core accepts a multiple of the key-value heads.
std::optional<Problem> tensorProblem(const LanguageModel& model, std::int64_t tensor,
                                     const LayerOptions& layers, std::int64_t devices,
                                     const PlanFieldNames& names);
std::optional<Problem> contextProblem(const LanguageModel& model, std::int64_t context,
                                      const PlanFieldNames& names);
std::optional<Problem> expertProblem(const LanguageModel& model, const ParallelPlan& plan,
                                     const PlanFieldNames& names);
std::optional<Problem> pipelineProblem(const LanguageModel& model, std::int64_t pipeline,
                                       const PlanFieldNames& names);
std::optional<Problem> shardGroupProblem(const ParallelPlan& plan, const PlanFieldNames& names);
std::optional<Problem> chunksProblem(const LanguageModel& model, const ParallelPlan& plan,
                                     const PlanFieldNames& names);

}  // namespace rondo
