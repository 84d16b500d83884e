#include "engine/algorithms/topology.h"

#include <algorithm>
#include <set>

#include "engine/algorithms/compression/gradient_codec.h"
#include "engine/algorithms/graph.h"
#include "engine/algorithms/pipeline/stage_plan.h"
#include "engine/algorithms/updates/client_choice.h"
#include "engine/base/quantity.h"
#include "engine/base/text.h"
#include "engine/comm/collectives/collective_plan.h"
#include "engine/serving/serving_topology.h"

namespace rondo {

namespace {

/// Visits an AlgorithmSpec. Its links may be unsorted and contain duplicates.
struct TopologyBuilder {
    const RunSpec& spec;
    const std::size_t maxLinks;
    const int n = static_cast<int>(spec.workers);
    const std::string workers = counted(n, "worker");

    /// Links in both directions between each of the ranks [0, count) and each of [begin, end).
    std::vector<DirectedLink> connect(int count, int begin, int end) const {
        std::vector<DirectedLink> links;
        // Stops early in a large run, whose links are dropped anyway.
        for (int a = 0; a < count && links.size() <= 2 * maxLinks; ++a)
            for (int b = begin; b < end; ++b)
                if (a != b) links.insert(links.end(), {{Rank{a}, Rank{b}}, {Rank{b}, Rank{a}}});
        return links;
    }

    RunTopology operator()(const SingleAlgorithm&) const { return {"1 worker, no communication"}; }

    RunTopology operator()(const AllReduceAlgorithm& algorithm) const {
        const CompressedRoute route = methodOf(spec.compression).route;
        if (route == CompressedRoute::Chunks)
            return {"Reduce-scatter and ring all-gather, " + workers, connect(n, 0, n)};
        if (route != CompressedRoute::None)
            return {(route == CompressedRoute::Gather ? "Ring all-gather, "
                                                      : "Ring all-reduce of low-rank factors, ") +
                        workers,
                    linksOf(Collective::Ring, n, 0, maxLinks)};
        const CollectivePlan plan(algorithm.collective, spec.cluster, n);
        const NetworkTerms& network = plan.network();
        RunTopology topology{describe(algorithm.collective, network.groupSize)};
        if (algorithm.collective != Collective::Auto && canRun(algorithm.collective, network))
            topology.links = plan.links(algorithm.collective, maxLinks);
        return topology;
    }
    std::string describe(Collective collective, int groupSize) const {
        switch (collective) {
            case Collective::Ring:
                return "Ring all-reduce, " + workers;
            case Collective::Naive:
                return "Naive all-reduce, " + workers;
            case Collective::Tree:
                return "Tree all-reduce, " + workers;
            case Collective::HalvingDoubling:
                return "Halving-doubling all-reduce, " + workers;
            case Collective::Hierarchical:
                return "Hierarchical all-reduce, " + workers +
                       (spec.cluster.sites.empty() ? " in racks of " : " in sites of ") +
                       std::to_string(groupSize);
            case Collective::SendFirst:
                return "Ring all-reduce that sends before it receives, " + workers;
            case Collective::Auto:
                return "All-reduce with the fastest collective, " + workers;
        }
        return workers;
    }

    RunTopology operator()(const ParameterServerAlgorithm& algorithm) const {
        const int servers = static_cast<int>(algorithm.servers);
        std::string text = counted(servers, "parameter server") + ", " + workers + ", ";
        text += algorithm.mode == ServerMode::Stale ? "staleness bound " + std::to_string(algorithm.staleness)
                : algorithm.mode == ServerMode::Async ? "asynchronous"
                                                      : "synchronous";
        if (algorithm.backup > 0) text += " with " + counted(algorithm.backup, "backup worker");
        return {text, connect(n, n, n + servers)};
    }

    RunTopology operator()(const GossipAlgorithm& algorithm) const {
        const Graph graph = makeGraph(algorithm, n);
        const std::string shape = algorithm.graph == GraphKind::Full    ? "complete graph"
                                  : algorithm.graph != GraphKind::Edges ? std::string(nameOf(algorithm.graph))
                                  : graph.connected()                   ? "custom graph"
                                                                        : "disconnected graph";
        RunTopology topology{"Gossip on a " + shape + ", " + workers};
        for (int node = 0; node < n && topology.links.size() <= maxLinks; ++node)
            for (const int other : graph.neighbours[static_cast<std::size_t>(node)])
                topology.links.emplace_back(Rank{node}, Rank{other});
        return topology;
    }

    RunTopology operator()(const MapReduceAlgorithm& algorithm) const {
        if (algorithm.reduce == ReduceShape::Star)
            return {"MapReduce on a star, " + workers, connect(n, 0, 1)};
        return {"MapReduce on a tree, " + workers, linksOf(Collective::Tree, n, 0, maxLinks)};
    }

