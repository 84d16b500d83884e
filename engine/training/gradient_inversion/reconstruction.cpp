#include "engine/training/gradient_inversion/reconstruction.h"

#include <algorithm>
#include <cmath>
#include <limits>
#include <memory>
#include <numbers>
#include <utility>

#include "engine/base/random.h"
#include "engine/training/tensors/optimizer.h"
#include "engine/training/tensors/replica.h"

namespace rondo {

namespace {

constexpr int kRestarts = 4, kRestartIterations = 60, kRefineIterations = 300, kProgressInterval = 10;

std::vector<std::int64_t> inferLabels(const InversionTarget& target, std::int64_t images) {
    // The last tensor is the output bias, or else the weights, whose rows have the same signs after a ReLU.
    const OpPlan& output = target.plan.layers.back().ops.back();
    const bool oneLogit = output.tensors.empty();
    const OpPlan& linear = oneLogit ? target.plan.layers.back().ops.front() : output;
    const auto last = target.gradient.last(static_cast<std::size_t>(linear.tensors.back().elements()));
    std::vector<float> residual(static_cast<std::size_t>(oneLogit ? 1 : target.plan.input.classes));
    for (std::size_t i = 0; i < last.size(); ++i) residual[i * residual.size() / last.size()] += last[i];
    if (oneLogit) residual = {-residual.front(), residual.front()};
    std::vector<std::int64_t> labels;
    while (std::ssize(labels) < images) {
        const auto lowest = std::ranges::min_element(residual);
        *lowest += 1 / static_cast<float>(target.images);
        labels.push_back(lowest - residual.begin());
    }
    return labels;
}

/// The first layer if it is a trainable linear layer with a bias, otherwise null.
const LinearPlan* firstLinearLayer(const ModelPlan& plan) {
    const OpPlan& first = plan.layers.front().ops.front();
    const bool onlyFlatten = std::ranges::all_of(first.before, [](const FixedPlan& fixed) {
        return fixed.kind == Fixed::Flatten || fixed.kind == Fixed::Normalise;
    });
    const auto* linear = std::get_if<LinearPlan>(&first.kind);
    return plan.frozenLayers == 0 && onlyFlatten && linear && linear->bias ? linear : nullptr;
}

std::vector<float> invertLinearLayer(const LinearPlan& layer, std::span<const float> gradient,
                                     const Normalisation& scaling) {
    const auto inputs = static_cast<std::size_t>(layer.in), neurons = static_cast<std::size_t>(layer.out);
    const auto bias = gradient.subspan(inputs * neurons, neurons);
    const auto largest = std::ranges::max_element(bias, {}, [](float value) { return std::abs(value); });
    const auto row = gradient.subspan(static_cast<std::size_t>(largest - bias.begin()) * inputs, inputs);
    std::vector<float> image;
    for (const float value : row) {
        float pixel = *largest == 0 ? 0 : value / *largest;
        const std::size_t channel = image.size() * scaling.mean.size() / inputs;
        if (!scaling.empty())
            pixel = static_cast<float>(pixel * scaling.std[channel] + scaling.mean[channel]);
        image.push_back(std::clamp(pixel, 0.0F, 1.0F));
    }
    return image;
}

/// Optimises images to maximise the cosine similarity between their gradient and the target gradient.
class GradientMatcher {
  public:
    GradientMatcher(const InversionTarget& target, const std::vector<std::int64_t>& labels)
        : model_(target.plan, target.weights), labels_(torch::tensor(labels)) {
        for (const Replica::Parameter& parameter : model_.parameters()) {
            if (!parameter.tensor.requires_grad()) continue;
            const auto begin = static_cast<std::size_t>(parameter.offset - target.plan.frozenParameters());
            torch::Tensor part = torch::empty_like(parameter.tensor, torch::requires_grad(false));
            std::copy_n(target.gradient.begin() + static_cast<std::ptrdiff_t>(begin), part.numel(),
                        part.data_ptr<float>());
            targetSquaredNorm_ += part.square().sum().item<double>();
            trained_.push_back(parameter.tensor);
            targetGradients_.push_back(std::move(part));
        }
    }
    /// Random images that are almost black.
    torch::Tensor initialImages(std::uint64_t seed) const {
        std::vector<std::int64_t> shape{labels_.numel()};
        const auto& dims = model_.plan().input.dims;
        shape.insert(shape.end(), dims.begin(), dims.end());
        torch::Tensor images = torch::empty(shape);
        Random random(seed);
        std::generate_n(images.data_ptr<float>(), images.numel(),
                        [&] { return static_cast<float>(random.uniform(0, 0.05)); });
        return images;
    }
    /// Starts a run of `iterations` steps from these images.
    void restart(torch::Tensor images, int iterations) {
        images_ = std::move(images);
        adam_ = makeOptimizer(AdamOptimizer{.learningRate = 0.1});
        iterations_ = iterations;
        done_ = 0;
    }
    /// Makes one optimiser step and returns the loss before it.
    double step() {
        torch::Tensor images = images_.detach().requires_grad_();
        const torch::Tensor loss = matchingLoss(images);
        const torch::Tensor gradient = torch::autograd::grad({loss}, {images}).front();
        const torch::NoGradGuard noGrad;
        const double cosineDecay =
            0.5 * (1 + std::cos(std::numbers::pi * static_cast<double>(++done_) / iterations_));
        torch::Tensor flat = images_.view({-1});
        adam_->update(flat, gradient.sign().view({-1}), cosineDecay);
        images_.clamp_(0, 1);
        return loss.item<double>();
    }
    const torch::Tensor& images() const { return images_; }

