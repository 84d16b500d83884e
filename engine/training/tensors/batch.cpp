#include "engine/training/tensors/batch.h"

#include <algorithm>

#include "engine/base/random.h"
#include "engine/data/images/image_transforms.h"

namespace rondo {

torch::Tensor inputsOf(const Samples& samples, std::span<const std::int64_t> chosen) {
    std::vector<std::int64_t> shape{static_cast<std::int64_t>(chosen.size())};
    shape.insert(shape.end(), samples.shape.dims.begin(), samples.shape.dims.end());
    torch::Tensor inputs = torch::empty(shape);
    samples.gather(chosen, {inputs.data_ptr<float>(), static_cast<std::size_t>(inputs.numel())});
    return inputs;
}

Batch batchOf(const Samples& samples, std::span<const std::int64_t> chosen) {
    if (samples.shape.isRegression()) {
        Batch batch{inputsOf(samples, chosen), torch::empty({std::ssize(chosen)}), {}};
        std::ranges::transform(chosen, batch.targets.data_ptr<float>(), [&](std::int64_t sample) {
            return samples.targets.at(static_cast<std::size_t>(sample));
        });
        return batch;
    }
    std::vector<std::int64_t> labels{static_cast<std::int64_t>(chosen.size())};
    if (samples.shape.positions > 1) labels.push_back(samples.shape.positions);
    Batch batch{inputsOf(samples, chosen), torch::empty(labels, torch::kLong), {}};
    samples.gatherLabels(
        chosen, {batch.targets.data_ptr<std::int64_t>(), static_cast<std::size_t>(batch.targets.numel())});
    if (samples.answers.empty()) return batch;
    const std::int64_t classes = samples.shape.classes;
    batch.answers = torch::empty({static_cast<std::int64_t>(chosen.size()), classes});
    float* row = batch.answers.data_ptr<float>();
    for (const std::int64_t sample : chosen)
        row = std::copy_n(samples.answers.begin() + sample * classes, classes, row);
    return batch;
}

Batch randomised(Batch batch, const RunSpec& spec, std::uint64_t step, std::span<const std::int64_t> chosen) {
    const std::uint64_t seed = seedFor(static_cast<std::uint64_t>(spec.seed), "training step", step);
    batch.keys.reserve(chosen.size());
    for (const std::int64_t sample : chosen)
        batch.keys.push_back(seedFor(seed, "sample", static_cast<std::uint64_t>(sample)));
    if (spec.images.augments() && batch.inputs.defined())
        augment(spec.images, {batch.inputs.sizes().slice(1).vec()}, batch.keys,
                {batch.inputs.data_ptr<float>(), static_cast<std::size_t>(batch.inputs.numel())});
    return batch;
}

namespace {
/// For each sample the mean of its `values` [B, T] over counted positions, summed over the samples.
torch::Tensor sumOfMeans(const torch::Tensor& values, const torch::Tensor& counted) {
    return (values.sum(1) / counted.sum(1).clamp_min(1)).sum();
}
}  // namespace

torch::Tensor lossOfEach(ModelPlan::Loss loss, const torch::Tensor& outputs, const torch::Tensor& labels) {
    if (loss != ModelPlan::Loss::SquaredError)
        return -outputs.log_softmax(1).gather(1, labels.unsqueeze(1)).squeeze(1);
    return (outputs - torch::one_hot(labels, outputs.size(1)).to(outputs.dtype())).square().sum(1).mul(0.5);
}

torch::Tensor lossSum(ModelPlan::Loss loss, const torch::Tensor& outputs, const torch::Tensor& targets) {
    if (loss == ModelPlan::Loss::Regression) return (outputs.squeeze(1) - targets).square().sum();
    if (loss == ModelPlan::Loss::SquaredError) {
        const torch::Tensor wanted = torch::one_hot(targets, outputs.size(1)).to(outputs.dtype());
        return (outputs - wanted).square().sum().mul(0.5);
    }
    namespace functional = torch::nn::functional;
    if (targets.dim() == 1)
        return functional::cross_entropy(outputs, targets,
                                         functional::CrossEntropyFuncOptions().reduction(torch::kSum));
    const auto options =
        functional::CrossEntropyFuncOptions().reduction(torch::kNone).ignore_index(kNotCounted);
    const torch::Tensor each =
        functional::cross_entropy(outputs.flatten(0, 1), targets.flatten(), options).view(targets.sizes());
    return sumOfMeans(each, targets.ne(kNotCounted));
}

torch::Tensor trainingLossSum(const DistillSpec& distill, ModelPlan::Loss loss, const torch::Tensor& outputs,
                              const torch::Tensor& targets, const torch::Tensor& answers) {
    if (!answers.defined()) return lossSum(loss, outputs, targets);
    const double heat = distill.temperature;
    const torch::Tensor softened =
        torch::kl_div(torch::log_softmax(outputs / heat, 1), torch::log_softmax(answers / heat, 1),
                      at::Reduction::Sum, /*log_target=*/true);
    return softened * (distill.weight * heat * heat) + lossSum(loss, outputs, targets) * (1 - distill.weight);
}

double rightAnswers(const torch::Tensor& outputs, const torch::Tensor& targets) {
    const torch::Tensor right = outputs.argmax(-1).eq(targets);
    if (targets.dim() == 1) return static_cast<double>(right.sum().item<std::int64_t>());
    const torch::Tensor counted = targets.ne(kNotCounted);
    return sumOfMeans(right.logical_and(counted).to(torch::kFloat64), counted).item<double>();
}

}  // namespace rondo
