#pragma once

#include <span>
#include <vector>

#include "engine/training/tensors/layers.h"
#include "engine/training/tensors/torch.h"

namespace rondo {

/// One rank's copy of a model. All weights are in one buffer and all gradients in another, in the plan's
/// order, so that a bucket, a chunk or a server's shard is a range of it. The tensors that LibTorch works on
/// are views of these buffers.
///
/// Thread: belongs to one rank. The constructor takes a process-wide lock, since LibTorch's generator is
/// global.
class Replica {
  public:
    /// Initialised like LibTorch's own layers, drawn from the seed: equal seeds give equal bits.
    Replica(const ModelPlan& plan, std::uint64_t seed);
    /// With a copy of these weights.
    Replica(const ModelPlan& plan, std::span<const float> weights);
    Replica(const Replica&) = delete;
    Replica& operator=(const Replica&) = delete;

    /// x: [B, F] or [B, C, H, W], in the shape of the plan's input. Returns logits (or estimates of one-hot
    /// labels) [B, classes], for sequences [B, T, classes].
    torch::Tensor forward(const torch::Tensor& x, Differentiation differentiation = Differentiation::Any,
                          const TrainingPass& pass = {}) const;

    /// The sum of the samples' losses for the outputs of forward(); targets: [B] or [B, T], see batch.h.
    torch::Tensor lossSum(const torch::Tensor& outputs, const torch::Tensor& targets) const;

    const ModelPlan& plan() const { return plan_; }
    torch::Tensor& flatWeights() { return weights_; }
    torch::Tensor& flatGradients() { return gradients_; }
    std::span<float> weights() { return spanOf(weights_); }
    std::span<const float> weights() const {
        return {weights_.data_ptr<float>(), static_cast<std::size_t>(weights_.numel())};
    }
    std::span<float> gradients() { return spanOf(gradients_); }

    // The same without frozen layers: what optimisers change and ranks exchange.
    torch::Tensor& trainedWeights() { return trainedWeights_; }
    torch::Tensor& trainedGradients() { return trainedGradients_; }

    /// The tensors in the plan's order, with their offsets in the flat buffers.
    struct Parameter {
        torch::Tensor tensor;
        std::int64_t offset = 0;
    };
    const std::vector<Parameter>& parameters() const { return parameters_; }

  private:
    Replica(const ModelPlan& plan, torch::Tensor weights);
    static std::span<float> spanOf(torch::Tensor& t) {
        return {t.data_ptr<float>(), static_cast<std::size_t>(t.numel())};
    }
    ModelPlan plan_;
    torch::Tensor weights_, gradients_, trainedWeights_, trainedGradients_;
    std::vector<torch::Tensor> tensors_;
    std::vector<Parameter> parameters_;
};

}  // namespace rondo
