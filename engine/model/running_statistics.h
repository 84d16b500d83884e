#pragma once

#include <cstdint>
#include <span>
#include <vector>

#include "engine/model/model_part.h"

namespace rondo {

/// Where the running means and variances of batch normalisation lie among a model's trained parameters, or
/// among their gradients. Those of frozen layers never change and are left out.
class RunningStatistics {
  public:
    explicit RunningStatistics(const ModelPlan& model);
    std::int64_t size() const { return size_; }  ///< in floats; 0 without batch normalisation

    std::vector<float> gather(std::span<const float> trained) const;
    void scatter(std::span<const float> statistics, std::span<float> trained) const;

  private:
    std::vector<FloatRange> ranges_;
    std::int64_t size_ = 0;
};

}  // namespace rondo
