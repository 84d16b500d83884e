#include "engine/model/large/gpu.h"

#include <array>
#include <cmath>

namespace rondo {

namespace {

/// Fitted to runs on H100s.
constexpr double kExpertLaunchSeconds = 0.000110;
/// On the A100, one fraction of the peak fits both frameworks.
constexpr GpuEfficiency kA100Efficiency{.matmul = 0.763,
                                        .memoryTraffic = 2.70,
                                        .network = 0.791,
                                        .attention = 1.015,
                                        .tunedMatmul = 0.763,
                                        .launchSeconds = 0.00166,
                                        .expertLaunchSeconds = kExpertLaunchSeconds};
/// The H100's measurements say little about memory traffic, the network and the host, so it takes them from
/// the A100.
constexpr GpuEfficiency kH100Efficiency{.matmul = 0.562,
                                        .memoryTraffic = kA100Efficiency.memoryTraffic,
                                        .network = kA100Efficiency.network,
                                        .attention = 0.596,
                                        .tunedMatmul = 0.751,
                                        .launchSeconds = kA100Efficiency.launchSeconds,
                                        .expertLaunchSeconds = kExpertLaunchSeconds};

constexpr double kGbitInBytes = 1e9 / 8;

/// The figures of a data sheet. The peak is dense, with 32-bit accumulation. "80 GB" on a data sheet is 80
/// GiB, of which the driver and the framework take about the difference.
struct DataSheet {
    const char* title;
    double tflops, memoryGb, memoryGbPerS;
    double nvlinkGbPerS;  ///< 0 for PCIe
    double networkGbitPerS;
    const GpuEfficiency* efficiency;
    bool fitted = false, hasBfloat16 = true;
};

/// In the order of GpuKind. The B200's NVLink is twice as fast as the H100's, and the V100's half as fast as
/// the A100's. A machine with PCIe cards is assumed to have 100 Gbit/s for eight of them. The L40S,
/// L4 and T4 give PyTorch less than their nominal memory.
constexpr auto kDataSheets = std::to_array<DataSheet>({
    {"A100 80 GB", 312, 80, 2039, 229, 200, &kA100Efficiency, true},
    {"A100 40 GB", 312, 40, 1555, 229, 200, &kA100Efficiency, true},
    {"H100 80 GB", 989, 80, 3350, 367, 400, &kH100Efficiency, true},
    {"H200", 989, 141, 4800, 367, 400, &kH100Efficiency},
    {"B200", 2250, 180, 7700, 734, 400, &kH100Efficiency},
    {"L40S", 362, 47.7, 864, 0, 12.5, &kH100Efficiency},
    {"A40", 149.7, 48, 696, 0, 12.5, &kA100Efficiency},
    {"RTX A6000", 154.8, 48, 768, 0, 12.5, &kA100Efficiency},
    {"A10G", 70, 24, 600, 0, 12.5, &kA100Efficiency},
    {"L4", 121, 23.8, 300, 0, 12.5, &kH100Efficiency},
    {"T4", 65, 15.8, 320, 0, 12.5, &kH100Efficiency, false, false},
    {"V100 32 GB", 125, 32, 900, 114.5, 50, &kA100Efficiency, false, false},
    {"V100 16 GB", 125, 16, 900, 114.5, 50, &kA100Efficiency, false, false},
    {"RTX 5090", 209.5, 32, 1792, 0, 12.5, &kA100Efficiency},
    {"RTX 4090", 165.2, 24, 1008, 0, 12.5, &kA100Efficiency},
    {"RTX 3090", 71, 24, 936, 0, 12.5, &kA100Efficiency},
});
static_assert(kDataSheets.size() == namesOf(GpuKind{}).size());

Gpu publishedGpu(GpuKind kind) {
    const DataSheet& sheet = kDataSheets.at(static_cast<std::size_t>(kind));
    return {.title = sheet.title,
            .peakFlops = sheet.tflops * 1e12,
            .memoryBytes = std::llround(sheet.memoryGb * 1e9),
            .memoryBandwidth = sheet.memoryGbPerS * 1e9,
            .nvlinkBandwidth = sheet.nvlinkGbPerS > 0 ? sheet.nvlinkGbPerS * 1e9 : kPcieBandwidth,
            .machineBandwidth = 8 * sheet.networkGbitPerS * kGbitInBytes,
            .efficiency = *sheet.efficiency,
            .fitted = sheet.fitted,
            .hasNvlink = sheet.nvlinkGbPerS > 0,
            .hasBfloat16 = sheet.hasBfloat16};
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
