#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <optional>
#include <vector>

#include "engine/algorithms/compression/tally.h"
#include "engine/algorithms/updates/privacy_history.h"
#include "engine/comm/links.h"
#include "engine/events/event.h"

namespace rondo {

/// Figures of one client.
struct ClientFigures {
    std::int64_t rounds = 0;   ///< in which it was chosen
    std::int64_t counted = 0;  ///< answers that counted
    std::int64_t bytesDown = 0, bytesUp = 0;
    std::int64_t messages = 0, messagesDown = 0;  ///< both ways; to the client
    double seconds = 0, joules = 0;
    bool operator==(const ClientFigures&) const = default;
};

/// How often a defence has judged an update of one client or worker.
struct JudgedUpdates {
    std::int64_t all = 0, leftOut = 0;
    bool operator==(const JudgedUpdates&) const = default;
};

/// What one rank, a worker or a server, has measured by the end of a run. Reports are computed from these
/// figures, wherever the rank ran.
struct RankFigures {
    Picoseconds firstStepBegan{0}, lastStepEnded{0};    ///< the latter 0 if it completed none
    std::array<double, kBuiltInPhases> phaseSeconds{};  ///< both lanes together
    /// The time in which it sent or received data without computing. A checkpoint may lack it.
    std::optional<double> transferSeconds;
    std::map<Rank, LinkTraffic> sentTo;  ///< both lanes together
    std::vector<FaultHappened> faults;
    std::optional<CompressionTally> compression;
    double compressionErrorSum = 0;  ///< over the steps
    std::int64_t compressionSteps = 0;
    std::optional<std::int64_t> residentBytes;  ///< the peak of its process, if it has one to itself
    // Figures of a stage.
    double peakActivations = 0;
    std::int64_t weightVersions = 0, weightDelay = 0;
    // Figures of a server.
    std::vector<std::int64_t> staleness;  ///< number of gradients by their age in updates
    std::int64_t clockSpread = 0;
    std::vector<ClientFigures> clients;  ///< of a federated run, by client
    std::vector<JudgedUpdates> judged;   ///< by client or worker; empty without a defence
    /// By site, if sites aggregate: the traffic with the server. They are only simulated, so it is never
    /// sent.
    std::vector<ClientFigures> aggregators;
    std::optional<double> epsilon;  ///< that was spent
    /// Rounds with secure noise. Only the host's own server counts them, so they are never sent.
    std::int64_t secureRounds = 0;
    std::optional<MachinePrivacy> machinePrivacy;  ///< never sent either
    std::vector<Rank> privateWorkers;              ///< those that train on their own data; never sent
    std::map<Rank, std::int64_t>
        trainedSamples;  ///< by the worker of a class that hosted the clients; never sent
    /// The longest time from the end of one step to the end of the next. Only simulated workers measure it,
    /// and not after a checkpoint that lacks it.
    std::optional<Picoseconds> slowestStep;
    bool operator==(const RankFigures&) const = default;
};

}  // namespace rondo
