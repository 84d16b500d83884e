#include "engine/estimate/scale/gpu.h"

#include <cmath>

namespace rondo {

namespace {

constexpr GpuEfficiency kA100Efficiency{
    .matmul = 0.790, .memoryTraffic = 2.98, .network = 0.824, .attention = 0.586};
/// The H100's measurements say little about the other two constants, so it takes them from the A100.
constexpr GpuEfficiency kH100Efficiency{.matmul = 0.627,
                                        .memoryTraffic = kA100Efficiency.memoryTraffic,
                                        .network = kA100Efficiency.network,
                                        .attention = 0.339};

constexpr double kGbitInBytes = 1e9 / 8;

Gpu publishedGpu(GpuKind kind) {
    // "80 GB" on a data sheet is 80 GiB, of which the driver and the framework take about the difference.
    switch (kind) {
        case GpuKind::A100With40Gb:
            return {"A100 40 GB",           312e12, 40'000'000'000, 1555e9, 229e9,
                    8 * 200 * kGbitInBytes, 8,      kA100Efficiency};
        case GpuKind::H100With80Gb:
            return {"H100 80 GB",           989e12, 80'000'000'000, 3350e9, 367e9,
                    8 * 400 * kGbitInBytes, 8,      kH100Efficiency};
        case GpuKind::A100With80Gb:
            break;
    }
    return {"A100 80 GB", 312e12, 80'000'000'000, 2039e9, 229e9, 8 * 200 * kGbitInBytes, 8, kA100Efficiency};
}

}  // namespace

Gpu gpuOf(const GpuSpec& spec, std::optional<double> memoryGb) {
    Gpu gpu = publishedGpu(spec.kind);
    const Gpu published = gpu;
    if (spec.tflops) gpu.peakFlops = *spec.tflops * 1e12;
    if (spec.memoryGbPerS) gpu.memoryBandwidth = *spec.memoryGbPerS * 1e9;
    if (memoryGb) gpu.memoryBytes = std::llround(*memoryGb * 1e9);
    if (gpu != published) gpu.title = "Custom GPU";
    if (spec.nvlinkGbPerS) gpu.nvlinkBandwidth = *spec.nvlinkGbPerS * 1e9;
    // By default each GPU has one NIC.
    gpu.machineBandwidth = spec.machineGbitPerS
                               ? *spec.machineGbitPerS * kGbitInBytes
                               : published.machineBandwidth / static_cast<double>(published.perMachine) *
                                     static_cast<double>(spec.perMachine);
    gpu.perMachine = spec.perMachine;
    return gpu;
}

}  // namespace rondo
