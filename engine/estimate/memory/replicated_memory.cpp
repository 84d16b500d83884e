#include <algorithm>

#include "engine/algorithms/compression/gradient_codec.h"
#include "engine/algorithms/graph.h"
#include "engine/algorithms/robustness_theory.h"
#include "engine/comm/collectives/collectives.h"
#include "engine/estimate/memory/strategy_memory.h"
#include "engine/model/accumulation.h"
#include "engine/model/cost_model.h"
#include "engine/model/saved_activations.h"

namespace rondo {

namespace {

int serverRuleTensors(const ServerRuleSpec& rule) {
    if (std::holds_alternative<AverageRule>(rule)) return 0;
    return std::holds_alternative<MomentumRule>(rule) ? 1 : 2;
}

class ReplicatedMemory final : public StrategyMemory {
  public:
    explicit ReplicatedMemory(const ResolvedRun& run)
        : spec_(run.spec()),
          model_(run.model()),
          replica_(trainingState(spec_, model_.parameters(), model_.trainedParameters())) {
        const auto* gossip = std::get_if<GossipAlgorithm>(&spec_.algorithm);
        if (gossip && (defends() || spec_.attack != AttackSpec{} || spec_.compression != CompressionSpec{}))
            graph_ = makeGraph(*gossip, static_cast<int>(spec_.workers));
    }

    MemoryLevel standing(Rank rank) const override {
        return rank.value < spec_.workers ? ofWorker(rank) : ofServer(rank.value - spec_.workers);
    }

    std::vector<MemoryPass> passes(Rank, std::int64_t samples, Step step) const override {
        const std::vector<std::int64_t> saved = savedBytesPerSample(model_);
        const Accumulation accumulation(samples, spec_.accumulation);
        const auto layers = static_cast<int>(saved.size());
        std::vector<MemoryPass> passes;
        std::int64_t held = 0;
        for (int micro = 0; micro < accumulation.count(); ++micro) {
            const auto add = [&](Phase phase, int index) {
                const LayerPlan& layer = model_.layers[static_cast<std::size_t>(index)];
                const bool forward = phase == Phase::Forward;
                const std::int64_t before = held;
                held += (forward ? 1 : -1) *
                        cappedBytes(saved[static_cast<std::size_t>(index)], accumulation.size(micro));
                passes.push_back({phase,
                                  !forward,
                                  {index, index + 1},
                                  step.value,
                                  micro,
                                  0,
                                  forward ? layer.forwardFlops()
                                          : layer.backwardInputFlops() + layer.backwardWeightFlops(),
                                  before,
                                  held});
            };
            for (int layer = 0; layer < layers; ++layer) add(Phase::Forward, layer);
            for (int layer = layers - 1; layer >= model_.frozenLayers; --layer)
                add(Phase::BackwardInput, layer);
        }
        passes.push_back({.phase = Phase::Update, .step = step.value});
        return passes;
    }

    StepMemory::Spans spans() const override {
        return traits_.hasClients() ? StepMemory::Spans::None : StepMemory::Spans::WholePass;
    }

  private:
    bool defends() const { return !std::holds_alternative<NoDefence>(spec_.defence); }
    bool usesScaffold() const { return traits_.correction == ClientCorrection::Scaffold; }

    MemoryLevel ofWorker(Rank rank) const {
        MemoryLevel level = replica_;
        const std::int64_t copy = level[MemoryKind::Gradients];
        const bool serverUpdates = traits_.servers > 0 && !traits_.trainsLocally();
        const bool driverUpdates = std::holds_alternative<MapReduceAlgorithm>(spec_.algorithm);
        if (serverUpdates || (driverUpdates && rank.value > 0)) level[MemoryKind::Optimizer] = 0;
        // The round's initial weights; for SCAFFOLD, the server's and the client's control variates.
        if (traits_.trainsLocally()) level[MemoryKind::Buffers] += copy * (usesScaffold() ? 3 : 1);
        if (graph_.nodes() > 0) level[MemoryKind::Buffers] = cappedBytes(copy, graph_.degree(rank.value) + 1);
        if (const auto* local = std::get_if<LocalSgdAlgorithm>(&spec_.algorithm)) {
            // The outer optimiser has the shared weights and a momentum; the buffer is for the all-reduce.
            const bool momentum =
                std::visit([](const auto& outer) { return outer.momentum > 0; }, local->outer);
            level[MemoryKind::Optimizer] += copy * (momentum ? 2 : 1);
            level[MemoryKind::Buffers] += copy;
        }
        return level;
    }

    MemoryLevel ofServer(std::int64_t index) const {
        const auto [begin, end] =
            chunkOf(model_.trainedParameters(), traits_.servers, static_cast<int>(index));
        MemoryLevel level = trainingState(spec_, end - begin, end - begin);
        const std::int64_t copy = level[MemoryKind::Gradients];
        if (const auto* federated = std::get_if<FederatedAlgorithm>(&spec_.algorithm))
            level[MemoryKind::Optimizer] = copy * serverRuleTensors(federated->server);
        // The server keeps the last global model, and the model of the clients on the switch.
        const std::int64_t ofSites = traits_.siteRounds > 0 ? 2 : 0;
        level[MemoryKind::Buffers] = cappedBytes(copy, waitingUpdates() + (usesScaffold() ? 1 : 0) + ofSites);
        return level;
    }

    /// The most updates that a server keeps until it aggregates them.
    std::int64_t waitingUpdates() const {
        if (traits_.hasClients())
            return defends() || std::holds_alternative<AlieAttack>(spec_.attack)
                       ? updatesPerAggregation(spec_).value_or(0)
                       : 0;
        if (traits_.synchrony == Synchrony::Asynchronous) return 0;
        // All workers but the slowest may be ahead by the staleness bound.
        const std::int64_t quorum = spec_.workers - traits_.backupWorkers;
        return quorum + (quorum - 1) * traits_.maxStaleness;
    }

    const RunSpec& spec_;
    const ModelPlan& model_;
    const AlgorithmTraits traits_ = traitsOf(spec_);
    const MemoryLevel replica_;
    Graph graph_;  ///< only if gossiping workers keep their neighbours' weights
};

}  // namespace

MemoryLevel trainingState(const RunSpec& spec, std::int64_t parameters, std::int64_t trained) {
    const CompressionMethod method = methodOf(spec.compression);
    const bool momentumIsCompressed =
        method.keepsMomentum && std::holds_alternative<SgdOptimizer>(spec.optimizer);
    MemoryLevel level;
    level[MemoryKind::Parameters] = 4 * parameters;
    level[MemoryKind::Gradients] = 4 * trained;
    level[MemoryKind::Optimizer] = momentumIsCompressed ? 0 : 4 * trained * optimizerFloats(spec.optimizer);
    level[MemoryKind::Buffers] = 4 * trained * method.copiesKept;
    return level;
}

std::unique_ptr<StrategyMemory> replicatedMemory(const ResolvedRun& run) {
    return std::make_unique<ReplicatedMemory>(run);
}

}  // namespace rondo
