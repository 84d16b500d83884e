#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <vector>

#include "engine/model/model_plan.h"
#include "engine/spec/run_spec.h"

namespace rondo {

/// True if `worker_threads` has an effect: real workers train at full speed.
inline bool mayUseThreads(const RunSpec& spec) {
    return !hasModelledCompute(spec) && !isSlowed(spec) && !serves(spec);
}

/// True if it also is not 1. The run then publishes ThreadsAssigned.
inline bool assignsThreads(const RunSpec& spec) {
    return mayUseThreads(spec) && spec.workerThreads != 1;
}

/// A worker's machine, as far as it decides the number of threads.
struct WorkerCores {
    int cores = 1, workers = 1;  ///< of the whole machine
    bool usesThreads = true;     ///< false for an older Rondo
};

/// The number of threads of each worker.
std::vector<std::int32_t> assignThreads(const RunSpec& spec, const ModelPlan& model,
                                        std::span<const WorkerCores> workers);

/// As in "2 threads" or "3 to 7 threads each". `threads` must not be empty.
std::string threadsText(std::span<const std::int32_t> threads);

}  // namespace rondo
