#pragma once

#include <cstdint>
#include <memory>
#include <span>
#include <vector>

#include "engine/algorithms/shard_layout.h"
#include "engine/base/platform/paged_floats.h"
#include "engine/training/tensors/optimizer.h"
#include "engine/training/tensors/torch.h"

namespace rondo {

/// One layer at one rank of a ZeRO run: the rank's chunk of its state, and buffers for the whole layer.
///
/// The whole parameters and gradients have fixed addresses, and autograd saves only views of them. Freeing
/// returns their pages to the system, and the all-gather before the backward pass refills the same views.
/// What is not sharded lives in these buffers all the time, and the rank's chunk is a range of them.
///
/// Batch normalisation follows DDP: every rank normalises its own samples, and rank 0's running statistics
/// travel in place of their gradients.
///
/// Thread: the rank's; the ShardPlan keeps its two lanes from using a buffer at the same time.
class ShardedLayer {
  public:
    ShardedLayer(const ModelPlan& model, const ShardLayout& layout, int layer, Rank rank,
                 const OptimizerSpec& rule);

    /// The parameters that the rank holds between steps: its chunk in stage 3, and otherwise all.
    std::span<float> heldParameters() const;
    /// Keeps its part of the layer's values from `offset` on.
    void initialise(std::int64_t offset, std::span<const float> values);

    // As in ShardedWorker.
    std::span<float> parametersToGather();
    std::span<float> wholeGradients() const { return wholeGradients_.floats(); }
    void keepOwnGradients();
    std::span<float> ownGradients() const { return ownGradients_; }
    void freeParameters() { wholeParameters_.release(); }
    void freeGradients() { wholeGradients_.release(); }

    /// Resets the gradients.
    void beginStep();
    /// Returns the output, which is cut off from the layer's graph.
    torch::Tensor forward(const torch::Tensor& input, std::span<const std::uint64_t> keys = {});
    /// Adds to the whole gradients and drops the activations. Returns the gradient of the input, which is
    /// undefined if no earlier layer is trained.
    torch::Tensor backward(const torch::Tensor& outputGradient);
    /// Call it before the step's last reduce-scatter.
    void sendStatistics();
    /// Call it after that. Takes the running statistics out of the gradients; repeating it has no effect.
    void receiveStatistics();
    /// `rate` is a factor on the learning rate.
    void update(double rate);
    Optimizer& optimizer() const { return *optimizer_; }

  private:
    std::vector<float> statisticsInParameters() const;
    void putStatistics(std::span<const float> statistics, std::span<float> whole) const;

    const LayerPlan& plan_;
    const StateSharding sharding_;
    const FloatRange chunk_;
    const bool trained_, followsTrained_, ownsStatistics_;
    platform::PagedFloats wholeParameters_, wholeGradients_;
    std::vector<float> parameterShard_, gradientShard_;  ///< empty unless they are sharded
    const std::span<float> ownParameters_, ownGradients_;
    std::vector<torch::Tensor> tensors_;
    const std::unique_ptr<Optimizer> optimizer_;
    std::vector<std::int64_t> statisticsAt_;  ///< the indices of running statistics within the layer

    // The current step.
    torch::Tensor input_, output_;
    std::vector<float> statistics_;  ///< that the update adopts; empty before the first forward pass
    bool statisticsReceived_ = false;
};

}  // namespace rondo
