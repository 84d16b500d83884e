#pragma once

#include "engine/model/model_plan.h"
#include "engine/training/gpu/gpus.h"

namespace rondo {

/// Computes the loss and the gradient of one step of this run on the GPU and on the CPU, with random samples.
/// Throws std::runtime_error unless they agree to a relative 10⁻³. Cost: a few passes over four samples.
void checkGpu(const TrainingGpu& gpu, const RunSpec& spec, const ModelPlan& model);

}  // namespace rondo
