#pragma once

#include <string>
#include <vector>

#include "engine/base/gpu_trainer_path.h"

// The GPU trainer is rondo-trainer compiled against the user's PyTorch (app/gpu_trainer/README.md).

namespace rondo::cli {

/// With this as its only argument, the GPU trainer prints gpuListLine() for each of its GPUs.
inline constexpr const char* kListGpusArgument = "--list-gpus";
std::string gpuListLine(const std::string& name);

/// Called by the GPU trainer, with the names of its GPUs on request.
void becomeGpuTrainer(std::vector<std::string> (*gpuNames)());
bool isGpuTrainer();

struct GpuOffer {
    std::vector<std::string> gpus;
    std::string problem;  ///< a clause that says why there are none, and what to do
};
/// Asks the GPU trainer, which takes seconds the first time that it finds a GPU. Thread: any.
GpuOffer gpuOffer();

/// Replaces this process by the GPU trainer. Returns only by an exception.
[[noreturn]] void handOverToGpuTrainer(std::vector<std::string> commandLine);

}  // namespace rondo::cli
