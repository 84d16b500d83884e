#pragma once

#include <cstdint>
#include <map>
#include <span>
#include <vector>

#include "engine/spec/run_spec.h"

namespace rondo {

/// Divides `samples` in proportion to positive weights by the largest remainder method; ties go to the lower
/// index. A very small weight may get no sample.
std::vector<std::int64_t> divideInProportion(std::span<const double> weights, std::int64_t samples);

/// The speed of each data-parallel replica according to `cluster.overrides`: that of its slowest worker.
std::vector<double> replicaSpeeds(const RunSpec& spec);

/// Cuts global batches of any size into consecutive slices, one for each replica, in proportion to weights.
/// Each size is divided only once. Thread: one at a time.
class BatchShares {
  public:
    explicit BatchShares(std::vector<double> weights) : weights_(std::move(weights)) {}

    struct Part {
        std::int64_t begin = 0, size = 0;
    };
    Part of(int replica, std::int64_t globalSamples) const;

  private:
    std::vector<double> weights_;
    mutable std::map<std::int64_t, std::vector<Part>> parts_;  ///< by the size of the global batch
};

}  // namespace rondo
