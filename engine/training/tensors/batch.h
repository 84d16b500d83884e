#pragma once

#include <span>

#include "engine/data/dataset.h"
#include "engine/model/model_plan.h"
#include "engine/training/tensors/torch.h"

namespace rondo {

/// A batch of samples as tensors.
struct Batch {
    torch::Tensor inputs;   ///< floats [B, …] in the samples' shape
    torch::Tensor targets;  ///< [B], for sequences [B, T]; floats in regression
    torch::Tensor answers;  ///< of a trained model to learn from, [B, classes]; undefined without one
    std::vector<std::uint64_t> keys = {};  ///< each sample's seed for dropout; empty outside training

    /// The keys of `count` samples from `first` on, or none if the batch has none.
    std::span<const std::uint64_t> keysOf(std::int64_t first, std::int64_t count) const {
        if (keys.empty()) return {};
        return std::span(keys).subspan(static_cast<std::size_t>(first), static_cast<std::size_t>(count));
    }
};
Batch batchOf(const Samples& samples, std::span<const std::int64_t> chosen);
/// Prepares the batch of the `chosen` samples for a training step: derives their keys from the run's seed,
/// the step and the sample, and augments the inputs if the batch has any.
Batch randomised(Batch batch, const RunSpec& spec, std::uint64_t step, std::span<const std::int64_t> chosen);
torch::Tensor inputsOf(const Samples& samples, std::span<const std::int64_t> chosen);

/// The sum over samples of the mean loss over a sample's counted positions (those whose label isn't
/// kNotCounted). outputs: [B, classes] with targets [B], or [B, T, classes] with [B, T].
torch::Tensor lossSum(ModelPlan::Loss loss, const torch::Tensor& outputs, const torch::Tensor& targets);

/// The terms of that sum, for samples with one class each.
torch::Tensor lossOfEach(ModelPlan::Loss loss, const torch::Tensor& outputs, const torch::Tensor& labels);

/// The loss that training minimises: lossSum; or, if a trained model has answered the samples, with the
/// outputs z and its answers v (Hinton, Vinyals and Dean 2015)
///     weight · T² · KL(softmax(v / T) ‖ softmax(z / T)) + (1 − weight) · lossSum
/// T² keeps the gradients of both parts of one size, whatever the temperature T.
torch::Tensor trainingLossSum(const DistillSpec& distill, ModelPlan::Loss loss, const torch::Tensor& outputs,
                              const torch::Tensor& targets, const torch::Tensor& answers);

/// The sum over samples of the share of a sample's counted positions where the largest output is the target.
double rightAnswers(const torch::Tensor& outputs, const torch::Tensor& targets);

}  // namespace rondo
