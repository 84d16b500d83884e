#pragma once

#include <memory>
#include <vector>

#include "engine/model/model_part.h"
#include "engine/model/running_statistics.h"
#include "engine/training/tensors/optimizer.h"
#include "engine/training/tensors/torch.h"

namespace rondo {

/// The weights of the model parts that one rank holds, in as many versions as micro-batches in progress began
/// with. All parts are in one buffer; the gradients of all versions add up in another.
///
/// During a step, batch normalisation updates its running statistics in place of their gradients. The
/// replicas therefore sum them, the update adopts their mean, and an aborted step leaves no trace.
///
/// Thread: belongs to one rank.
class StageWeights {
  public:
    /// One version of the weights. It exists as long as a micro-batch holds it.
    struct Version {
        std::int64_t updates = 0;  ///< number of updates before it
        torch::Tensor flat;
        std::vector<std::vector<torch::Tensor>> tensors;  ///< by part
    };
    using Held = std::shared_ptr<const Version>;

    /// `initial` are the weights of the whole model. Layers before `frozenLayers`, counted through the model,
    /// stop learning after freeze().
    StageWeights(std::vector<ModelPart> parts, std::span<const float> initial, int frozenLayers,
                 const OptimizerSpec& optimizer, int replicas);

    const ModelPart& part(int chunk) const { return parts_[static_cast<std::size_t>(chunk)]; }
    Held newest() const { return newest_; }
    std::span<float> values() { return spanOf(newest_->flat); }
    std::span<float> gradients() { return spanOf(gradients_); }

    /// For schedules without a flush, whose forward passes run ahead of the updates and are repeated after a
    /// resume. Runs `pass` on the running statistics of `version`, and returns what it made of them.
    std::vector<float> forwardWithOwnStatistics(const Version& version, FunctionRef<void()> pass);
    /// Adds the batch of such a pass to the stage's running statistics, when its backward pass is due.
    void addStatistics(const Version& version, std::span<const float> afterPass);

    /// From now on the first layers are frozen.
    void freeze();
    /// One update at `rate` times the learning rate; the gradients then start at zero. Changes the newest
    /// version in place if no micro-batch holds it, otherwise creates a new one.
    void update(double rate);
    /// Copies the newest weights to their place in those of the whole model.
    void put(std::span<float> whole) const;

    /// Adds the newest weights and the state of their optimisers. Gradients aren't saved, since every update
    /// uses them up.
    void save(RankState& into) const;
    /// Restores the saved state of the same parts, while no version is held. After BadInput the object must
    /// not be used any more.
    void restore(const RankState& from);
    /// Makes a version with these weights, as they were after that many updates.
    Held version(std::span<const float> values, std::int64_t updates) const;

  private:
    std::int64_t size() const { return gradients_.numel(); }
    static std::span<float> spanOf(const torch::Tensor& t) {
        return {t.data_ptr<float>(), static_cast<std::size_t>(t.numel())};
    }
    std::shared_ptr<Version> makeVersion(torch::Tensor flat, std::int64_t updates) const;
    void resetGradients();

    /// The range that one optimiser updates: the layers of a part that will be frozen, or the others.
    struct Learner {
        FloatRange range;
        bool freezes = false;
        std::unique_ptr<Optimizer> optimizer;
        RunningStatistics statistics;

        torch::Tensor partOf(const torch::Tensor& flat) const {
            return flat.narrow(0, range.begin, range.size());
        }
    };
    std::vector<ModelPart> parts_;
    RunningStatistics statistics_;  ///< of all parts
    int replicas_;
    std::vector<std::int64_t> offsets_;  ///< of each part in the buffer
    std::vector<int> freezing_;          ///< number of each part's layers that will be frozen
    torch::Tensor gradients_;
    std::shared_ptr<Version> newest_;
    std::vector<Learner> learners_;
    bool frozen_ = false;
};

}  // namespace rondo
