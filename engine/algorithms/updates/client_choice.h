#pragma once

#include <cstdint>
#include <span>
#include <vector>

#include "engine/base/ids.h"
#include "engine/spec/run_spec.h"

namespace rondo {

/// The number of clients in a round: the fraction of all, rounded down. 0: the settings choose no client.
std::int64_t chosenPerRound(const ClientsSpec& clients);
inline double samplingRate(const ClientsSpec& clients) {
    return static_cast<double>(chosenPerRound(clients)) / static_cast<double>(clients.clients);
}

/// The number of ranks in a run's events, without its server: its workers, or in virtual time, which follows
/// the clients' devices, its clients.
std::int64_t watchedRanks(const RunSpec& spec);

/// Messages between the server and a client in a round, each way: the model or its change, and with SCAFFOLD
/// a control variate.
std::int64_t messagesEachWay(const RunSpec& spec);

/// True if clients keep something between rounds: SCAFFOLD's control variate, or error feedback.
bool clientsRemember(const RunSpec& spec);

/// How many processes a slowed run needs so that no two clients of a round share one.
std::int64_t processesForClients(const RunSpec& spec);

/// The worker that trains a client if only one can, because the client's memory or samples are in one
/// process.
inline std::int64_t homeOf(std::int64_t client, std::int64_t workers) {
    return client % workers;
}
/// The clients whose homeOf is this worker.
std::vector<std::int64_t> clientsAt(Rank worker, const RunSpec& spec);

/// Draws `count` of the clients in `from` and keeps their order. The same seed and round give the same
/// choice.
std::vector<std::int64_t> chooseClients(std::span<const std::int64_t> from, std::int64_t count,
                                        std::uint64_t seed, std::int64_t round);

/// Draws each client with the same probability, independently of the others, so that their number differs
/// from round to round: chosenPerRound is its mean. Differential privacy counts on that.
/// If `secure` is true, the draws come from OpenSSL instead of the seed.
std::vector<std::int64_t> drawClients(const ClientsSpec& clients, std::uint64_t seed, std::int64_t round,
                                      bool secure = false);

}  // namespace rondo
