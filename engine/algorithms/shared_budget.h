#pragma once

#include <cstdint>
#include <optional>
#include <span>

#include "engine/data/batches/batch_plan.h"
#include "engine/spec/run_spec.h"

// Asynchronous workers can share the run's steps: N workers and `stop.steps` = S make N × S worker steps, and
// whoever is free takes the next one. The fastest worker's count is then not known beforehand.

namespace rondo {

bool sharesBudget(const RunSpec& spec);

/// The worker steps that remain; empty unless the workers share a budget. `furthest` is where the fastest
/// worker stands. `own` has each worker's position, and is empty if all stand there.
std::optional<std::int64_t> sharedStepsLeft(const RunSpec& spec, std::int64_t trainSamples,
                                            const BatchPlan::Start& furthest,
                                            std::span<const BatchPlan::Start> own);

/// `next` as the user means it after switching from `before`: a run of a fixed length shares its budget when
/// it becomes asynchronous, and no other mode keeps the setting.
RunSpec withBudgetForMode(const RunSpec& before, RunSpec next);

}  // namespace rondo
