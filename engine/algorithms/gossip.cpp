#include "engine/algorithms/gossip.h"

#include <algorithm>
#include <cmath>

#include "engine/algorithms/updates/aggregator.h"
#include "engine/comm/collectives/collectives.h"
#include "engine/compress/tally.h"
#include "engine/core/text.h"

namespace rondo {

Gossip::Gossip(const GossipAlgorithm& spec, const RunSpec& run)
    : kind_(spec.graph),
      graph_(makeGraph(spec, static_cast<int>(run.workers))),
      mixing_(metropolisWeights(graph_)),
      sendOrder_(sendOrder(graph_)),
      pipeline_(run),
      defence_(run.defence),
      suspicion_(run.suspicion),
      wary_(run.attack != AttackSpec{} || run.defence != DefenceSpec{}) {}

void Gossip::train(Worker& worker) const {
    const auto& neighbours = graph_.neighbours[worker.rank().index()];
    const MixingRow& mixing = mixing_[worker.rank().index()];
    while (worker.beginStep()) {
        worker.forward();
        worker.backward();
        worker.weighForMean();
        worker.update();
        worker.synchronise([&](Communicator& comm) {
            if (wary_) return exchangeWarily(comm, worker);
            neighbourAverage(comm, worker.weights(), neighbours, sendOrder_[worker.rank().index()],
                             mixing.own, mixing.neighbours);
        });
        worker.endStep();
    }
}

void Gossip::exchangeWarily(Communicator& comm, Worker& worker) const {
    const std::span<float> own = worker.weights().floats();
    const std::size_t rank = worker.rank().index();
    std::vector<float> told(own.begin(), own.end());
    OutgoingUpdate update{
        .sender = worker.rank().value, .round = {worker.step().value}, .values = Values(told)};
    pipeline_.apply(update);
    const auto& neighbours = graph_.neighbours[rank];
    const auto received = neighbourExchange(comm, told, neighbours, sendOrder_[rank]);

    // In rank order, as an average without liars.
    const auto place = std::lower_bound(neighbours.begin(), neighbours.end(), worker.rank().value);
    std::vector<std::span<const float>> all(received.begin(), received.end());
    all.insert(all.begin() + (place - neighbours.begin()), own);
    std::vector<float> mean(own.size());
    if (std::holds_alternative<NoDefence>(defence_)) {
        std::vector<double> weights = mixing_[rank].neighbours;
        weights.insert(weights.begin() + (place - neighbours.begin()), mixing_[rank].own);
        for (std::size_t k = 0; k < all.size(); ++k) {
            const auto factor = static_cast<float>(weights[k]);
            for (std::size_t i = 0; i < own.size(); ++i) mean[i] += factor * all[k][i];
        }
    } else {
        const auto aggregator =
            makeRobustAggregator(defence_, suspicion_, [](std::span<const float>) { return 0.0; });
        for (const std::span<const float> weights : all)
            if (std::isfinite(squaredLength(weights)))
                aggregator->add({.values = weights, .validUntilTaken = true});
        mean = aggregator->take().mean;
    }
    std::copy(mean.begin(), mean.end(), own.begin());
}

std::optional<double> Gossip::secondEigenvalue() const {
    const auto known = knownSecondEigenvalue(kind_, graph_.nodes());
    return known ? known : iterateSecondEigenvalue(graph_).value;
}

std::vector<DirectedLink> Gossip::links(std::size_t most) const {
    std::vector<DirectedLink> links;
    for (int node = 0; node < graph_.nodes(); ++node)
        for (const int other : graph_.neighbours[static_cast<std::size_t>(node)]) {
            if (links.size() == most) return {};
            links.emplace_back(Rank{node}, Rank{other});
        }
    return links;
}

std::string Gossip::picture() const {
    const std::string workers = counted(graph_.nodes(), "worker");
    switch (kind_) {
        case GraphKind::Ring:
            return workers + " in a ring, each averages with both neighbours";
        case GraphKind::Torus:
            return workers + " on a torus, each averages with its neighbours";
        case GraphKind::Star:
            return workers + " in a star around worker 0";
        case GraphKind::Line:
            return workers + " in a line";
        case GraphKind::Full:
            return workers + ", each averages with all";
        case GraphKind::Edges:
            return workers + (graph_.connected() ? " on links given in the settings"
                                                 : " in separate groups that never agree");
    }
    return workers;
}

std::string Gossip::formula() const {
    if (graph_.largestDegree() == 0) return {};
    return "α + d·S/β\nS bytes of the model, α latency and β bandwidth of a link, d the most neighbours a "
           "worker has";
}

std::int64_t Gossip::bytesSent(std::span<const BucketRange> buckets, Rank rank, int) const {
    return elementsOf(buckets) * 4 * graph_.degree(rank.value);
}

std::int64_t Gossip::messages(std::span<const BucketRange>, int) const {
    std::int64_t sum = 0;
    for (int node = 0; node < graph_.nodes(); ++node) sum += graph_.degree(node);
    return sum;
}

double Gossip::exchangeSeconds(const BucketRange& bucket, const NetworkTerms& network) const {
    const double bytes = static_cast<double>(bucket.elements()) * 4;
    const int most = graph_.largestDegree();
    if (most == 0) return 0;
    if (!network.grouped()) return network.link.latency + most * bytes / network.link.bytesPerSecond;
    double longest = 0;
    for (int node = 0; node < graph_.nodes(); ++node) {
        double busy = 0, latency = 0;
        for (const int other : graph_.neighbours[static_cast<std::size_t>(node)]) {
            const LinkTerms link = network.linkOf(node, other);
            busy += bytes / link.bytesPerSecond;
            latency = std::max(latency, link.latency);
        }
        longest = std::max(longest, busy + latency);
    }
    return longest;
}

}  // namespace rondo
