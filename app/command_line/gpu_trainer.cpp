#include "app/command_line/gpu_trainer.h"

#include <cerrno>
#include <cstdio>
#include <mutex>
#include <ranges>
#include <string_view>
#include <system_error>

#include "app/command_line/other_program.h"
#include "engine/base/platform/subprocess.h"

namespace rondo::cli {

namespace {

constexpr std::string_view kGpuLinePrefix = "gpu: ";
constexpr const char* kNoGpuFound = "PyTorch finds no GPU on this computer; check the driver with nvidia-smi";

std::vector<std::string> (*ownGpuNames)() = nullptr;

GpuOffer askGpuTrainer(const std::string& program) {
    platform::Subprocess trainer({program, kListGpusArgument});
    const std::string output = trainer.readAll({});
    GpuOffer offer;
    std::string_view lastLine;
    for (const auto part : std::views::split(output, '\n')) {
        const std::string_view line(part);
        if (line.starts_with(kGpuLinePrefix)) offer.gpus.emplace_back(line.substr(kGpuLinePrefix.size()));
        if (!line.empty()) lastLine = line;
    }
    if (trainer.succeeded()) return offer.gpus.empty() ? GpuOffer{{}, kNoGpuFound} : offer;
    const std::string why = lastLine.empty() ? "it has crashed" : std::string(lastLine);
    return {{}, "the GPU trainer does not start (" + why + "); build it again with app/run --gpu"};
}

}  // namespace

std::string gpuListLine(const std::string& name) {
    return std::string(kGpuLinePrefix) + name + '\n';
}

void becomeGpuTrainer(std::vector<std::string> (*gpuNames)()) {
    ownGpuNames = gpuNames;
}

bool isGpuTrainer() {
    return ownGpuNames != nullptr;
}

GpuOffer gpuOffer() {
    if (isGpuTrainer()) {
        const std::vector<std::string> gpus = ownGpuNames();
        return {gpus, gpus.empty() ? kNoGpuFound : ""};
    }
    const std::string program = gpuTrainerPath();
    if (program.empty())
        return {{}, "Rondo has no GPU trainer here; build it with app/run --gpu in Rondo's sources"};
    static std::mutex mutex;
    static GpuOffer known;
    const std::lock_guard lock(mutex);
    try {
        if (known.gpus.empty()) known = askGpuTrainer(program);
    } catch (const std::system_error& error) {
        return {{}, error.what()};
    }
    return known;
}

void handOverToGpuTrainer(std::vector<std::string> commandLine) {
    const std::string program = gpuTrainerPath();
    std::fflush(nullptr);
    execute(program, std::move(commandLine));
    throw std::system_error(errno, std::generic_category(), program);
}

}  // namespace rondo::cli
