#include "engine/estimate/step_cost.h"

#include <algorithm>
#include <bit>
#include <numeric>

#include "engine/algorithms/compression/compression_cost.h"
#include "engine/algorithms/compression/gradient_codec.h"
#include "engine/algorithms/federated/federated.h"
#include "engine/algorithms/federated/mask_talk.h"
#include "engine/algorithms/graph.h"
#include "engine/algorithms/privacy/masks.h"
#include "engine/algorithms/updates/client_choice.h"
#include "engine/comm/cluster_links.h"
#include "engine/comm/collectives/collective_plan.h"
#include "engine/comm/collectives/collectives.h"
#include "engine/comm/slow_start.h"
#include "engine/estimate/zero_cost.h"
#include "engine/spec/link_sharing.h"
#include "engine/spec/sites.h"

namespace rondo {

namespace {

/// Visits an AlgorithmSpec. Only all-reduce has more than one bucket.
struct StepCostBuilder {
    const RunSpec& spec;
    const std::span<const BucketRange> buckets;
    const RunningStatistics& slots;
    const std::int64_t statistics = slots.size();
    const int n = static_cast<int>(spec.workers);
    const NetworkTerms network = networkTermsOf(spec.cluster, n);
    const std::int64_t elements = elementsOf(buckets);
    const double bytes = static_cast<double>(elements) * 4;

    StepCost operator()(const SingleAlgorithm&) const {
        return {std::vector<std::int64_t>(static_cast<std::size_t>(n)), 0, {0.0}};
    }

    /// Of a step that ends with a synchronisation.
    StepCost operator()(const LocalSgdAlgorithm&) const {
        return (*this)(AllReduceAlgorithm{.collective = Collective::Ring});
    }

    StepCost operator()(const AllReduceAlgorithm& algorithm) const {
        const bool compressed = methodOf(spec.compression).route != CompressedRoute::None;
        StepCost cost{std::vector<std::int64_t>(static_cast<std::size_t>(n))};
        const CollectivePlan plan(algorithm.collective, spec.cluster, n);
        for (const BucketRange& bucket : buckets) {
            const double size = static_cast<double>(bucket.elements()) * 4;
            const Collective collective = plan.collectiveFor(size);
            for (Rank rank{0}; rank.value < n; ++rank.value)
                cost.bytesSent[rank.index()] += compressed
                                                    ? compressedBytesSent(spec.compression, bucket, rank, n)
                                                    : plan.bytesSent(collective, bucket.elements(), rank);
            cost.messages += compressed ? compressedMessages(spec.compression, n)
                                        : messagesOf(collective, n, plan.network().groupSize);
            cost.seconds.push_back(compressed ? compressedSeconds(spec.compression, bucket, network)
                                              : secondsOf(collective, size, plan.network()));
            cost.codecFlops += allReduceFlops(methodOf(spec.compression), bucket, n).total();
        }
        if (!compressed || statistics == 0) return cost;
        // Running statistics are never compressed, so they need an all-reduce of their own.
        for (Rank rank{0}; rank.value < n; ++rank.value)
            cost.bytesSent[rank.index()] += bytesSent(Collective::Ring, statistics, rank, n, 0);
        cost.messages += messagesOf(Collective::Ring, n, 0);
        cost.seconds.back() += secondsOf(Collective::Ring, static_cast<double>(statistics) * 4, network);
        return cost;
    }

    /// With fair sharing, all pushes and then all replies share the servers' links. With fifo, a server sends
    /// its replies one after another, which takes N·S/(Kβ). That staggers the workers, so
    /// their next pushes do not collide and the last one takes c/β. Only in the first step do all workers
    /// push at once. Asynchronous workers are always staggered, so each has the links to itself.
    StepCost operator()(const ParameterServerAlgorithm& algorithm) const {
        const int servers = static_cast<int>(algorithm.servers);
        const auto codec = makeCodec(spec.compression);
        std::vector<std::int64_t> pushes, replies;
        for (int server = 0; server < servers; ++server) {
            const auto [begin, end] = chunkOf(elements, servers, server);
            pushes.push_back(codec ? codec->bytesFor(end - begin) + slots.within({begin, end}).size() * 4
                                   : (end - begin) * 4);
            replies.push_back((end - begin) * 4 * n);
        }
        const std::int64_t pushed = std::accumulate(pushes.begin(), pushes.end(), std::int64_t{0});
        StepCost cost{std::vector(static_cast<std::size_t>(n), pushed), std::int64_t{2} * n * servers};
        cost.bytesSent.insert(cost.bytesSent.end(), replies.begin(), replies.end());

        const LinkTerms link = network.slowest();
        const bool async = algorithm.mode == ServerMode::Async;
        const int together = async ? 1 : n - static_cast<int>(algorithm.backup);
        const double replied = together * (1.0 / servers) * bytes;
        cost.seconds = {2 * link.latency + (replied + static_cast<double>(pushed)) / link.bytesPerSecond};
        cost.firstStepSeconds = (together - 1) * static_cast<double>(pushes.front()) / link.bytesPerSecond;
        if (!async && sharesFairly(spec.cluster)) {
            const double perServer = std::max(1.0, static_cast<double>(n) / servers);
            cost.seconds = {2 * link.latency +
                            perServer * (bytes + static_cast<double>(pushed)) / link.bytesPerSecond};
            cost.firstStepSeconds = 0;
        }
        cost.codecFlops = messageFlops(spec, elements).total();
        if (async) cost.replySeconds = replied / link.bytesPerSecond;
        return cost;
    }

