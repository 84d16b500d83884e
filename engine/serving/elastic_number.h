#pragma once

#include <cstdint>

#include "engine/spec/serving_spec.h"

namespace rondo {

/// How many replicas should run and get requests, by the load. Without elastic replicas: all.
class ElasticNumber {
  public:
    explicit ElasticNumber(const AutoscalingSpec& spec) : spec_(spec) {}
    bool follows() const { return spec_.least > 0; }
    /// A request took so long, of those that were answered last.
    void answered(double secondsEach) { secondsEach_ = secondsEach; }

    bool needsAnother(std::int64_t waiting, int running) const;
    bool mayEnd(int running) const { return follows() && running > spec_.least; }
    /// So many of the ready replicas get requests, the first ones.
    int inUse(std::int64_t waiting, int ready) const;

  private:
    double mostForEach() const;

    const AutoscalingSpec spec_;
    double secondsEach_ = 0;
};

}  // namespace rondo
