#pragma once

#include "engine/comm/runtime.h"

namespace rondo {

/// Slows a real rank down to its modelled compute times (`cluster.paced`). A pass that overruns, or a sleep
/// that ends late, shortens the next passes, so these errors do not add up. Thread: the rank's compute lane.
class Pacer {
  public:
    explicit Pacer(Runtime& runtime, double slowMotion = 1) : runtime_(runtime), slowMotion_(slowMotion) {}

    /// Sleeps until the computation that started at `begin` has taken `modelled`.
    void pace(Picoseconds begin, Picoseconds modelled);
    /// Call it after each step. Returns the time that the rank gives up making up for, because the computer
    /// is slower than the model.
    Picoseconds takeLostTime();

  private:
    Runtime& runtime_;
    const double slowMotion_;
    Picoseconds behind_{0};
};

}  // namespace rondo
