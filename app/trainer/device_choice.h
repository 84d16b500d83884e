#pragma once

#include <span>
#include <string>

#include "app/command_line/options.h"
#include "engine/studies/run_order.h"
#include "engine/training/checkpoint/checkpoint.h"

// Where a run trains. `device: auto` becomes `cuda` here or stays, which means the CPU.

namespace rondo::cli {

struct DeviceChoice {
    RunSpec spec;
    std::string note = {};  ///< a warning about a GPU that the run was meant to use, but does not
};

/// For a run on this computer. `resumed` may be null. Throws BadInput if `cuda` is not possible, unless the
/// run only continues a checkpoint from a GPU.
DeviceChoice chooseDevice(RunSpec spec, const Checkpoint* resumed = nullptr);
/// The same for a run on a class, whose machines offer these GPUs.
DeviceChoice chooseDeviceOfClass(RunSpec spec, std::span<const std::string> gpus, const Checkpoint* resumed);

/// Throws BadInput if the settings need a GPU that this computer lacks.
void requireGpuFor(const RunSpec& spec);
/// The same for a branch, which must keep the device of its parent.
void requireGpuForBranch(const RunSpec& spec);
/// From now on `auto` stays on the CPU, as it did in the stored runs that this process repeats.
void keepRecordedDevices();

/// True if `auto` may take a GPU for these runs. Their real times are compared, so it needs all of them to
/// gain.
bool mayShareGpu(std::span<const RunOrder> orders);

/// True if this process must leave the run to the GPU trainer.
bool needsGpuTrainer(const RunSpec& spec);
/// In that case, the GPU trainer replaces this process, and starts its command again.
void handOverIfNeeded(const RunSpec& spec, const SettingsOptions& settings);

}  // namespace rondo::cli
