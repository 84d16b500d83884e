#include "engine/training/gpu/gpus.h"

#include <ATen/Context.h>
#include <torch/version.h>

#include <format>
#include <optional>
#include <vector>

#include "engine/training/gpu/cuda_calls.h"

namespace rondo {

namespace {

std::optional<TrainingGpu> substitutedGpu;

std::vector<TrainingGpu> findGpus() {
    if (substitutedGpu) return {*substitutedGpu};
    std::vector<TrainingGpu> gpus;
    for (std::string& name : cuda::deviceNames())
        gpus.emplace_back(c10::Device(c10::kCUDA, static_cast<c10::DeviceIndex>(gpus.size())),
                          std::move(name));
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
