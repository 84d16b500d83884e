#pragma once

#include <c10/core/Device.h>
#include <c10/util/Exception.h>

#include <span>
#include <string>

#include "engine/base/ids.h"
#include "engine/spec/run_spec.h"

namespace rondo {

struct TrainingGpu {
    c10::Device device;
    std::string name;
};

/// The GPUs that this program can use; only the GPU trainer has any. The first call initialises CUDA, so the
/// fork server must never make it.
std::span<const TrainingGpu> availableGpus();
/// Makes another of LibTorch's devices, such as "cpu", the only GPU. For tests, before availableGpus().
void substituteGpu(const std::string& device);

/// The GPU of a rank: the ranks take them in turn. Null if the run or this program uses none.
const TrainingGpu* trainingGpuOf(const RunSpec& spec, Rank rank = Rank{0});

/// The version of LibTorch that this program was compiled for, as in "1.13.0".
std::string libTorchVersion();

/// The reason for a run's failure. If the GPU's memory has run out, it says what helps.
std::string failureText(const c10::Error& error);

}  // namespace rondo
