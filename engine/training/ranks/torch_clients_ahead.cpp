// A simulated round trains its clients on all cores, whatever the number of workers. A client's result
// depends only on the round's model and its own memory, so it does not matter when and where it is computed.
#include <algorithm>
#include <atomic>

#include "engine/base/platform/cores.h"
#include "engine/base/shared_work.h"
#include "engine/spec/sites.h"
#include "engine/training/ranks/torch_clients.h"
#include "engine/training/tensors/machine.h"

namespace rondo {

struct TorchClients::Helper {
    explicit Helper(const TorchClients& worker)
        : replica(worker.replica_.plan(), worker.replica_.weights()),
          clients(worker.spec_, worker.rates_, worker.samples_, worker.data_, worker.buckets_, replica,
                  worker.lane_, worker.gpu_) {}

    TrainedClient train(const TorchClients& worker, std::int64_t client) {
        std::ranges::copy(worker.replica_.weights(), replica.weights().begin());
        clients.serverControl_ = worker.serverControl_;
        clients.client_ = client;
        clients.taskRound_ = worker.taskRound_;
        clients.memory_ = worker.scaffold_ ? &worker.data_.memoryOf(client) : nullptr;
        const ClientWork work = clients.trainHere();
        return {work, replica.trainedGradients().clone(),
                worker.scaffold_ ? clients.controlChange_.clone() : torch::Tensor()};
    }

    Replica replica;
    TorchClients clients;
};

std::optional<TrainedClient> TorchClients::trainedAhead() {
    constexpr std::int64_t kMaxBytesAhead = 128'000'000;
    // A result is an update and at most one control variate.
    const std::int64_t room = kMaxBytesAhead / (8 * replica_.plan().parameters());
    if (!data_.clock || spec_.workers >= platform::usableCores() || room <= spec_.workers)
        return std::nullopt;

    auto& [mutex, upcoming, trained] = data_.ahead;
    const std::lock_guard lock(mutex);
    if (const auto own = std::ranges::find(upcoming, client_); own != upcoming.end()) {
        std::rotate(upcoming.begin(), own, own + 1);
        // Clients of other sites may start from other models.
        const std::vector<Rank> servers = serversOfClients(spec_);
        const auto others = std::stable_partition(upcoming.begin(), upcoming.end(), [&](std::int64_t client) {
            return servers[static_cast<std::size_t>(client)] == servers[static_cast<std::size_t>(client_)];
        });
        const auto end = upcoming.begin() + std::min(room, others - upcoming.begin());
        trainAhead({upcoming.begin(), end});
        upcoming.erase(upcoming.begin(), end);
    }
    auto result = trained.extract(client_);
    return result ? std::optional(std::move(result.mapped())) : std::nullopt;
}

void TorchClients::trainAhead(std::span<const std::int64_t> clients) {
    const std::size_t cores = std::min<std::size_t>(platform::usableCores(), clients.size());
    while (helpers_.size() < cores) helpers_.push_back(std::make_shared<Helper>(*this));
    std::vector<TrainedClient> results(clients.size());
    std::atomic<std::size_t> next = 0;
    shareWork(cores, static_cast<int>(cores), [&](std::size_t core) {
        useOneTorchThread();
        for (std::size_t i = next++; i < clients.size(); i = next++)
            results[i] = helpers_[core]->train(*this, clients[i]);
    });
    for (std::size_t i = 0; i < clients.size(); ++i) data_.ahead.trained[clients[i]] = std::move(results[i]);
}

}  // namespace rondo
