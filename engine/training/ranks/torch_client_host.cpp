#include <algorithm>

#include "engine/training/ranks/client_memory.h"
#include "engine/training/ranks/interrupted_state.h"
#include "engine/training/ranks/phone_clients.h"
#include "engine/training/ranks/torch_clients.h"
#include "engine/training/ranks/torch_worker.h"

namespace rondo {

namespace {

class TorchClientHost final : public TorchWorker, public ClientHost {
  public:
    TorchClientHost(SharedRun& shared, Rank rank, const Federated& algorithm)
        : TorchWorker(shared, rank),
          algorithm_(algorithm),
          clients_(shared.spec, shared.rates, shared.data.train, *shared.clients, shared.buckets, *replica_,
                   compute_, trainingGpuOf(shared.spec, rank)) {
        shared.faults.leaveToClients();
        if (!shared.spec.cluster.paced) return;
        clients_.paceBy([this](Picoseconds modelled, FunctionRef<void()> pass) {
            const Picoseconds begin = shared_.runtime.now();
            pass();
            charge(begin, modelled);
        });
    }
    void train() override {
        try {
            algorithm_.train(*this);
        } catch (const CommError&) {
            clients_.settleWithoutServer();
            throw;
        }
    }

    ClientTrainer& trainer() override {
        return shared_.clients->remote ? static_cast<ClientTrainer&>(phones_) : clients_;
    }
    Picoseconds now() const override { return shared_.runtime.now(); }
    Values weights() override { return trainedWeights(); }
    void reportRoundLoss(double lossSum, std::int64_t samples) override {
        shared_.reporter.addLoss(rank_, step_, lossSum, samples);
    }
    void endStep() override {
        clients_.endRound();
        reportStep(step_);
    }

    RankState state(bool floats) const override {
        RankState state = TorchWorker::state(floats);
        if (!floats) return state;
        // The server has the model. Without the trained weights all workers have the same, which are stored
        // once.
        for (auto& [name, values] : state.floats)
            if (name == "weights")
                std::fill(values.begin() + shared_.model.frozenParameters(), values.end(), 0.0f);
        // The memories of clients with private data never leave their machine.
        if (!ranksAreProcesses(shared_.spec) || shared_.clients->own) return state;
        saveMemories(memoriesIn(*shared_.clients, shared_.spec), kSavedMemories, state);
        std::int64_t size = std::ssize(state.floats.back().second);
        if (!clients_.beforeRound().empty()) {
            saveMemories({{}, clients_.beforeRound()}, kMemoriesBeforeRound, state);
            size += std::ssize(state.floats.back().second);
        }
        if (size * 4 * shared_.spec.workers > kMaxGatheredBytes) {
            eraseEntry(state, kSavedMemories);
            eraseEntry(state, kMemoriesBeforeRound);
        }
        return state;
    }
    void restore(const RankState& state) override {
        TorchWorker::restore(state);
        auto memories = readMemories(state, kResumedMemories, clientsOf(shared_.spec)->clients);
        if (memories && !shared_.clients->own)
            restoreMemories(*std::move(memories), shared_.spec, shared_.buckets, *shared_.clients);
    }
    void goOn(const RankFigures& before) override {
        TorchWorker::goOn(before);
        if (before.compression) clients_.goOn(*before.compression);
    }

  private:
    const CompressionTally* compression() const override { return clients_.tally(); }
    const Federated& algorithm_;
    TorchClients clients_;
    PhoneClients phones_{clients_, *shared_.clients};
};

}  // namespace

std::unique_ptr<TorchWorker> makeWorker(SharedRun& shared, Rank rank, const Federated& algorithm) {
    return std::make_unique<TorchClientHost>(shared, rank, algorithm);
}

}  // namespace rondo
