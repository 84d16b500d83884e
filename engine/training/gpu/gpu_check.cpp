#include "engine/training/gpu/gpu_check.h"

#include <algorithm>
#include <cmath>
#include <limits>
#include <ranges>
#include <stdexcept>

#include "engine/base/format_text.h"
#include "engine/base/random.h"
#include "engine/training/gpu/device_replica.h"

namespace rondo {

namespace {

struct Trial {
    std::int64_t samples = 0;
    double maxMultiple = 0;  ///< of the CPU's difference from itself
};

/// The run's own samples may be blank on this machine, or all alike.
Batch randomBatch(const RunSpec& spec, const SampleShape& shape, std::int64_t count, std::uint64_t attempt) {
    Random random(seedFor(attempt, "GPU check"));
    const auto classes = std::max<std::int64_t>(1, shape.classes);
    const auto drawn = [count](std::int64_t perSample, auto draw) {
        std::vector<decltype(draw())> values(static_cast<std::size_t>(count * perSample));
        std::ranges::generate(values, draw);
        return values;
    };
    const auto label = [&] {
        return static_cast<std::uint8_t>(random.below(static_cast<std::uint64_t>(classes)));
    };
    const auto value = [&] { return static_cast<float>(random.uniform()); };
    Samples samples{.shape = shape, .labels = drawn(shape.positions, label), .targets = drawn(1, value)};
    if (shape.isSequence())
        samples.pixels = drawn(shape.features(), label);
    else
        samples.values = drawn(shape.features(), value);
    if (!spec.distill.from.empty()) samples.answers = drawn(classes, value);
    const auto all = std::views::iota(std::int64_t{0}, count) | std::ranges::to<std::vector>();
    return randomised(batchOf(samples, all), spec, attempt, all);
}

struct StepResult {
    double loss = 0;
    torch::Tensor gradient;
};

StepResult stepOnCpu(Replica& replica, const RunSpec& spec, const Batch& batch) {
    const torch::Tensor outputs = replica.forward(batch.inputs, Differentiation::BackwardOnly, {batch.keys});
    const torch::Tensor sum =
        trainingLossSum(spec.distill, replica.plan().loss, outputs, batch.targets, batch.answers);
    replica.trainedGradients().zero_();
    (sum / static_cast<double>(batch.inputs.size(0))).backward();
    return {sum.item<double>(), replica.trainedGradients().clone()};
}

StepResult stepOnGpu(DeviceReplica& device, const Replica& host, const Batch& batch) {
    device.putWeights(host.weights());
    device.forward(batch);
    device.backward(batch.inputs.size(0), false);
    return {device.takeLoss(), device.trainedGradients().cpu().clone()};
}

/// The larger of the relative differences of the loss and of the gradient; infinite for a NaN.
double difference(const StepResult& found, const StepResult& expected) {
    const auto relative = [](double error, double size) {
        if (std::isnan(error)) return std::numeric_limits<double>::infinity();
        return error == 0 ? 0 : error / std::abs(size);
    };
    const auto normOf = [](const torch::Tensor& flat) {
        return flat.to(torch::kDouble).norm().item<double>();
    };
    return std::max(relative(std::abs(found.loss - expected.loss), expected.loss),
                    relative(normOf(found.gradient - expected.gradient), normOf(expected.gradient)));
}

/// Each weight changes by about as much as a long sum is rounded.
std::vector<float> nudged(std::span<const float> weights) {
    constexpr double kRounding = 1e-6;
    Random random(1);
    const auto nudge = [&](float weight) {
        return static_cast<float>(weight * (1 + random.uniform(-kRounding, kRounding)));
    };
    return weights | std::views::transform(nudge) | std::ranges::to<std::vector>();
}

/// The same layers without the kinks of ReLU and max pooling.
ModelPlan smoothed(ModelPlan model) {
    for (LayerPlan& layer : model.layers)
        for (OpPlan& op : layer.ops)
            for (FixedPlan& fixed : op.before) {
                if (fixed.kind == Fixed::Relu || fixed.kind == Fixed::Relu6 || fixed.kind == Fixed::LeakyRelu)
                    fixed.kind = Fixed::Silu;
                if (fixed.kind == Fixed::Pool || fixed.kind == Fixed::AdaptivePool) fixed.average = true;
            }
    return model;
}

/// Returns false if the GPU passes only because this model amplifies rounding. Throws if it does not pass.
bool agreesClosely(const TrainingGpu& gpu, const RunSpec& spec, const ModelPlan& model, Trial trial) {
    constexpr double kTolerance = 1e-3;
    // If rounding moves one input of a ReLU across zero, two right gradients can differ by more than that.
    // This happens with some batches, while a faulty GPU is wrong with all of them.
    constexpr std::uint64_t kAttempts = 8;
    Replica host(model, static_cast<std::uint64_t>(spec.seed));
    DeviceReplica device(gpu, model, spec.distill);
    double closest = std::numeric_limits<double>::infinity();
    for (std::uint64_t attempt = 0; attempt < kAttempts; ++attempt) {
        const Batch batch = randomBatch(spec, model.input, trial.samples, attempt);
        const StepResult onGpu = stepOnGpu(device, host, batch);
        closest = std::min(closest, difference(onGpu, stepOnCpu(host, spec, batch)));
        if (closest <= kTolerance) return true;
    }
    // In a deep network such as MobileNetV2, it happens with every batch. The CPU then differs from itself
    // too.
    Replica twin(model, nudged(host.weights()));
    double closestOnCpu = std::numeric_limits<double>::infinity();
    for (std::uint64_t attempt = 0; attempt < kAttempts; ++attempt) {
        const Batch batch = randomBatch(spec, model.input, trial.samples, attempt);
        closestOnCpu =
            std::min(closestOnCpu, difference(stepOnCpu(twin, spec, batch), stepOnCpu(host, spec, batch)));
    }
    const double allowed =
        std::max(kTolerance, std::isfinite(closestOnCpu) ? trial.maxMultiple * closestOnCpu : 0);
    if (closest <= allowed) return false;
    throw std::runtime_error(formatText(
        "the GPU ({}) failed its check: the loss or the gradient of one step differs from the CPU's by a "
        "relative {:.2g}, and at most {:.2g} is allowed. Nothing was trained on it. Set device to cpu, or "
        "update the driver and PyTorch",
        gpu.name, closest, allowed));
}

}  // namespace

void checkGpu(const TrainingGpu& gpu, const RunSpec& spec, const ModelPlan& model) {
    if (agreesClosely(gpu, spec, model, {.samples = 4, .maxMultiple = 3})) return;
    // Without kinks, and with more samples to normalise over, the same convolutions and products hide far
    // less.
    agreesClosely(gpu, spec, smoothed(model), {.samples = 32, .maxMultiple = 10});
}

}  // namespace rondo
