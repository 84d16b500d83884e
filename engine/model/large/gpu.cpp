#include "engine/model/large/gpu.h"

#include <cmath>

namespace rondo {

namespace {

/// Fitted to runs on H100s.
constexpr double kRoutingSeconds = 0.000916;
/// On the A100, one pair of fractions fits both frameworks.
constexpr GpuEfficiency kA100Efficiency{.matmul = 0.790,
                                        .memoryTraffic = 2.98,
                                        .network = 0.824,
                                        .attention = 0.586,
                                        .tunedMatmul = 0.790,
                                        .tunedAttention = 0.586,
                                        .routingSeconds = kRoutingSeconds};
/// The H100's measurements say little about memory traffic and the network, so it takes them from the A100.
constexpr GpuEfficiency kH100Efficiency{.matmul = 0.627,
                                        .memoryTraffic = kA100Efficiency.memoryTraffic,
                                        .network = kA100Efficiency.network,
                                        .attention = 0.339,
                                        .tunedMatmul = 0.809,
                                        .tunedAttention = 0.664,
                                        .routingSeconds = kRoutingSeconds};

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
        case GpuKind::H200With141Gb:
            return {"H200",          989e12, 141'000'000'000, 4800e9, 367e9, 8 * 400 * kGbitInBytes, 8,
                    kH100Efficiency, false};
        case GpuKind::B200With180Gb:  // Its NVLink has twice the bandwidth of the H100's.
            return {"B200",          2250e12, 180'000'000'000, 7700e9, 2 * 367e9, 8 * 400 * kGbitInBytes, 8,
                    kH100Efficiency, false};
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
