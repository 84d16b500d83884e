// The entry point of the GPU trainer, which runs the same commands as rondo-trainer.
#include <cstdio>
#include <cstdlib>
#include <ranges>
#include <string_view>

#include "app/command_line/gpu_trainer.h"
#include "app/command_line/program.h"
#include "engine/training/gpu/gpus.h"

namespace {

std::vector<std::string> gpuNames() {
    return rondo::availableGpus() | std::views::transform(&rondo::TrainingGpu::name) |
           std::ranges::to<std::vector>();
}

}  // namespace

int main(int argc, char** argv) {
    if (const char* device = std::getenv("RONDO_GPU_SUBSTITUTE")) rondo::substituteGpu(device);
    rondo::cli::becomeGpuTrainer(gpuNames);
    if (argc != 2 || argv[1] != std::string_view(rondo::cli::kListGpusArgument))
        return rondo::cli::runProgram(argc, argv);
    for (const std::string& name : gpuNames()) std::fputs(rondo::cli::gpuListLine(name).c_str(), stdout);
    return 0;
}
