#include "engine/training/gpu/gpus.h"

#include <ATen/Context.h>
#include <dlfcn.h>
#include <torch/cuda.h>
#include <torch/version.h>

#include <array>
#include <format>
#include <optional>
#include <vector>

namespace rondo {

namespace {

std::optional<TrainingGpu> substitutedGpu;

/// LibTorch tells it only through CUDA's headers, which PyTorch may lack. The driver's C interface needs
/// none.
std::string productName(int index) {
    void* const driver = ::dlopen("libcuda.so.1", RTLD_NOW | RTLD_NOLOAD);
    if (!driver) return std::format("GPU {}", index);
    const auto getDevice = reinterpret_cast<int (*)(int*, int)>(::dlsym(driver, "cuDeviceGet"));
    const auto getName = reinterpret_cast<int (*)(char*, int, int)>(::dlsym(driver, "cuDeviceGetName"));
    int device = 0;
    std::array<char, 256> name{};
    const bool isNamed = getDevice && getName && getDevice(&device, index) == 0 &&
                         getName(name.data(), name.size() - 1, device) == 0;
    return isNamed ? std::string(name.data()) : std::format("GPU {}", index);
}

std::vector<TrainingGpu> findGpus() {
    if (substitutedGpu) return {*substitutedGpu};
    std::vector<TrainingGpu> gpus;
    for (int index = 0; index < static_cast<int>(torch::cuda::device_count()); ++index)
        gpus.emplace_back(c10::Device(c10::kCUDA, static_cast<c10::DeviceIndex>(index)), productName(index));
    if (gpus.empty()) return gpus;
    // TF32 keeps only 10 bits of the mantissa, and cuDNN's fastest algorithms add in any order.
    at::globalContext().setAllowTF32CuDNN(false);
    at::globalContext().setAllowTF32CuBLAS(false);
    at::globalContext().setDeterministicCuDNN(true);
    at::globalContext().setBenchmarkCuDNN(false);
    return gpus;
}

}  // namespace

std::span<const TrainingGpu> availableGpus() {
    static const std::vector<TrainingGpu> gpus = findGpus();
    return gpus;
}

void substituteGpu(const std::string& device) {
    substitutedGpu = TrainingGpu{c10::Device(device), device + " in place of a GPU"};
}

const TrainingGpu* trainingGpuOf(const RunSpec& spec, Rank rank) {
    if (!usesGpu(spec) || availableGpus().empty()) return nullptr;
    return &availableGpus()[rank.index() % availableGpus().size()];
}

std::string libTorchVersion() {
    return std::format("{}.{}.{}", TORCH_VERSION_MAJOR, TORCH_VERSION_MINOR, TORCH_VERSION_PATCH);
}

std::string failureText(const c10::Error& error) {
    const std::string_view text = error.what_without_backtrace();
    // LibTorch's allocator, CUDA itself and its libraries each have their own way to say it.
    if (!text.contains("out of memory") && !text.contains("_STATUS_ALLOC_FAILED")) return std::string(text);
    return "the GPU has run out of memory. Lower batch or workers, raise accumulation, or set device to cpu. "
           "A checkpoint that the run has written is kept";
}

}  // namespace rondo
