#include "engine/base/gpu_trainer_path.h"

#include <cstdlib>
#include <filesystem>

#include "engine/base/resources.h"

namespace rondo {

std::string gpuTrainerPath() {
    if (const char* named = std::getenv("RONDO_GPU_TRAINER")) return named;
    const auto built =
        (std::filesystem::path(programFolder()) / "../gpu/rondo-gpu-trainer").lexically_normal();
    std::error_code unknown;
    return std::filesystem::exists(built, unknown) ? built.string() : std::string();
}

}  // namespace rondo