    StepCost operator()(const GossipAlgorithm& algorithm) const {
        const Graph graph = makeGraph(algorithm, n);
        const auto codec = makeCodec(spec.compression);
        const std::int64_t message = codec ? codec->bytesFor(elements) + statistics * 4 : elements * 4;
        const int exchanges = codec && statistics > 0 ? 2 : 1;
        const auto size = static_cast<double>(message);
        const CodecFlops flops = messageFlops(spec, elements);
        StepCost cost{.seconds = {0.0}, .codecFlops = flops.total() + graph.largestDegree() * flops.decode};
        for (int node = 0; node < n; ++node) {
            cost.bytesSent.push_back(message * graph.degree(node));
            cost.messages += std::int64_t{exchanges} * graph.degree(node);
            double busy = 0, latency = 0;
            for (const int other : graph.neighbours[static_cast<std::size_t>(node)]) {
                const LinkTerms link = network.linkOf(node, other);
                busy += size / link.bytesPerSecond;
                latency = std::max(latency, link.latency);
            }
            cost.seconds[0] = std::max(cost.seconds[0], busy + exchanges * latency);
        }
        if (const int degree = graph.largestDegree(); degree > 0 && !network.grouped())
            cost.seconds[0] = exchanges * network.link.latency + degree * size / network.link.bytesPerSecond;
        return cost;
    }

    StepCost operator()(const MapReduceAlgorithm& algorithm) const {
        const bool tree = algorithm.reduce == ReduceShape::Tree;
        StepCost cost{.messages = std::int64_t{2} * (n - 1)};
        for (int rank = 0; rank < n; ++rank)
            cost.bytesSent.push_back(tree ? bytesSent(Collective::Tree, elements, Rank{rank}, n, 0)
                                          : elements * 4 * (rank == 0 ? n - 1 : 1));
        const LinkTerms link = network.slowest();
        // With fifo, the first results return while the last weights still leave.
        const double gathering =
            sharesFairly(spec.cluster) ? network.busyToAll(bytes) : bytes / link.bytesPerSecond;
        const double star = n == 1 ? 0 : 2 * link.latency + network.busyToAll(bytes) + gathering;
        cost.seconds = {tree ? secondsOf(Collective::Tree, bytes, network) : star};
        return cost;
    }

    StepCost operator()(const FederatedAlgorithm&) const { return round(); }
    StepCost operator()(const LargeBatchAlgorithm&) const { return round(); }
    /// A worker takes the next client whenever it is free, so its bytes are an average.
    StepCost round() const {
        const std::int64_t updates = updatesPerRound(spec), cohort = chosenPerRound(*clientsOf(spec));
        const MaskTalk before = talkBefore(spec, cohort), after = talkAfter(spec, cohort);
        const std::int64_t up = uploadBytes(spec, elements, statistics) + before.bytesUp + after.bytesUp;
        StepCost cost{.messages = updates * 2 * (messagesEachWay(spec) + before.twoWays + after.twoWays)};
        for (int rank = 0; rank < n; ++rank)
            cost.bytesSent.push_back(up * (updates / n + (rank < updates % n ? 1 : 0)));
        cost.bytesSent.push_back(updates *
                                 (elements * 4 * messagesEachWay(spec) + before.bytesDown + after.bytesDown));
        // The aggregators' bytes count as the server's. Each site is assumed to have an update to send.
        if (const std::int64_t period = traitsOf(spec).siteRounds; period > 0) {
            const std::int64_t models = 2 * std::ssize(aggregatingSites(spec));
            cost.bytesSent.back() += models * elements * 4 / period;
            cost.messages += (models + period / 2) / period;
        }
        return cost;
    }

