#pragma once

#include <optional>
#include <stop_token>

#include "app/trainer/gpu_child.h"
#include "engine/results/report.h"
#include "engine/studies/run_order.h"

namespace rondo::cli {

/// Has the GPU trainer make the runs of a set, one at a time. It starts with the first, and stays for the
/// others. Thread: one.
class GpuRunner {
  public:
    /// Throws std::runtime_error if the run has no report.
    Report make(const RunOrder& order, const std::stop_token& stop);

  private:
    std::optional<GpuChild> child_;
    std::int64_t lastId_ = 0;
};

}  // namespace rondo::cli
