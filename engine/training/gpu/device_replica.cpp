#include "engine/training/gpu/device_replica.h"

#include <torch/cuda.h>

#include <mutex>
#include <ranges>
#include <utility>

#include "engine/algorithms/updates/gradient_clipping.h"
#include "engine/base/invariant.h"
#include "engine/comm/rank_threads.h"
#include "engine/training/tensors/machine.h"

namespace rondo {

namespace {

torch::Tensor hostTensorOver(std::span<const float> values) {
    return torch::from_blob(const_cast<float*>(values.data()), {std::ssize(values)});
}

/// Calls `work` on the process's one thread for the layers' kernels. The handles and plans of cuDNN and
/// cuBLAS belong to a thread, and these libraries are not written for the small stack of a fiber.
void onLaunchThread(FunctionRef<void()> work) {
    static std::mutex mutex;
    // The thread never ends: at the process's exit, CUDA may be gone before its handles are.
    static ThreadLane& thread = *new ThreadLane;
    const std::lock_guard lock(mutex);
    std::exception_ptr failure;
    thread.post([&] {
        try {
            useOneTorchThread();
            work();
        } catch (...) {
            failure = std::current_exception();
        }
    });
    thread.finish();
    if (failure) std::rethrow_exception(failure);
}

}  // namespace

std::unique_ptr<DeviceReplica> DeviceReplica::on(const TrainingGpu* gpu, const ModelPlan& plan,
                                                 const DistillSpec& distill) {
    return gpu ? std::make_unique<DeviceReplica>(*gpu, plan, distill) : nullptr;
}

DeviceReplica::DeviceReplica(const TrainingGpu& gpu, ModelPlan plan, DistillSpec distill)
    : plan_(std::move(plan)), distill_(std::move(distill)), device_(gpu.device) {
    weights_ = torch::zeros({plan_.parameters()}, device_);
    const torch::Tensor gradients = torch::zeros_like(weights_);
    trainedWeights_ = weights_.narrow(0, plan_.frozenParameters(), plan_.trainedParameters());
    trainedGradients_ = gradients.narrow(0, plan_.frozenParameters(), plan_.trainedParameters());
    lossSum_ = torch::zeros({}, torch::device(device_).dtype(torch::kDouble));
    tensors_ = tensorsOver(plan_, weights_, gradients);
    std::vector<std::int64_t> slots;
    std::int64_t offset = -plan_.frozenParameters();
    for (const torch::Tensor& tensor : tensors_) {
        if (tensor.requires_grad())
            learned_.push_back(tensor);
        else if (offset >= 0)
            slots.append_range(std::views::iota(offset, offset + tensor.numel()));
        offset += tensor.numel();
    }
    if (!slots.empty()) {
        statisticsSlots_ = torch::tensor(slots).to(device_);
        zeros_ = torch::zeros({std::ssize(slots)}, device_);
    }
}

void DeviceReplica::putWeights(std::span<const float> weights) {
    weights_.copy_(hostTensorOver(weights));
}

void DeviceReplica::getWeights(std::span<float> weights) {
    hostTensorOver(weights).copy_(weights_);
}

void DeviceReplica::getGradients(std::span<float> trained) {
    if (statisticsSlots_.defined())
        trainedGradients_.index_copy_(0, statisticsSlots_, trainedWeights_.index_select(0, statisticsSlots_));
    hostTensorOver(trained).copy_(trainedGradients_);
}

void DeviceReplica::forward(const Batch& batch) {
    const torch::Tensor inputs = batch.inputs.to(device_), targets = batch.targets.to(device_);
    const torch::Tensor answers = batch.answers.defined() ? batch.answers.to(device_) : batch.answers;
    onLaunchThread([&] {
        const torch::Tensor outputs = applyModel(plan_, tensors_, inputs, Differentiation::Any, {batch.keys});
        loss_ = trainingLossSum(distill_, plan_.loss, outputs, targets, answers);
        lossSum_.add_(loss_.detach());
    });
}

void DeviceReplica::backward(std::int64_t divisor, bool accumulates) {
    checkInvariant(loss_.defined(), "a backward pass on the GPU follows a forward pass");
    onLaunchThread([&] {
        const auto gradients =
            torch::autograd::grad({std::exchange(loss_, {}) / static_cast<double>(divisor)}, learned_);
        std::vector<torch::Tensor> parts;
        auto gradient = gradients.begin();
        std::int64_t offset = 0;
        for (const torch::Tensor& tensor : tensors_) {
            if (tensor.requires_grad())
                parts.push_back((gradient++)->reshape({-1}));
            else if (offset >= plan_.frozenParameters())
                parts.push_back(zeros_.narrow(0, 0, tensor.numel()));
            offset += tensor.numel();
        }
        if (accumulates)
            trainedGradients_.add_(torch::cat(parts));
        else
            torch::cat_out(trainedGradients_, parts);
    });
}

void DeviceReplica::wait() const {
    if (device_.is_cuda()) torch::cuda::synchronize(device_.index());
}

double DeviceReplica::takeLoss() {
    const auto sum = lossSum_.item<double>();
    lossSum_.zero_();
    return sum;
}

void DeviceReplica::clipGradients(double maxNorm) {
    const torch::Tensor norm = torch::linalg_vector_norm(trainedGradients_, 2, {}, false, torch::kDouble);
    trainedGradients_.mul_((maxNorm / (norm + kClippingEpsilon)).clamp_max(1));
}

void DeviceReplica::update(Optimizer& optimizer, double rate) {
    if (!statisticsSlots_.defined()) return optimizer.update(trainedWeights_, trainedGradients_, rate);
    const torch::Tensor statistics = trainedWeights_.index_select(0, statisticsSlots_);
    optimizer.update(trainedWeights_, trainedGradients_, rate);
    trainedWeights_.index_copy_(0, statisticsSlots_, statistics);
}

torch::Tensor DeviceReplica::outputs(const torch::Tensor& inputs) {
    const torch::Tensor onDevice = inputs.to(device_);
    torch::Tensor result;
    onLaunchThread([&] {
        const torch::NoGradGuard noGrad;
        result = applyModel(plan_, tensors_, onDevice);
    });
    return result.cpu();
}

Scores DeviceReplica::evaluate(const Replica& replica, const Samples& samples) {
    putWeights(replica.weights());
    return evaluateOutputs(plan_.loss, samples, 0,
                           [this](const torch::Tensor& inputs) { return outputs(inputs); });
}

}  // namespace rondo