    StepCost operator()(const ZeroAlgorithm&) const { return {}; }  // see zeroStepCost
    StepCost operator()(const PipelineAlgorithm&) const { return {}; }
    StepCost operator()(const TensorAlgorithm&) const { return {}; }
    StepCost operator()(const HybridAlgorithm&) const { return {}; }
    StepCost operator()(const LargeModelAlgorithm&) const { return {}; }
};

std::string serverTerm(const RunSpec& spec, const ParameterServerAlgorithm& algorithm) {
    const bool compressed = methodOf(spec.compression).route != CompressedRoute::None;
    const std::string push = compressed ? "c" : "S";
    if (algorithm.mode == ServerMode::Async) return "2α + (S/K + " + push + ")/β";
    if (!sharesFairly(spec.cluster)) return "2α + (N·S/K + " + push + ")/β";
    const std::string bytes = compressed ? "N(S + c)" : "2NS";
    return "2α + " + bytes + (algorithm.servers > 1 ? "/(Kβ)" : "/β");
}

/// Visits an AlgorithmSpec.
struct FormulaBuilder {
    static constexpr const char* kAtLeast = "at least ";
    const RunSpec& spec;
    const bool compressed = methodOf(spec.compression).route != CompressedRoute::None;
    const std::string link = "α link latency, β link bandwidth";
    const std::string legend = "\nN workers, S model size in bytes, " + link;

    std::string operator()(const SingleAlgorithm&) const { return {}; }

    std::string operator()(const AllReduceAlgorithm& algorithm) const {
        const NetworkTerms network = networkTermsOf(spec.cluster, static_cast<int>(spec.workers));
        const std::string slowest = " (both between racks)";
        if (compressed)
            return (network.grouped() ? "at most " : "") + compressedFormula(spec.compression) +
                   "\nN workers, c compressed gradient size in bytes, " + link;
        const Collective collective = algorithm.collective;
        if (network.grouped()) {
            // Between racks, the next chunk leaves while the previous one is still in flight.
            if (collective == Collective::Ring)
                return "between 2(N−1)·S/(Nβ) + α and 2(N−1)(α + S/(Nβ))" + legend + slowest;
            if (collective == Collective::Tree)
                return formulaOfTreeAcrossRacks(network) + legend +
                       "; α' and β' describe the links between racks";
            if (collective == Collective::Naive || collective == Collective::HalvingDoubling)
                return "at most " + std::string(formulaOf(collective)) + legend + slowest;
        }
        return std::string(formulaOf(collective)) + legend +
               (collective == Collective::Hierarchical
                    ? "; g workers per rack; α' and β' describe the links between racks, over which each "
                      "worker all-reduces 1/g of the gradient"
                    : "");
    }

    std::string operator()(const ParameterServerAlgorithm& algorithm) const {
        std::string formula = serverTerm(spec, algorithm);
        if (algorithm.mode == ServerMode::Async)
            formula += ", but a step takes at least N·S/(Kβ)";
        else if (!sharesFairly(spec.cluster))
            formula += std::string(", plus (N−1)·") + (compressed ? "c" : "S") + "/(Kβ) in the first step";
        const bool namesServers = formula.find('K') != std::string::npos;
        return formula + legend + (namesServers ? ", K servers" : "") +
               (compressed ? ", c compressed gradient size in bytes" : "");
    }

    std::string operator()(const GossipAlgorithm& algorithm) const {
        if (makeGraph(algorithm, static_cast<int>(spec.workers)).largestDegree() == 0) return {};
        if (compressed)
            return "α + k·c/β\nk neighbours of the best-connected worker, c compressed message size in "
                   "bytes, " +
                   link;
        return "α + k·S/β\nk neighbours of the best-connected worker, S model size in bytes, " + link;
    }

    std::string operator()(const LocalSgdAlgorithm&) const {
        return "2(N−1)(α + S/(Nβ))/H on average" + legend + ", H local steps between synchronisations";
    }

    std::string operator()(const MapReduceAlgorithm& algorithm) const {
        if (algorithm.reduce == ReduceShape::Tree) return "2⌈log₂N⌉(α + S/β)" + legend;
        return (sharesFairly(spec.cluster) ? "2α + 2(N−1)S/β" : "2α + N·S/β") + legend;
    }

    std::string operator()(const ZeroAlgorithm&) const { return zeroFormula(spec); }

    std::string operator()(const FederatedAlgorithm&) const {
        if (aggregatingSites(spec).empty()) return kAtLeast + round();
        return kAtLeast + round() +
               "; in addition, each site exchanges one model with the server after every site_rounds rounds";
    }
    std::string operator()(const LargeBatchAlgorithm&) const { return kAtLeast + round(); }
    /// The time of a client that has the server's link to itself.
    std::string round() const {
        const std::string letters =
            " bytes per round\nn clients per round, S model size in bytes, α link latency, β download and β' "
            "upload bandwidth of a client";
        if (usesSecureAggregation(spec.privacy))
            return "8α + (S + 145·k)/β + (S + 112·k + 104)/β', with n·(2S + 257·k + 104)" + letters +
                   ", k = " + std::to_string(maskNeighbours(chosenPerRound(*clientsOf(spec)))) +
                   " pairwise masks per client";
        const bool scaffold = messagesEachWay(spec) == 2;
        if (!compressed)
            return (scaffold ? "2α + 2S/β + 2S/β', with 4·n·S" : "2α + S/β + S/β', with 2·n·S") + letters;
        return (scaffold ? "2α + 2S/β + (S + c)/β', with n·(3S + c)" : "2α + S/β + c/β', with n·(S + c)") +
               letters + ", c compressed update size in bytes";
    }

