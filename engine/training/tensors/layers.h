#pragma once

#include <span>
#include <vector>

#include "engine/base/functions.h"
#include "engine/model/model_plan.h"
#include "engine/training/tensors/torch.h"

namespace rondo {

/// The tensors passed between operations: the stream [B, …], and perhaps a branch beside it.
using Flow = std::vector<torch::Tensor>;

/// How the gradients of a forward pass will be taken. With `BackwardOnly` it must be by a plain backward(),
/// which is then faster (accumulating_linear.h).
enum class Differentiation { Any, BackwardOnly };

/// What the forward pass of a training step needs. Without keys, dropout is off.
struct TrainingPass {
    std::span<const std::uint64_t> keys = {};  ///< one for each sample (Batch::keys)
    bool recomputes = false;                   ///< the running statistics already include these samples
};

/// Applies one operation to its input. `parameters` are its tensors in the plan's order. Doesn't sum over
/// ranks: if the plan asks for a sum, the caller does it. Images in the result have the shape [B, C, H, W]
/// but may be stored channels-last, so call contiguous() before reading their memory.
Flow apply(const OpPlan& op, std::span<const torch::Tensor> parameters, const Flow& in,
           Differentiation differentiation = Differentiation::Any, const TrainingPass& pass = {});

/// Applies all operations of a whole model, whose `tensors` are in the plan's order.
torch::Tensor applyModel(const ModelPlan& plan, std::span<const torch::Tensor> tensors,
                         const torch::Tensor& inputs, Differentiation differentiation = Differentiation::Any,
                         const TrainingPass& pass = {});

/// The initial tensors of an operation, as for LibTorch's own layers, drawn from its global generator;
/// without gradients.
std::vector<torch::Tensor> initialTensors(const OpPlan& op);

/// All parameters of a model in one buffer, drawn from a seed: equal seeds give equal bits. Takes a
/// process-wide lock, since LibTorch's generator is global.
torch::Tensor initialWeights(const ModelPlan& plan, std::uint64_t seed);
/// Draws the same values, but keeps only those of one operation at a time. `take` gets each tensor's layer,
/// its offset among all parameters, and its values.
void drawInitialWeights(const ModelPlan& plan, std::uint64_t seed,
                        FunctionRef<void(int, std::int64_t, std::span<const float>)> take);

/// The tensors of a plan as views of two flat buffers of its size. Trained tensors require gradients.
std::vector<torch::Tensor> tensorsOver(const ModelPlan& plan, const torch::Tensor& weights,
                                       const torch::Tensor& gradients);

}  // namespace rondo
