#include "engine/training/tensors/machine.h"

#include <dlfcn.h>
#include <time.h>

#include <algorithm>
#include <utility>

#include "engine/training/tensors/torch.h"

namespace rondo {

BlasInfo blasInfo() {
    if (at::hasMKL()) return {.optimised = true, .description = "MKL"};
    using GetConfig = char* (*)();
    if (auto config = reinterpret_cast<GetConfig>(dlsym(RTLD_DEFAULT, "openblas_get_config")))
        return {.optimised = true, .openblas = true, .description = config()};
    // Other libraries that a system may provide as libblas.so.3, each with a symbol that only it exports.
    for (const auto& [symbol, name] : {std::pair{"mkl_get_version", "MKL"},
                                       {"bli_info_get_version_str", "BLIS"},
                                       {"flexiblas_get_version", "FlexiBLAS"},
                                       {"ATL_buildinfo", "ATLAS"}})
        if (dlsym(RTLD_DEFAULT, symbol)) return {.optimised = true, .description = name};
    return {.description = "reference BLAS (install libopenblas0-pthread for a speed-up of about 20×)"};
}

void useOneTorchThread() {
    thread_local bool done = false;
    if (std::exchange(done, true)) return;
    at::set_num_threads(1);
    using SetThreads = void (*)(int);
    // OpenBLAS is loaded by LibTorch. Linking it directly would override the choice of BLAS that Debian's
    // alternatives leave to the machine.
    static const auto setBlasThreads =
        reinterpret_cast<SetThreads>(dlsym(RTLD_DEFAULT, "openblas_set_num_threads"));
    if (setBlasThreads) setBlasThreads(1);
}

namespace {

double processorSeconds() {
    timespec now{};
    ::clock_gettime(CLOCK_THREAD_CPUTIME_ID, &now);
    return static_cast<double>(now.tv_sec) + static_cast<double>(now.tv_nsec) * 1e-9;
}

}  // namespace

double coreGflops(std::chrono::milliseconds budget) {
    constexpr std::int64_t kSize = 256;
    constexpr double kOperations = 2.0 * kSize * kSize * kSize;
    using Clock = std::chrono::steady_clock;
    useOneTorchThread();
    const torch::NoGradGuard noGradients;
    const auto begin = Clock::now();
    const torch::Tensor a = torch::full({kSize, kSize}, 0.5f), b = torch::full({kSize, kSize}, 0.25f);
    torch::Tensor c = torch::empty({kSize, kSize});
    torch::mm_out(c, a, b);  // warms up
    // Takes the fastest round, since other programs can only slow one down.
    double best = 0;
    do {
        const double before = processorSeconds();
        torch::mm_out(c, a, b);
        const double seconds = processorSeconds() - before;
        if (seconds > 0) best = std::max(best, kOperations / seconds / 1e9);
    } while (Clock::now() - begin < budget);
    return best;
}

}  // namespace rondo
