#pragma once

#include <map>
#include <memory>
#include <span>
#include <tuple>
#include <vector>

#include "engine/training/gpu/cuda_calls.h"
#include "engine/training/gpu/gpu_stream.h"
#include "engine/training/tensors/batch.h"
#include "engine/training/tensors/evaluator.h"
#include "engine/training/tensors/optimizer.h"

namespace rondo {

/// For the host's replica beside one on this GPU, which may be null.
inline HostMemory hostMemoryFor(const TrainingGpu* gpu) {
    return gpu && gpu->device.is_cuda() ? HostMemory::Pinned : HostMemory::Pageable;
}

/// A copy of a model on a GPU, with flat buffers in the layout of Replica. Its methods only queue their work,
/// unless they hand values to or from the host.
///
/// Small models are bound by the launches of their kernels. So from the second time that a batch size occurs,
/// each pass is one CUDA graph. A graph repeats only the GPU's work, so everything that the host draws for a
/// step, such as augmented images and dropout's masks, is copied into buffers that the graph reads.
///
/// Thread: one at a time. No call leaves state in the thread, so fibers may share one.
class DeviceReplica {
  public:
    /// Null without a GPU.
    static std::unique_ptr<DeviceReplica> on(const TrainingGpu* gpu, const ModelPlan& plan,
                                             const DistillSpec& distill = {});
    DeviceReplica(const TrainingGpu& gpu, ModelPlan plan, DistillSpec distill);
    ~DeviceReplica();
    DeviceReplica(const DeviceReplica&) = delete;
    DeviceReplica& operator=(const DeviceReplica&) = delete;

    /// Both take all weights, the frozen ones too.
    void putWeights(std::span<const float> weights);
    void getWeights(std::span<float> weights);
    /// The slots of the running statistics get the values that the forward passes have left.
    void getGradients(std::span<float> trained);

    /// A training pass over a batch on the host. It updates the running statistics in place. The backward()
    /// that must follow computes the gradient of the summed losses over `divisor`, and adds it to the present
    /// gradient if `accumulates`.
    void forward(const Batch& batch, std::int64_t divisor, bool accumulates);
    void backward();
    /// Waits, and returns the sum of the samples' losses since the last call.
    double takeLoss();
    /// As clipGradient().
    void clipGradients(double maxNorm);
    /// One step of an optimiser that serves only this replica. The running statistics stay as they are.
    void update(Optimizer& optimizer, double rate);
    void wait() { stream_.wait(); }

    /// The outputs of the model in evaluation mode. Both tensors are on the host.
    torch::Tensor outputs(const torch::Tensor& inputs);
    /// Takes the weights of `replica`, and does what evaluate() does.
    Scores evaluate(const Replica& replica, const Samples& samples);

    /// Any operation on tensors of this GPU needs it.
    [[nodiscard]] GpuStream::Scope enter() { return GpuStream::Scope(stream_); }
    torch::Tensor& trainedWeights() { return trainedWeights_; }
    torch::Tensor& trainedGradients() { return trainedGradients_; }

  private:
    struct Step;
    using StepKey = std::tuple<std::int64_t, std::int64_t, bool>;  ///< batch size, divisor, accumulates

    std::shared_ptr<Step> stepFor(const Batch& batch, std::int64_t divisor, bool accumulates);
    void capture(Step& step);
    void computeForward(Step& step);
    void computeBackward(Step& step);

    const ModelPlan plan_;
    const DistillSpec distill_;
    const torch::Device device_;
    GpuStream& stream_;
    torch::Tensor weights_, trainedWeights_, trainedGradients_;
    torch::Tensor lossSum_;
    torch::Tensor statisticsSlots_;  ///< indices into the trained weights; undefined without any
    torch::Tensor zeros_;            ///< the gradient of a running statistic
    std::vector<torch::Tensor> tensors_, learned_;
    std::unique_ptr<cuda::Graphs> graphs_;  ///< null on a substitute for a GPU
    std::map<StepKey, std::shared_ptr<Step>> steps_;
    std::shared_ptr<Step> open_;  ///< between forward() and backward()
};

}  // namespace rondo