    std::string operator()(const PipelineAlgorithm&) const { return deviceMesh(); }
    std::string operator()(const TensorAlgorithm&) const { return deviceMesh(); }
    std::string operator()(const HybridAlgorithm&) const { return deviceMesh(); }
    /// Its transfers follow the planner's cost model, not the α and β of a link.
    std::string operator()(const LargeModelAlgorithm&) const { return {}; }
    std::string deviceMesh() const {
        const MeshShape mesh = meshOf(spec);
        std::string formulas, letters;
        if (mesh.pipeline > 1) {
            formulas += "m(α + A/(mβ)) per stage boundary and direction\n";
            letters += "m micro-batches, A activation bytes per batch, ";
        }
        if (mesh.tensor > 1) {
            formulas +=
                "2(t−1)(α + a/(tβ)) per all-reduce; each pair of split layers needs one in the forward and "
                "one in the backward pass\n";
            letters += "t tensor ranks, a activation bytes per all-reduce, ";
        }
        if (mesh.data > 1 && compressed) {
            formulas += compressedFormula(spec.compression) + " for the compressed gradients\n";
            letters += "N replicas, c compressed gradient bytes per rank, ";
        } else if (mesh.data > 1) {
            formulas += "2(d−1)(α + S/(dβ)) for the gradient all-reduce\n";
            letters += "d replicas, S weight bytes per rank, ";
        }
        return formulas.empty() ? formulas : formulas + letters + link;
    }
};

}  // namespace

StepCost stepCostOf(const RunSpec& spec, std::span<const BucketRange> buckets,
                    const RunningStatistics& statistics) {
    return std::visit(StepCostBuilder{spec, buckets, statistics}, spec.algorithm);
}

std::string communicationTerm(const RunSpec& spec) {
    if (serves(spec) || (spec.workers == 1 && serversOf(spec) == 0)) return {};
    const bool compressed = methodOf(spec.compression).route != CompressedRoute::None;
    if (const auto* server = std::get_if<ParameterServerAlgorithm>(&spec.algorithm))
        return serverTerm(spec, *server);
    const auto* allReduce = std::get_if<AllReduceAlgorithm>(&spec.algorithm);
    if (!allReduce) return {};
    const NetworkTerms network = networkTermsOf(spec.cluster, static_cast<int>(spec.workers));
    if (compressed) return network.grouped() ? "" : compressedFormula(spec.compression);
    return exactFormulaOf(allReduce->collective, network);
}

bool closedFormsAllowForSharing(const RunSpec& spec) {
    const ClusterSpec cluster = linksInEffect(spec);
    if (!sharesFairly(cluster) || sharesNoLink(spec)) return true;
    if (sharesLinksBetweenRanks(spec) || hasUnequalNics(cluster) || hasLongPaths(cluster)) return false;
    if (const auto* server = std::get_if<ParameterServerAlgorithm>(&spec.algorithm))
        return server->mode == ServerMode::Async ||
               (server->mode == ServerMode::Sync && server->backup == 0 && server->servers <= spec.workers);
    // A tree's broadcast reaches several ranks at once, and so do ranks beyond a power of two.
    if (spec.workers <= 2) return true;
    if (const auto* mapReduce = std::get_if<MapReduceAlgorithm>(&spec.algorithm))
        return mapReduce->reduce == ReduceShape::Star;
    const auto* allReduce = std::get_if<AllReduceAlgorithm>(&spec.algorithm);
    if (!allReduce || !std::holds_alternative<NoCompression>(spec.compression)) return true;
    const Collective collective = allReduce->collective;
    const bool mayFold = collective == Collective::HalvingDoubling || collective == Collective::Auto;
    return collective != Collective::Tree &&
           (!mayFold || std::has_single_bit(static_cast<std::uint64_t>(spec.workers)));
}

std::string communicationFormula(const RunSpec& spec) {
    const bool holds = !serves(spec) && (clientsOf(spec) || closedFormsAllowForSharing(spec));
    return holds ? std::visit(FormulaBuilder{spec}, spec.algorithm) : std::string();
}

}  // namespace rondo
