#include "engine/algorithms/gossip.h"

#include <algorithm>
#include <cmath>
#include <optional>

#include "engine/algorithms/choco_gossip.h"
#include "engine/algorithms/compression/compression_cost.h"
#include "engine/algorithms/compression/tally.h"
#include "engine/algorithms/updates/aggregator.h"
#include "engine/comm/collectives/collectives.h"

namespace rondo {

Gossip::Gossip(const GossipAlgorithm& spec, const RunSpec& run, const ModelPlan& model)
    : graph_(makeGraph(spec, static_cast<int>(run.workers))),
      mixing_(metropolisWeights(graph_)),
      sendOrder_(sendOrder(graph_)),
      compression_(run.compression),
      flopsPerValue_(messageFlops(run, 1)),
      pipeline_(run, model),
      defence_(run.defence),
      suspicion_(run.assumedAttackers),
      adversarial_(run.attack != AttackSpec{} || run.defence != DefenceSpec{}) {}

void Gossip::train(DataParallelWorker& worker) const {
    const auto& neighbours = graph_.neighbours[worker.rank().index()];
    const MixingRow& mixing = mixing_[worker.rank().index()];
    const std::vector<int>& order = sendOrder_[worker.rank().index()];
    std::optional<ChocoGossip> choco;
    if (Compressor* compressor = worker.compressor())
        choco.emplace(compression_, *compressor,
                      ChocoGossip::Neighbourhood{neighbours, order, mixing.neighbours}, worker.weights(),
                      pipeline_.statistics());
    const CodecFlops flops = flopsPerValue_.times(std::ssize(worker.weights()));
    while (worker.beginStep()) {
        worker.forward();
        worker.backward();
        worker.scaleForMean();
        worker.update();
        worker.compress(flops.encode);
        worker.synchronise([&](Communicator& comm) {
            if (adversarial_) return aggregateRobustly(comm, worker);
            if (choco) return choco->average(comm, worker.weights());
            neighbourAverage(comm, worker.weights(), neighbours, order, mixing.own, mixing.neighbours);
        });
        worker.compress(flops.decode * static_cast<double>(neighbours.size() + 1));  // and its own message
        worker.endStep();
    }
}

void Gossip::aggregateRobustly(Communicator& comm, DataParallelWorker& worker) const {
    const std::span<float> own = worker.weights().floats();
    const std::size_t rank = worker.rank().index();
    std::vector<float> sent(own.begin(), own.end());
    OutgoingUpdate update{
        .sender = worker.rank().value, .round = {worker.step().value}, .values = Values(sent)};
    pipeline_.apply(update);
    const auto& neighbours = graph_.neighbours[rank];
    const auto received = neighbourExchange(comm, sent, neighbours, sendOrder_[rank]);

    // In rank order, like the plain average.
    const auto place = std::lower_bound(neighbours.begin(), neighbours.end(), worker.rank().value);
    std::vector<std::span<const float>> all(received.begin(), received.end());
    all.insert(all.begin() + (place - neighbours.begin()), own);
    std::vector<float> mean(own.size());
    if (std::holds_alternative<NoDefence>(defence_)) {
        std::vector<double> weights = mixing_[rank].neighbours;
        weights.push_back(mixing_[rank].own);
        std::rotate(weights.begin() + (place - neighbours.begin()), weights.end() - 1, weights.end());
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

}  // namespace rondo
