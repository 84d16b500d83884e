#pragma once

#include <memory>
#include <span>
#include <vector>

#include "engine/training/gpu/gpus.h"
#include "engine/training/tensors/batch.h"
#include "engine/training/tensors/evaluator.h"
#include "engine/training/tensors/optimizer.h"

namespace rondo {

/// A copy of a model on a GPU, with flat buffers in the layout of Replica. Its methods only queue their work,
/// unless they hand values to or from the host.
///
/// Thread: one at a time. No call leaves state in the thread, so fibers may share one.
class DeviceReplica {
  public:
    /// Null without a GPU.
    static std::unique_ptr<DeviceReplica> on(const TrainingGpu* gpu, const ModelPlan& plan,
                                             const DistillSpec& distill = {});
    DeviceReplica(const TrainingGpu& gpu, ModelPlan plan, DistillSpec distill);
    DeviceReplica(const DeviceReplica&) = delete;
    DeviceReplica& operator=(const DeviceReplica&) = delete;

    /// Both take all weights, the frozen ones too.
    void putWeights(std::span<const float> weights);
    void getWeights(std::span<float> weights);
    /// The slots of the running statistics get the values that the forward passes have left.
    void getGradients(std::span<float> trained);

    /// A training pass over a batch on the host. It updates the running statistics in place.
    void forward(const Batch& batch);
    /// Computes the gradient of that pass's summed losses over `divisor`, and adds it to the present gradient
    /// if `accumulates`.
    void backward(std::int64_t divisor, bool accumulates);
    /// Waits, and returns the sum of the samples' losses since the last call.
    double takeLoss();
    /// As clipGradient().
    void clipGradients(double maxNorm);
    /// One step of an optimiser that serves only this replica. The running statistics stay as they are.
    void update(Optimizer& optimizer, double rate);
    /// Returns once the GPU has done all its work, that of other replicas too.
    void wait() const;

    /// The outputs of the model in evaluation mode. Both tensors are on the host.
    torch::Tensor outputs(const torch::Tensor& inputs);
    /// Takes the weights of `replica`, and does what evaluate() does.
    Scores evaluate(const Replica& replica, const Samples& samples);

    torch::Tensor& trainedWeights() { return trainedWeights_; }
    torch::Tensor& trainedGradients() { return trainedGradients_; }

  private:
    const ModelPlan plan_;
    const DistillSpec distill_;
    const torch::Device device_;
    torch::Tensor weights_, trainedWeights_, trainedGradients_;
    torch::Tensor lossSum_;
    torch::Tensor statisticsSlots_;  ///< indices into the trained weights; undefined without any
    torch::Tensor zeros_;            ///< the gradient of a running statistic
    std::vector<torch::Tensor> tensors_, learned_;
    torch::Tensor loss_;  ///< between forward() and backward()
};

}  // namespace rondo