  private:
    torch::Tensor matchingLoss(const torch::Tensor& images) const {
        const torch::Tensor loss = model_.lossSum(model_.forward(images), labels_);
        const auto gradient = torch::autograd::grad({loss}, trained_, {}, /*retain_graph=*/true,
                                                    /*create_graph=*/true);
        torch::Tensor product = torch::zeros({}), squaredNorm = torch::zeros({});
        for (std::size_t i = 0; i < targetGradients_.size(); ++i) {
            product = product + (gradient[i] * targetGradients_[i]).sum();
            squaredNorm = squaredNorm + gradient[i].square().sum();
        }
        const auto variation = [&](std::int64_t dimension) { return images.diff(1, dimension).abs().mean(); };
        return 1 - product / (squaredNorm * targetSquaredNorm_ + 1e-30).sqrt() +
               0.02 * (variation(2) + variation(3)) + 0.005 * images.mean();
    }

    const Replica model_;
    const torch::Tensor labels_;
    std::vector<torch::Tensor> trained_, targetGradients_;
    double targetSquaredNorm_ = 0;
    torch::Tensor images_;
    std::unique_ptr<Optimizer> adam_;
    int iterations_ = 0, done_ = 0;
};

}  // namespace

void invertGradient(const InversionTarget& target, const std::stop_token& stop,
                    FunctionRef<void(const Reconstruction&)> onProgress) {
    Reconstruction result;
    if (const LinearPlan* linear = firstLinearLayer(target.plan)) {
        result.pixels = invertLinearLayer(*linear, target.gradient, target.plan.normalisation());
        result.labels = inferLabels(target, 1);
        result.iterations = result.maxIterations = 1;
        return onProgress(result);
    }
    result.labels = inferLabels(target, std::min(target.images, kMaxReconstructedImages));
    result.maxIterations = kRestarts * kRestartIterations + kRefineIterations;
    GradientMatcher matcher(target, result.labels);
    double bestLoss = std::numeric_limits<double>::infinity();
    torch::Tensor best;
    const auto optimise = [&](torch::Tensor initialImages, int iterations) {
        matcher.restart(std::move(initialImages), iterations);
        for (int done = 1; done <= iterations && !stop.stop_requested(); ++done) {
            const double loss = matcher.step();
            ++result.iterations;
            if (done % kProgressInterval != 0) continue;
            if (loss < bestLoss) {
                bestLoss = loss;
                best = matcher.images().clone();
                result.pixels.assign(best.data_ptr<float>(), best.data_ptr<float>() + best.numel());
            }
            onProgress(result);
        }
    };
    for (std::uint64_t seed = 1; seed <= kRestarts; ++seed)
        optimise(matcher.initialImages(seed), kRestartIterations);
    if (best.defined()) optimise(best.clone(), kRefineIterations);
}

}  // namespace rondo
