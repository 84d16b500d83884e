#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <vector>

#include "engine/base/functions.h"
#include "engine/base/platform/processor.h"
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

/// What a worker may compute on.
struct WorkerCores {
    platform::Processor processor = {};
    int logicalCpus = 1;       ///< stands in for `processor.cores` if the system does not name them
    int machine = 0;           ///< equal for the workers of one machine
    bool leavesACore = false;  ///< for the person at that machine
};

/// The number of threads of each worker.
std::vector<std::int32_t> assignThreads(const RunSpec& spec, const ModelPlan& model,
                                        std::span<const WorkerCores> workers);

/// A sentence for each OpenMP setting that limits assignThreads(), or that the workers override. `nameOf`
/// gets an index into `workers`.
std::vector<std::string> threadWarnings(const RunSpec& spec, const ModelPlan& model,
                                        std::span<const WorkerCores> workers,
                                        FunctionRef<std::string(std::size_t)> nameOf);

/// As in "2 threads" or "3 to 7 threads each". `threads` must not be empty.
std::string threadsText(std::span<const std::int32_t> threads);

}  // namespace rondo
