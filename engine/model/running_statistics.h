#pragma once

#include <cstdint>
#include <span>
#include <vector>

#include "engine/base/functions.h"
#include "engine/model/model_part.h"

namespace rondo {

/// The weight of a batch in the running statistics, as in PyTorch.
constexpr double kBatchNormMomentum = 0.1;

/// Where the running means and variances of batch normalisation lie among a model's trained parameters, or
/// among their gradients. Those of frozen layers never change and are left out.
///
/// Checkpoints, weights and messages have slots for the statistics between the parameters. Code that
/// optimises, clips, compresses or attacks an update gets it with these slots at zero, and the statistics
/// travel in a buffer of their own. An empty `trained`, as in a shape-only run, is left alone.
class RunningStatistics {
  public:
    RunningStatistics() = default;
    explicit RunningStatistics(const ModelPlan& model);
    /// For the parameters of these parts, one after another.
    explicit RunningStatistics(std::span<const ModelPart> parts);
    std::int64_t size() const { return size_; }  ///< in floats; 0 without batch normalisation
    /// The statistics in a shard, with offsets from its beginning.
    RunningStatistics within(const FloatRange& shard) const;

    std::vector<float> gather(std::span<const float> trained) const;
    /// Returns the statistics, and sets their slots to zero.
    std::vector<float> extract(std::span<float> trained) const;
    void scatter(std::span<const float> statistics, std::span<float> trained) const;
    /// Calls `change` while the slots are zero, and then restores them.
    void setAside(std::span<float> trained, FunctionRef<void()> change) const;
    /// Adds `factor` times the values to the statistics.
    void add(std::span<const float> values, double factor, std::span<float> trained) const;
    void scale(double factor, std::span<float> trained) const;

  private:
    /// Returns the offset after these layers.
    std::int64_t append(std::span<const LayerPlan> layers, std::int64_t offset);

    std::vector<FloatRange> ranges_;
    std::int64_t size_ = 0;
};

}  // namespace rondo
