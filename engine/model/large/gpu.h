#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "engine/spec/cluster_spec.h"

namespace rondo {

/// The constants of a GPU that are fitted to published training runs (planner/calibration.h). They
/// are the same for all models.
struct GpuEfficiency {
    double matmul = 0;  ///< the fraction of the peak throughput that large matrix products reach
    /// The bytes that a pass moves to and from memory outside matrix products, per byte of its activations.
    double memoryTraffic = 0;
    double network = 0;  ///< the fraction of the network's bandwidth that transfers between machines reach
    /// The fraction of the peak that FlashAttention reaches, if the masked half of its arithmetic counts too.
    double attention = 0;
    double tunedMatmul = 0;  ///< `matmul` in Megatron-Core (ParallelPlan::usesTunedKernels)
    /// The time in which the host launches the kernels of a layer's forward pass, and the time that each
    /// routed expert on the GPU adds to it. A GPU with less work than that waits.
    double launchSeconds = 0, expertLaunchSeconds = 0;
    bool operator==(const GpuEfficiency&) const = default;
};

/// A GPU and the machine that holds it. Bandwidths are bytes per second in each direction.
struct Gpu {
    std::string title;  ///< "A100 80 GB"; "Custom GPU" if its throughput or memory was changed
    double peakFlops = 0;
    std::int64_t memoryBytes = 0;
    double memoryBandwidth = 0;
    double nvlinkBandwidth = 0;   ///< the bus bandwidth of a large all-reduce within a machine
    double machineBandwidth = 0;  ///< of all NICs of a machine together
    std::int64_t perMachine = 8;
    GpuEfficiency efficiency;
    bool fitted = true;       ///< false if it borrows the constants of another GPU
    bool hasNvlink = true;    ///< otherwise `nvlinkBandwidth` is that of PCIe
    bool hasBfloat16 = true;  ///< false before Ampere, where FlashAttention-2 does not run either
    bool operator==(const Gpu&) const = default;
};

/// What transfers reach over PCIe, in bytes per second: between GPUs without NVLink, and to the host.
inline constexpr double kPcieBandwidth = 12e9;

/// The published figures of `spec.kind`, replaced by those that are given.
Gpu gpuOf(const GpuSpec& spec, std::optional<double> memoryGb = {});
inline Gpu gpuOf(const ClusterSpec& cluster) {
    return gpuOf(cluster.gpu, cluster.memoryGb);
}

}  // namespace rondo
