#include "engine/training/gpu/gpu_check.h"

#include <algorithm>
#include <cmath>
#include <format>
#include <limits>
#include <ranges>
#include <stdexcept>

#include "engine/base/random.h"
#include "engine/model/running_statistics.h"
#include "engine/training/gpu/device_replica.h"

namespace rondo {

namespace {

constexpr std::int64_t kCheckedSamples = 4;

/// The run's own samples may be blank on this machine, or all alike.
Batch randomBatch(const RunSpec& spec, const SampleShape& shape, std::uint64_t attempt) {
    Random random(seedFor(attempt, "GPU check"));
    const auto classes = std::max<std::int64_t>(1, shape.classes);
    const auto drawn = [](std::int64_t perSample, auto draw) {
        std::vector<decltype(draw())> values(static_cast<std::size_t>(kCheckedSamples * perSample));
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
    const auto all = std::views::iota(std::int64_t{0}, kCheckedSamples) | std::ranges::to<std::vector>();
    return randomised(batchOf(samples, all), spec, attempt, all);
}

/// The larger of the relative differences of the loss and of the gradient; infinite for a NaN.
double differenceOfStep(Replica& host, DeviceReplica& device, const RunSpec& spec, const Batch& batch) {
    torch::Tensor gradient = torch::empty_like(host.trainedGradients());
    const std::span values(gradient.data_ptr<float>(), static_cast<std::size_t>(gradient.numel()));
    double loss = 0;
    for (int pass = 0; pass < 2; ++pass) {  // the second one is a graph, as nearly all of a run's are
        device.putWeights(host.weights());
        device.forward(batch, kCheckedSamples, false);
        device.backward();
        loss = device.takeLoss();
    }
    device.getGradients(values);
    RunningStatistics(host.plan()).extract(values);

    const torch::Tensor outputs = host.forward(batch.inputs, Differentiation::BackwardOnly, {batch.keys});
    const torch::Tensor sum =
        trainingLossSum(spec.distill, host.plan().loss, outputs, batch.targets, batch.answers);
    host.trainedGradients().zero_();
    (sum / static_cast<double>(kCheckedSamples)).backward();

    const auto relative = [](double error, double size) {
        if (std::isnan(error)) return std::numeric_limits<double>::infinity();
        return error == 0 ? 0 : error / std::abs(size);
    };
    const auto normOf = [](const torch::Tensor& flat) {
        return flat.to(torch::kDouble).norm().item<double>();
    };
    return std::max(relative(std::abs(loss - sum.item<double>()), sum.item<double>()),
                    relative(normOf(gradient - host.trainedGradients()), normOf(host.trainedGradients())));
}

}  // namespace

void checkGpu(const TrainingGpu& gpu, const RunSpec& spec, const ModelPlan& model) {
    constexpr double kTolerance = 1e-3;
    // If rounding moves one input of a ReLU across zero, two right gradients can differ by more than that.
    // This happens with some batches, while a faulty GPU is wrong with all of them.
    constexpr std::uint64_t kAttempts = 12;
    Replica host(model, static_cast<std::uint64_t>(spec.seed));
    DeviceReplica device(gpu, model, spec.distill);
    double closest = std::numeric_limits<double>::infinity();
    for (std::uint64_t attempt = 0; attempt < kAttempts; ++attempt) {
        closest =
            std::min(closest, differenceOfStep(host, device, spec, randomBatch(spec, model.input, attempt)));
        if (closest <= kTolerance) return;
    }
    throw std::runtime_error(
        std::format("the GPU ({}) failed its check: the loss or the gradient of one step differs from the "
                    "CPU's by a relative "
                    "{:.2g}, and at most {} is allowed. Nothing was trained on it. Set device to cpu, or "
                    "update the driver and "
                    "PyTorch",
                    gpu.name, closest, kTolerance));
}

}  // namespace rondo
