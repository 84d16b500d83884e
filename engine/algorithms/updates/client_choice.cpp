#include "engine/algorithms/updates/client_choice.h"

#include <algorithm>
#include <cmath>

#include "engine/algorithms/compression/residual.h"
#include "engine/algorithms/privacy/privacy_random.h"
#include "engine/base/random.h"
#include "engine/spec/sites.h"

namespace rondo {

std::int64_t chosenPerRound(const ClientsSpec& clients) {
    // 0.29 · 100 is a little less than 29 in binary.
    return static_cast<std::int64_t>(
        std::floor(clients.fraction * static_cast<double>(clients.clients) + 1e-9));
}

std::int64_t watchedRanks(const RunSpec& spec) {
    const ClientsSpec* clients = clientsOf(spec);
    return clients && spec.runOn == RunOn::Virtual ? clients->clients : spec.workers;
}

std::int64_t messagesEachWay(const RunSpec& spec) {
    return traitsOf(spec).correction == ClientCorrection::Scaffold ? 2 : 1;
}

bool clientsRemember(const RunSpec& spec) {
    return traitsOf(spec).correction == ClientCorrection::Scaffold || rememberedCopies(spec.compression) > 0;
}

std::int64_t processesForClients(const RunSpec& spec) {
    // A client with a memory always trains in the same process, and Poisson sampling may draw all clients.
    const bool needsAll = clientsRemember(spec) ||
                          std::holds_alternative<DifferentialPrivacySpec>(spec.privacy) ||
                          clientsAreProcesses(spec);
    return needsAll ? clientsOf(spec)->clients : chosenPerRound(*clientsOf(spec));
}

std::vector<std::int64_t> clientsAt(Rank worker, const RunSpec& spec) {
    std::vector<std::int64_t> clients;
    for (std::int64_t client = 0; client < clientsOf(spec)->clients; ++client)
        if (homeOf(client, spec.workers) == worker.value) clients.push_back(client);
    return clients;
}

std::vector<std::int64_t> chooseClients(std::span<const std::int64_t> from, std::int64_t count,
                                        std::uint64_t seed, std::int64_t round) {
    std::vector<std::int64_t> chosen(from.begin(), from.end());
    if (count >= static_cast<std::int64_t>(chosen.size())) return chosen;
    Random random(seedFor(seed, "clients of a round", static_cast<std::uint64_t>(round)));
    random.shuffle(std::span(chosen));
    chosen.resize(static_cast<std::size_t>(count));
    std::sort(chosen.begin(), chosen.end());
    return chosen;
}

std::vector<std::int64_t> drawClients(const ClientsSpec& clients, std::uint64_t seed, std::int64_t round,
                                      bool secure) {
    const double rate = samplingRate(clients);
    PrivacyRandom random(secure,
                         seedFor(seed, "clients drawn for a round", static_cast<std::uint64_t>(round)));
    std::vector<std::int64_t> drawn;
    for (std::int64_t client = 0; client < clients.clients; ++client)
        if (random.uniform() < rate) drawn.push_back(client);
    return drawn;
}

}  // namespace rondo
