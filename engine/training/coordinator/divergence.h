#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>

#include "engine/spec/run_spec.h"

namespace rondo {

/// Decides whether a run has diverged, for every algorithm. It has if its training loss or test loss is NaN
/// or infinite, or if the training loss has grown a thousandfold. Each function returns the warning, which is
/// given once per run.
class DivergenceWatch {
  public:
    /// `targets` are those of a regression, whose loss has their scale.
    explicit DivergenceWatch(const RunSpec& spec, std::span<const float> targets = {});
    /// `steps` counts the steps or rounds so far, including the one with this loss.
    std::optional<std::string> afterTraining(std::int64_t steps, double loss);
    std::optional<std::string> afterTest(std::int64_t steps, double loss);

  private:
    std::optional<std::string> warn(const std::string& what, std::int64_t steps);
    const std::string unit_, advice_;
    std::optional<double> baseline_;  ///< the loss that growth is measured against
    bool warned_ = false;
};

}  // namespace rondo
