#pragma once

#include <string>

namespace rondo {

/// The script that starts the GPU trainer (app/gpu_trainer/README.md); empty if there is none.
/// RONDO_GPU_TRAINER names another one, or with an empty value none.
std::string gpuTrainerPath();

}  // namespace rondo
