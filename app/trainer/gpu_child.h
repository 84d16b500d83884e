#pragma once

#include <unistd.h>

#include <string>
#include <string_view>

#include "app/command_line/gpu_trainer.h"
#include "engine/base/platform/subprocess.h"

namespace rondo::cli {

/// The GPU trainer as a child process that reads lines, for a process that also makes runs on the CPU.
class GpuChild : public platform::Subprocess {
  public:
    /// Throws std::system_error.
    explicit GpuChild(const std::string& command)
        : Subprocess({gpuTrainerPath(), command}, -1, STDERR_FILENO) {}

    /// Does nothing if the child has ended, which read() then shows.
    void send(std::string_view line) {
        while (!line.empty()) line.remove_prefix(write(line).value_or(line.size()));
    }
};

inline constexpr const char* kGpuChildEnded =
    "the GPU trainer has ended unexpectedly. If PyTorch or Rondo has been updated, build it again with "
    "app/run --gpu";

}  // namespace rondo::cli
