#include "engine/model/worker_threads.h"

#include <algorithm>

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

}  // namespace

std::vector<std::int32_t> assignThreads(const RunSpec& spec, const ModelPlan& model,
                                        std::span<const WorkerCores> workers) {
    std::vector<std::int32_t> threads(workers.size(), 1);
    if (!assignsThreads(spec) || workers.empty()) return threads;
    const int useful = usefulThreads(spec, model);
    for (std::size_t i = 0; i < workers.size(); ++i) {
        const int automatic = std::clamp(workers[i].cores / std::max(1, workers[i].workers), 1, useful);
        if (workers[i].usesThreads)
            threads[i] = static_cast<std::int32_t>(spec.workerThreads.value_or(automatic));
    }
    // Tensor ranks each compute the gradients of their common weights, and so must round alike.
    if (meshOf(spec).tensor > 1) std::ranges::fill(threads, std::ranges::min(threads));
    return threads;
}

std::string threadsText(std::span<const std::int32_t> threads) {
    const auto [low, high] = std::ranges::minmax(threads);
    return (low == high ? "" : std::to_string(low) + " to ") + counted(high, "thread") +
           (threads.size() > 1 ? " each" : "");
}

}  // namespace rondo
