#include "app/trainer/device_choice.h"

#include <algorithm>
#include <atomic>
#include <boost/json/serialize.hpp>
#include <cerrno>
#include <cstdio>
#include <cstdlib>
#include <filesystem>
#include <system_error>

#include "app/command_line/gpu_trainer.h"
#include "app/command_line/program.h"
#include "engine/base/platform/process.h"
#include "engine/data/sources/data_files.h"
#include "engine/model/gpu_use.h"
#include "engine/studies/runs_at_once.h"

namespace rondo::cli {

namespace {

std::atomic<bool> keepsRecordedDevices = false;

bool hasGpuTrainer() {
    return isGpuTrainer() || !gpuTrainerPath().empty();
}

bool autoWantsGpu(const RunSpec& spec) {
    // tests/gpu/run has yet to pass on a real GPU. Until then, only `cuda` may take one.
    if (!std::getenv("RONDO_GPU_SUBSTITUTE")) return false;
    if (spec.device != ComputeDevice::Auto || keepsRecordedDevices || !whyNoGpu(spec).empty()) return false;
    try {
        return gainsFromGpu(spec, resolveRun(spec).model());
    } catch (const BadInput&) {
        return false;  // the run will refuse its data
    }
}

[[noreturn]] void refuseCuda(const std::string& problem) {
    throw BadInput(
        Problem{"device", "cuda is not possible, because " + problem + ". To train without a GPU, use cpu"});
}

/// For `cuda` without a GPU.
DeviceChoice resumedOnCpu(RunSpec spec, const Checkpoint* resumed, const std::string& problem) {
    if (!resumed || !usesGpu(resumed->spec)) refuseCuda(problem);
    spec.device = ComputeDevice::Cpu;
    return {std::move(spec),
            "The checkpoint comes from a GPU, but the run continues on the CPU, because " + problem + "."};
}

/// A pipe can be read only once, so the next program gets its content from a file without a name.
std::string copyOfPipe(const std::string& pipe) {
    const std::string text = boost::json::serialize(loadUnchecked({.file = pipe, .assignments = {}}));
    std::FILE* const copy = std::tmpfile();
    if (!copy || std::fputs(text.c_str(), copy) < 0 || std::fflush(copy) != 0)
        throw std::system_error(errno, std::generic_category(),
                                "the settings cannot be passed to the GPU trainer");
    return "/dev/fd/" + std::to_string(::fileno(copy));
}

}  // namespace

DeviceChoice chooseDevice(RunSpec spec, const Checkpoint* resumed) {
    if (spec.runOn == RunOn::Lab) return {std::move(spec)};
    if (!usesGpu(spec) && (!hasGpuTrainer() || !autoWantsGpu(spec))) return {std::move(spec)};
    const GpuOffer offer = gpuOffer();
    if (!offer.gpus.empty()) {
        spec.device = ComputeDevice::Cuda;
        return {std::move(spec)};
    }
    if (usesGpu(spec)) return resumedOnCpu(std::move(spec), resumed, offer.problem);
    return {std::move(spec), "This run trains on the CPU, because " + offer.problem + "."};
}

DeviceChoice chooseDeviceOfClass(RunSpec spec, std::span<const std::string> gpus, const Checkpoint* resumed) {
    if (gpus.empty() && usesGpu(spec))
        return resumedOnCpu(std::move(spec), resumed,
                            "no machine of the class has joined with rondo-cli worker --gpu");
    if (gpus.empty() || serves(spec)) return {std::move(spec)};
    if (autoWantsGpu(spec)) spec.device = ComputeDevice::Cuda;
    if (usesGpu(spec)) return {std::move(spec)};
    return {std::move(spec),
            "This run uses no GPU, although machines offer one; set device to cuda to use it. Those machines "
            "compute with the LibTorch of their own PyTorch, so the last digits may differ from those of "
            "other runs."};
}

void requireGpuFor(const RunSpec& spec) {
    if (!usesGpu(spec)) return;
    if (const GpuOffer offer = gpuOffer(); offer.gpus.empty()) refuseCuda(offer.problem);
}

void requireGpuForBranch(const RunSpec& spec) {
    if (!usesGpu(spec)) return;
    if (const GpuOffer offer = gpuOffer(); offer.gpus.empty())
        throw BadInput(Problem{
            "device",
            "the run was trained on a GPU, and its steps cannot be repeated here, because " + offer.problem});
}

void keepRecordedDevices() {
    keepsRecordedDevices = true;
}

bool mayShareGpu(std::span<const RunOrder> orders) {
    const auto allowsIt = [](const RunOrder& order) {
        return !takesTurns(order.spec) || order.spec.device != ComputeDevice::Auto ||
               autoWantsGpu(order.spec);
    };
    return hasGpuTrainer() && std::ranges::all_of(orders, allowsIt);
}

bool needsGpuTrainer(const RunSpec& spec) {
    return usesGpu(spec) && spec.runOn != RunOn::Lab && !isGpuTrainer();
}

void handOverIfNeeded(const RunSpec& spec, const SettingsOptions& settings) {
    if (!needsGpuTrainer(spec)) return;
    std::vector<std::string> commandLine = platform::commandLine();
    if (std::error_code unknown; std::filesystem::is_other(settings.file, unknown))
        std::ranges::replace(commandLine, settings.file, copyOfPipe(settings.file));
    handOverToGpuTrainer(std::move(commandLine));
}

}  // namespace rondo::cli