    RunTopology operator()(const ZeroAlgorithm& algorithm) const {
        const auto size = static_cast<int>(algorithm.shardGroup);
        const bool hybrid = algorithm.stage > 0 && size > 0 && size < n && n % size == 0;
        const std::string name = "ZeRO stage " + std::to_string(algorithm.stage) +
                                 (algorithm.stage == 3 && !hybrid ? " (FSDP), " : ", ");
        if (!hybrid) return {name + workers, linksOf(Collective::Ring, n, 0, maxLinks)};
        return {name + counted(n / size, "group") + " of " + counted(size, "worker"),
                linksOf(Collective::Hierarchical, n, size, maxLinks)};
    }

    RunTopology operator()(const LocalSgdAlgorithm& algorithm) const {
        return {std::string(traitsOf(spec).title) + " with " + counted(algorithm.period, "local step") +
                    ", " + workers,
                linksOf(Collective::Ring, n, 0, maxLinks)};
    }

    RunTopology operator()(const LargeModelAlgorithm& algorithm) const {
        const std::int64_t gpus = algorithm.data * algorithm.context * algorithm.tensor * n;
        return {groupedDigits(gpus) + (gpus == 1 ? " GPU, " : " GPUs, ") +
                    counted(algorithm.data, "replica") + " × " + counted(n, "stage") + " × " +
                    counted(algorithm.tensor, "tensor rank") +
                    (algorithm.context > 1 ? " × " + counted(algorithm.context, "context rank") : ""),
                deviceMesh().links};
    }

    RunTopology operator()(const FederatedAlgorithm&) const { return clients("Federated learning, "); }
    RunTopology operator()(const LargeBatchAlgorithm&) const { return clients("FedSGD, "); }
    RunTopology clients(const std::string& method) const {
        const ClientsSpec& all = *clientsOf(spec);
        const auto ranks = static_cast<int>(watchedRanks(spec));
        return {method + std::to_string(chosenPerRound(all)) + " of " + counted(all.clients, "client") +
                    " per round, trained on " + counted(n, "core"),
                connect(ranks, ranks, ranks + 1)};
    }

    RunTopology operator()(const PipelineAlgorithm&) const { return deviceMesh(); }
    RunTopology operator()(const TensorAlgorithm&) const { return deviceMesh(); }
    RunTopology operator()(const HybridAlgorithm&) const { return deviceMesh(); }
    RunTopology deviceMesh() const {
        const MeshShape mesh = meshOf(spec);
        const std::string stages = counted(mesh.pipeline, "stage");
        RunTopology topology{mesh.data * mesh.tensor == 1 ? "Pipeline parallelism, " + stages
                             : mesh.data * mesh.pipeline == 1
                                 ? "Tensor parallelism, " + counted(n, "rank")
                                 : "Hybrid parallelism, " + counted(mesh.data, "replica") + " × " + stages +
                                       " × " + counted(mesh.tensor, "tensor rank")};
        const std::vector<std::set<int>> next = nextStages(mesh.pipeline);
        // Replicas form a ring, unless they send compressed chunks to all others.
        const bool allToAll = methodOf(spec.compression).route == CompressedRoute::Chunks;
        const int partners = allToAll ? mesh.data - 1 : std::min(1, mesh.data - 1);
        for (Rank rank{0}; rank.value < n; ++rank.value) {
            const auto [d, s, t] = placeOf(mesh, rank);
            for (const int stage : next[static_cast<std::size_t>(s)]) {
                const Rank peer = rankOf(mesh, {d, stage, t});
                if (peer != rank) topology.links.insert(topology.links.end(), {{rank, peer}, {peer, rank}});
            }
            if (mesh.tensor > 1)
                topology.links.emplace_back(rank, rankOf(mesh, {d, s, (t + 1) % mesh.tensor}));
            for (int away = 1; away <= partners; ++away)
                topology.links.emplace_back(rank, rankOf(mesh, {(d + away) % mesh.data, s, t}));
        }
        return topology;
    }
    /// For each stage, the stages to which it passes activations. A V comes back over the same links.
    std::vector<std::set<int>> nextStages(int count) const {
        std::vector<std::set<int>> next(static_cast<std::size_t>(count));
        const auto connect = [&](int from, int to) { next[static_cast<std::size_t>(from)].insert(to); };
        const StagesSpec* stages = stagesOf(spec);
        if (stages && stages->schedule == ScheduleChoice::Hand)
            if (const auto own = parseSchedule(stages->order); own && own->stageCount() == count) {
                for (int part = 1; part < own->partCount(); ++part)
                    connect(own->stageOf(part - 1), own->stageOf(part));
                return next;
            }
        for (int stage = 1; stage < count; ++stage) connect(stage - 1, stage);
        if (stages && stages->schedule == ScheduleChoice::Interleaved && stages->chunks > 1)
            connect(count - 1, 0);
        return next;
    }
};

}  // namespace

RunTopology topologyOf(const RunSpec& spec, std::size_t maxLinks) {
    RunTopology topology = serves(spec) ? RunTopology{servingDescription(spec), servingLinks(spec)}
                                        : std::visit(TopologyBuilder{spec, maxLinks}, spec.algorithm);
    std::vector<DirectedLink>& links = topology.links;
    std::sort(links.begin(), links.end());
    links.erase(std::unique(links.begin(), links.end()), links.end());
    if (links.size() > maxLinks) links.clear();
    return topology;
}

}  // namespace rondo
