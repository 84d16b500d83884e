#include "engine/model/worker_threads.h"

#include <algorithm>
#include <map>

#include "engine/base/phrases.h"
#include "engine/base/text.h"

namespace rondo {

namespace {

/// More threads than these would spend longer on waking each other than they save.
int usefulThreads(const RunSpec& spec, const ModelPlan& model) {
    constexpr double kMinForwardFlopsPerThread = 12e6, kMaxThreads = 64;
    const MeshShape mesh = meshOf(spec);
    const std::int64_t microBatches = stagesOf(spec) ? stagesOf(spec)->microBatches : spec.accumulation;
    const double flops = model.forwardFlops() * static_cast<double>(spec.batch) /
                         static_cast<double>(microBatches * mesh.pipeline * mesh.tensor);
    return static_cast<int>(std::clamp(flops / kMinForwardFlopsPerThread, 1.0, kMaxThreads));
}

/// Who else uses the cores of one machine.
struct MachineUse {
    int workers = 0;
    bool hasUnknownCores = false;
    std::map<std::int32_t, int> workersByCore, workersByQuota;
};

/// Each physical core is divided among the workers that may use it, so pinned workers keep theirs. Workers
/// with equal quotas are taken to be in one container.
int coreShareOf(const WorkerCores& worker, const MachineUse& machine) {
    const platform::Processor& processor = worker.processor;
    const int spare = worker.leavesACore ? 1 : 0;
    const int cores = processor.cores.empty() ? worker.logicalCpus : static_cast<int>(processor.cores.size());
    int share = (cores - spare) / machine.workers;
    if (!machine.hasUnknownCores) {
        constexpr double kRounding = 1e-9;
        double sum = 0;
        for (const std::int32_t core : processor.cores) sum += 1.0 / machine.workersByCore.at(core);
        share = static_cast<int>(sum * (cores - spare) / cores + kRounding);
    }
    if (processor.quota == 0) return share;
    return std::min(share, (processor.quota - spare) / machine.workersByQuota.at(processor.quota));
}

/// The threads of each worker if OpenMP had no limits.
std::vector<std::int32_t> wantedThreads(const RunSpec& spec, const ModelPlan& model,
                                        std::span<const WorkerCores> workers) {
    std::vector<std::int32_t> threads(workers.size(), 1);
    if (!assignsThreads(spec)) return threads;
    std::map<int, MachineUse> machines;
    for (const WorkerCores& worker : workers) {
        MachineUse& machine = machines[worker.machine];
        ++machine.workers;
        machine.hasUnknownCores = machine.hasUnknownCores || worker.processor.cores.empty();
        for (const std::int32_t core : worker.processor.cores) ++machine.workersByCore[core];
        ++machine.workersByQuota[worker.processor.quota];
    }
    const int useful = usefulThreads(spec, model);
    for (std::size_t i = 0; i < workers.size(); ++i) {
        const int automatic = std::clamp(coreShareOf(workers[i], machines.at(workers[i].machine)), 1, useful);
        threads[i] = static_cast<std::int32_t>(spec.workerThreads.value_or(automatic));
    }
    return threads;
}

/// Tensor ranks each compute the gradients of their common weights, and so must round alike.
std::vector<std::int32_t> equalForTensorRanks(const RunSpec& spec, std::vector<std::int32_t> threads) {
    if (meshOf(spec).tensor > 1 && !threads.empty()) std::ranges::fill(threads, std::ranges::min(threads));
    return threads;
}

}  // namespace

std::vector<std::int32_t> assignThreads(const RunSpec& spec, const ModelPlan& model,
                                        std::span<const WorkerCores> workers) {
    std::vector<std::int32_t> threads = wantedThreads(spec, model, workers);
    for (std::size_t i = 0; i < workers.size(); ++i)
        if (const std::int32_t limit = workers[i].processor.threadLimit; limit > 0)
            threads[i] = std::min(threads[i], limit);
    return equalForTensorRanks(spec, std::move(threads));
}

std::vector<std::string> threadWarnings(const RunSpec& spec, const ModelPlan& model,
                                        std::span<const WorkerCores> workers,
                                        FunctionRef<std::string(std::size_t)> nameOf) {
    const std::vector<std::int32_t> wanted = equalForTensorRanks(spec, wantedThreads(spec, model, workers));
    const std::vector<std::int32_t> threads = assignThreads(spec, model, workers);
    std::map<std::pair<std::int32_t, std::int32_t>, std::vector<std::size_t>> limited;  // by limit and wish
    std::vector<std::size_t> dynamic;
    for (std::size_t i = 0; i < workers.size(); ++i) {
        const platform::Processor& processor = workers[i].processor;
        if (processor.threadLimit > 0 && processor.threadLimit < wanted[i])
            limited[{processor.threadLimit, wanted[i]}].push_back(i);
        if (processor.dynamicTeams && threads[i] > 1) dynamic.push_back(i);
    }
    const auto namesOf = [&](const std::vector<std::size_t>& some) -> std::string {
        if (some.size() > 1 && some.size() == workers.size()) return "every worker";
        std::vector<std::string> names(some.size());
        std::ranges::transform(some, names.begin(), nameOf);
        return joinedWithAnd(names);
    };
    std::vector<std::string> warnings;
    for (const auto& [counts, some] : limited) {
        const auto [limit, wish] = counts;
        const bool affectsOthers = meshOf(spec).tensor > 1 && some.size() < workers.size();
        warnings.push_back("OpenMP limits " + namesOf(some) + " to " + counted(limit, "thread") +
                           " instead of " + std::to_string(wish) + "." +
                           (affectsOthers ? " Tensor ranks need equal counts, so all use the lowest." : "") +
                           " To use more, unset OMP_THREAD_LIMIT" +
                           (limit == 1 ? " and OMP_MAX_ACTIVE_LEVELS" : "") + " before you start Rondo.");
    }
    if (!dynamic.empty())
        warnings.push_back("Rondo ignores OMP_DYNAMIC for " + namesOf(dynamic) +
                           ", because LibTorch can hang if it gets fewer threads than it asks for.");
    return warnings;
}

std::string threadsText(std::span<const std::int32_t> threads) {
    const auto [low, high] = std::ranges::minmax(threads);
    return (low == high ? "" : std::to_string(low) + " to ") + counted(high, "thread") +
           (threads.size() > 1 ? " each" : "");
}

}  // namespace rondo
