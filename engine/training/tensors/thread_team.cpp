#include "engine/training/tensors/thread_team.h"

#include <ATen/Parallel.h>
#include <ATen/TensorIterator.h>
#include <dlfcn.h>

#include <algorithm>
#include <utility>

#include "engine/training/tensors/machine.h"
#include "engine/training/tensors/torch.h"

namespace rondo {

namespace {

thread_local int teamSize = 1, activeThreads = 1;

/// A function of the OpenMP runtime that LibTorch has loaded; null if there is none.
template <class Function>
Function* openMp(const char* name) {
    return reinterpret_cast<Function*>(dlsym(RTLD_DEFAULT, name));
}

int openMpValue(const char* getter, int fallback) {
    auto* const get = openMp<int()>(getter);
    return get ? get() : fallback;
}

/// The largest team that OpenMP grants; 0 without a limit.
int threadLimit() {
    constexpr int kUnlimited = 65536;
    if (openMpValue("omp_get_max_active_levels", 1) == 0) return 1;
    const int limit = openMpValue("omp_get_thread_limit", kUnlimited);
    return limit > 0 && limit < kUnlimited ? limit : 0;
}

/// Returns the earlier number. at::set_num_threads() would affect other threads too, and clear oneDNN's
/// caches.
int activateThreads(int threads) {
    static auto* const set = openMp<void(int)>("omp_set_num_threads");
    if (set && threads != activeThreads) set(threads);
    return std::exchange(activeThreads, threads);
}

}  // namespace

platform::Processor ownProcessor() {
    return {.cores = platform::physicalCoresOf(platform::allowedCpus()),
            .quota = platform::cpuQuota(),
            .threadLimit = threadLimit(),
            .dynamicTeams = openMpValue("omp_get_dynamic", 0) != 0};
}

ThreadTeam::ThreadTeam(int threads) {
    useOneTorchThread();
    at::get_num_threads();  // its first call on a thread resets OpenMP's count
    // oneDNN's barriers wait for as many threads as it has asked for, so a smaller team would never pass
    // them.
    if (auto* const setDynamic = openMp<void(int)>("omp_set_dynamic")) setDynamic(0);
    const int limit = threadLimit();
    teamSize = limit > 0 ? std::min(threads, limit) : threads;
}

ThreadTeam::~ThreadTeam() {
    teamSize = 1;
}

int ThreadTeam::size() {
    return teamSize;
}

ParallelPass::ParallelPass() : before_(activateThreads(teamSize)) {}

ParallelPass::~ParallelPass() {
    activateThreads(before_);
}

void splitAmongTeam(std::int64_t count, std::int64_t minLength,
                    FunctionRef<void(std::int64_t, std::int64_t)> work) {
    const std::int64_t parts =
        std::clamp<std::int64_t>(count / std::max<std::int64_t>(1, minLength), 1, teamSize);
    const auto workOn = [&](std::int64_t part) {
        const torch::NoGradGuard noGrad;
        const std::int64_t begin = count * part / parts;
        work(begin, count * (part + 1) / parts - begin);
    };
    if (parts == 1) return workOn(0);
    // at::parallel_for() is inline, and would need the compiler's OpenMP. An iterator calls it inside
    // LibTorch.
    const torch::Tensor numbers = torch::arange(parts, torch::kLong);
    const auto loop = [&](char** data, const std::int64_t* /*strides*/, std::int64_t length) {
        const std::int64_t first = *reinterpret_cast<const std::int64_t*>(data[0]);
        for (std::int64_t part = first; part < first + length; ++part) workOn(part);
    };
    const ParallelPass parallel;
    at::TensorIteratorConfig().add_input(numbers).build().for_each(loop, 1);
}

}  // namespace rondo
