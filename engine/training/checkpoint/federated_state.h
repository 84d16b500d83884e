#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "engine/algorithms/federated/rounds_state.h"
#include "engine/algorithms/federated/site_models.h"
#include "engine/algorithms/updates/privacy_history.h"
#include "engine/base/rank_state.h"
#include "engine/results/rank_figures.h"

namespace rondo {

/// The server's count of the most clients that one machine has trained on its own data.
inline constexpr const char* kMachineClients = "machine_clients";

// The state of a federated run has lists with an item for each of up to 20,000 clients, which are too long
// for named entries. Each of the structs below is therefore one entry of a RankState: a version number
// and the fields in the encoding of base/byte_fields.h, padded with zeros and stored as the bytes of a float
// tensor.

/// What the server of a federated run keeps between rounds, besides the model and its optimiser. It holds no
/// keys and no noise: secure aggregation and secure mode draw new ones in each round.
struct FederatedState {
    struct ClientTotals {
        ClientFigures figures;
        JudgedUpdates judged;
    };
    RoundsState rounds;
    std::map<std::int64_t, ClientTotals> clients;  ///< those that have taken part
    std::vector<ClientFault> faults;               ///< in the order in which they began
    PrivacyHistory privacy;
    std::int64_t secureRounds = 0;
};

/// The entry of the server's state.
inline constexpr std::string_view kFederatedState = "federated";
void saveFederatedState(const FederatedState& state, RankState& into);
/// Empty if there is no such entry. Throws BadInput unless it is possible after `from.stepsDone` rounds of a
/// run with `clients` clients.
std::optional<FederatedState> readFederatedState(const RankState& from, std::int64_t clients);

/// The congestion windows of a simulation with long links. Other runs have no such entry.
inline constexpr std::string_view kClientWindows = "windows";
void saveClientWindows(const CongestionWindows& windows, RankState& into);
/// Throws BadInput if the entry is malformed.
CongestionWindows readClientWindows(const RankState& from);

/// What hierarchical FedAvg keeps between rounds. Runs without it have no such entry.
struct SitesState {
    std::vector<std::string> names;      ///< of the sites that the numbers below refer to
    std::vector<ClientFigures> traffic;  ///< with the server, by site
    SitePeriod period;
    SiteModelsState models;
};
inline constexpr std::string_view kSitesState = "sites";
void saveSitesState(const SitesState& state, RankState& into);
/// Empty if there is no such entry. Throws BadInput if it is malformed, or has models of another size.
std::optional<SitesState> readSitesState(const RankState& from, std::size_t parameters);

/// What the clients keep between rounds. A client without any memory has no item.
struct ClientMemories {
    struct Memory {
        std::vector<float> control;  ///< SCAFFOLD's control variate
        RankState compressor;        ///< error feedback
    };
    std::string compression;  ///< the kind whose state the compressors have
    std::map<std::int64_t, Memory> clients;
};

/// The entry of the rank that holds the memories: the server if all ranks share a process, or else each
/// worker.
inline constexpr std::string_view kSavedMemories = "own.clients";
/// The entry with which a rank resumes from a checkpoint. A worker gets the memories of its clients. The
/// server gets none, only the entry, which tells it that no memory is missing.
inline constexpr std::string_view kResumedMemories = "resumed_clients";
/// Workers in other processes send their clients' memories for a checkpoint only up to this size in total.
inline constexpr std::int64_t kMaxGatheredBytes = 900'000'000;

void saveMemories(const ClientMemories& memories, std::string_view entry, RankState& into);
/// Empty if there is no such entry. Throws BadInput if it is malformed or names a client that does not exist.
std::optional<ClientMemories> readMemories(const RankState& from, std::string_view entry,
                                           std::int64_t clients);

}  // namespace rondo
