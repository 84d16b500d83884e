#pragma once

#include <cstdint>
#include <vector>

#include "engine/comm/runtime.h"
#include "engine/serving/replicas.h"

namespace rondo {

// What replicas in real time have in common, on threads and in other processes.

/// A batch on its way through the workers of its replica.
struct InFlightBatch {
    /// What one worker has done for it.
    struct Work {
        Picoseconds began{0}, ended{0}, computed{0};
        std::vector<float> accuracy;  ///< per request; only from the worker that has the model's outputs
    };
    InFlightBatch(int replica, const RequestBatch& batch, std::int64_t testSamples, int workers,
                  Picoseconds now);
    /// Returns true after the last worker's part, when `response` is complete.
    bool add(Work work);

    std::vector<std::int64_t> samples;  ///< indices into the test set
    ReplicaEvent response;

  private:
    int unfinished_;  ///< workers
};

/// Replicas::enterStep by a clock that `clock` can stop.
bool enterInRealTime(RunControl& control, Runtime& clock, Step step);

}  // namespace rondo
