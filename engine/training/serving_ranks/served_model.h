#pragma once

#include <cstdint>
#include <span>
#include <vector>

#include "engine/data/dataset.h"
#include "engine/model/model_part.h"
#include "engine/training/tensors/split_backward.h"

namespace rondo {

/// The layers of a model, or one rank's part of them, for inference: a forward pass without autograd. The
/// tensors are views of the whole model's weights, which threads may share; only tensor-parallel slices are
/// copied. Batch normalisation uses its running statistics.
///
/// Thread: any number at once.
class ServedModel {
  public:
    /// `whole` holds the weights of the whole model. It must outlive this object and stay unchanged.
    ServedModel(ModelPart part, std::span<const float> whole);
    /// `x` is the input batch or the previous stage's activations. `sum` all-reduces over tensor-parallel
    /// ranks.
    torch::Tensor forward(const torch::Tensor& x, SumOverSlices sum) const;
    torch::Tensor forward(const torch::Tensor& x) const;
    const ModelPart& part() const { return part_; }

  private:
    ModelPart part_;
    torch::Tensor slices_;  ///< storage of the tensor-parallel slices, if any
    std::vector<torch::Tensor> tensors_;
};

/// All layers of a model.
ServedModel servedModelOf(const ModelPlan& model, std::span<const float> weights);

/// The argmax of logits of shape [B, classes] or [B, T, classes]. Ties go to the lowest class.
std::vector<std::uint8_t> predictedClasses(const torch::Tensor& outputs);

/// For each sample, 1 if the prediction equals its label, otherwise 0. For a sequence, the fraction of its
/// counted positions that are correct.
std::vector<float> accuracyPerSample(const Samples& samples, std::span<const std::int64_t> indices,
                                     std::span<const std::uint8_t> predictions);

}  // namespace rondo
