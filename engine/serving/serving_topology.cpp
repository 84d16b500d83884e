#include "engine/serving/serving_topology.h"

#include "engine/base/text.h"

namespace rondo {

std::vector<DirectedLink> servingLinks(const RunSpec& spec) {
    std::vector<DirectedLink> links;
    const int workers = static_cast<int>(spec.workers);
    const Rank dispatcher{workers};
    const bool pipeline = std::holds_alternative<PipelineServing>(spec.serving);
    const bool tensor = std::holds_alternative<TensorServing>(spec.serving);
    for (int worker = 0; worker < workers; ++worker) {
        const Rank rank{worker}, next{(worker + 1) % workers};
        if (!pipeline || worker == 0) links.emplace_back(dispatcher, rank);
        if (pipeline ? worker + 1 == workers : !tensor || worker == 0) links.emplace_back(rank, dispatcher);
        if (next != rank && (tensor || (pipeline && next.value > worker))) links.emplace_back(rank, next);
    }
    return links;
}

std::string servingDescription(const RunSpec& spec) {
    if (const auto* replicas = std::get_if<ReplicaServing>(&spec.serving))
        return "Serving, " + counted(spec.workers, "replica") +
               (spec.workers == 1                    ? ""
                : replicas->queues == Queues::Shared ? " with a shared queue"
                                                     : " with one queue each");
    return std::holds_alternative<PipelineServing>(spec.serving)
               ? "Pipeline-parallel serving, " + counted(spec.workers, "stage")
               : "Tensor-parallel serving, " + counted(spec.workers, "rank");
}

}  // namespace rondo
