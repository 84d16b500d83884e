#include "engine/training/gpu/device_replica.h"

#include <algorithm>
#include <ranges>
#include <stdexcept>
#include <utility>

#include "engine/algorithms/updates/gradient_clipping.h"

namespace rondo {

/// Both passes for one batch size, with the buffers that they read.
struct DeviceReplica::Step {
    struct Operand {
        const FixedPlan* plan = nullptr;
        std::vector<std::int64_t> inputShape;
        torch::Tensor values;
    };
    Batch batch;
    std::vector<Operand> operands;  ///< found by the first pass
    torch::Tensor lossGradient;
    bool accumulates = false;
    torch::Tensor loss;                                   ///< holds autograd's graph between the passes
    std::function<void()> replayForward, replayBackward;  ///< empty unless they are captured
};

namespace {

torch::Tensor hostTensorOver(std::span<const float> values) {
    return torch::from_blob(const_cast<float*>(values.data()), {std::ssize(values)});
}

/// The host's tensor is free again on return, because CUDA stages memory that is not pinned.
void upload(const torch::Tensor& from, const torch::Tensor& to) {
    if (from.defined()) to.copy_(from, /*non_blocking=*/true);
}

}  // namespace

std::unique_ptr<DeviceReplica> DeviceReplica::on(const TrainingGpu* gpu, const ModelPlan& plan,
                                                 const DistillSpec& distill) {
    return gpu ? std::make_unique<DeviceReplica>(*gpu, plan, distill) : nullptr;
}

DeviceReplica::DeviceReplica(const TrainingGpu& gpu, ModelPlan plan, DistillSpec distill)
    : plan_(std::move(plan)),
      distill_(std::move(distill)),
      device_(gpu.device),
      stream_(GpuStream::next(gpu)) {
    const auto scope = enter();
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
    if (device_.is_cuda()) graphs_ = cuda::makeGraphs();
}

DeviceReplica::~DeviceReplica() {
    try {
        wait();  // a graph's memory must not be reused while the graph runs
    } catch (
        const c10::Error&) {  // NOLINT(bugprone-empty-catch): the run has already failed with this error.
    }
}

void DeviceReplica::putWeights(std::span<const float> weights) {
    const auto scope = enter();
    weights_.copy_(hostTensorOver(weights));
}

void DeviceReplica::getWeights(std::span<float> weights) {
    const auto scope = enter();
    hostTensorOver(weights).copy_(weights_);
}

void DeviceReplica::getGradients(std::span<float> trained) {
    const auto scope = enter();
    if (statisticsSlots_.defined())
        trainedGradients_.index_copy_(0, statisticsSlots_, trainedWeights_.index_select(0, statisticsSlots_));
    hostTensorOver(trained).copy_(trainedGradients_);
}

void DeviceReplica::forward(const Batch& batch, std::int64_t divisor, bool accumulates) {
    const auto scope = enter();
    open_ = stepFor(batch, divisor, accumulates);
    Step& step = *open_;
    step.batch.keys = batch.keys;
    upload(batch.inputs, step.batch.inputs);
    upload(batch.targets, step.batch.targets);
    upload(batch.answers, step.batch.answers);
    for (const Step::Operand& operand : step.operands)
        if (operand.plan->kind == Fixed::Dropout)
            upload(hostOperand(*operand.plan, operand.inputShape, batch.keys), operand.values);
    if (step.replayForward)
        step.replayForward();
    else
        stream_.launch([&] { computeForward(step); });
}

void DeviceReplica::backward() {
    const auto scope = enter();
    const std::shared_ptr<Step> step = std::exchange(open_, nullptr);
    if (!step) throw std::logic_error("a backward pass on the GPU has no forward pass");
    if (step->replayBackward)
        step->replayBackward();
    else
        stream_.launch([&] { computeBackward(*step); });
}

std::shared_ptr<DeviceReplica::Step> DeviceReplica::stepFor(const Batch& batch, std::int64_t divisor,
                                                            bool accumulates) {
    // Clients that train on all their samples at once may each have another batch size.
    constexpr std::size_t kMaxSteps = 64;
    const StepKey key{batch.inputs.size(0), divisor, accumulates};
    if (const auto known = steps_.find(key); known != steps_.end()) {
        if (graphs_ && !known->second->replayForward) capture(*known->second);
        return known->second;
    }
    const auto bufferFor = [this](const torch::Tensor& host) {
        return host.defined() ? torch::empty(host.sizes(), host.options().device(device_)) : host;
    };
    auto step = std::make_shared<Step>();
    step->batch = {bufferFor(batch.inputs), bufferFor(batch.targets), bufferFor(batch.answers)};
    step->lossGradient = torch::full({}, 1 / static_cast<double>(divisor), device_);
    step->accumulates = accumulates;
    if (steps_.size() < kMaxSteps) steps_.emplace(key, step);
    return step;
}

/// The step has run once, so cuDNN and cuBLAS have set themselves up, which they cannot do during a capture.
void DeviceReplica::capture(Step& step) {
    stream_.launch([&] {
        std::function<void()> replayForward = graphs_->capture([&] { computeForward(step); });
        step.replayBackward = graphs_->capture([&] { computeBackward(step); });
        step.replayForward = std::move(replayForward);
    });
}

void DeviceReplica::computeForward(Step& step) {
    const auto operandOf = [&](const FixedPlan& fixed, torch::IntArrayRef inputShape) {
        const auto known = std::ranges::find(step.operands, &fixed, &Step::Operand::plan);
        if (known != step.operands.end()) return known->values;
        const torch::Tensor values = hostOperand(fixed, inputShape, step.batch.keys).to(device_);
        return step.operands.emplace_back(&fixed, inputShape.vec(), values).values;
    };
    const OperandSource source = operandOf;
    const Batch& batch = step.batch;
    const torch::Tensor outputs = applyModel(plan_, tensors_, batch.inputs, Differentiation::Any,
                                             {.keys = batch.keys, .operands = &source});
    step.loss = trainingLossSum(distill_, plan_.loss, outputs, batch.targets, batch.answers);
    lossSum_.add_(step.loss.detach());
}

/// All gradients reach the flat buffer together. Accumulating each in its place would take a kernel for each.
void DeviceReplica::computeBackward(Step& step) {
    const auto gradients =
        torch::autograd::grad({std::exchange(step.loss, {})}, learned_, {step.lossGradient});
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
    if (step.accumulates)
        trainedGradients_.add_(torch::cat(parts));
    else
        torch::cat_out(trainedGradients_, parts);
}

double DeviceReplica::takeLoss() {
    const auto scope = enter();
    const auto sum = lossSum_.item<double>();
    lossSum_.zero_();
    return sum;
}

void DeviceReplica::clipGradients(double maxNorm) {
    const auto scope = enter();
    const torch::Tensor norm = torch::linalg_vector_norm(trainedGradients_, 2, {}, false, torch::kDouble);
    trainedGradients_.mul_((maxNorm / (norm + kClippingEpsilon)).clamp_max(1));
}

void DeviceReplica::update(Optimizer& optimizer, double rate) {
    const auto scope = enter();
    if (!statisticsSlots_.defined()) return optimizer.update(trainedWeights_, trainedGradients_, rate);
    const torch::Tensor statistics = trainedWeights_.index_select(0, statisticsSlots_);
    optimizer.update(trainedWeights_, trainedGradients_, rate);
    trainedWeights_.index_copy_(0, statisticsSlots_, statistics);
}

torch::Tensor DeviceReplica::outputs(const torch::Tensor& inputs) {
    const auto scope = enter();
    const torch::Tensor onDevice = inputs.to(device_);
    torch::Tensor result;
    stream_.launch([&] {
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
