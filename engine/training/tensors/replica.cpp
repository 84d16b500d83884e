#include "engine/training/tensors/replica.h"

#include <algorithm>

#include "engine/training/tensors/batch.h"

namespace rondo {

namespace {
torch::Tensor copyOf(std::span<const float> weights) {
    torch::Tensor copy = torch::empty({static_cast<std::int64_t>(weights.size())});
    std::copy(weights.begin(), weights.end(), copy.data_ptr<float>());
    return copy;
}
}  // namespace

Replica::Replica(const ModelPlan& plan, std::uint64_t seed) : Replica(plan, initialWeights(plan, seed)) {}

Replica::Replica(const ModelPlan& plan, std::span<const float> weights) : Replica(plan, copyOf(weights)) {}

Replica::Replica(const ModelPlan& plan, torch::Tensor weights)
    : plan_(plan),
      weights_(std::move(weights)),
      gradients_(torch::zeros({plan_.parameters()})),
      trainedWeights_(weights_.narrow(0, plan_.frozenParameters(), plan_.trainedParameters())),
      trainedGradients_(gradients_.narrow(0, plan_.frozenParameters(), plan_.trainedParameters())),
      tensors_(tensorsOver(plan_, weights_, gradients_)) {
    std::int64_t offset = 0;
    for (const torch::Tensor& tensor : tensors_) {
        parameters_.push_back({tensor, offset});
        offset += tensor.numel();
    }
}

torch::Tensor Replica::forward(const torch::Tensor& x, Differentiation differentiation,
                               const TrainingPass& pass) const {
    return applyModel(plan_, tensors_, x, differentiation, pass);
}

torch::Tensor Replica::lossSum(const torch::Tensor& outputs, const torch::Tensor& targets) const {
    return rondo::lossSum(plan_.loss, outputs, targets);
}

}  // namespace rondo
