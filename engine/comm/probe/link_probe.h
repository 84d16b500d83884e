#pragma once

#include <cstdint>
#include <functional>
#include <set>
#include <span>

#include "engine/comm/communicator.h"
#include "engine/comm/probe/link_estimate.h"

namespace rondo {

// Measures the links of a class in at most 11 short rounds, however many machines it has. The host is the
// last rank. It sends to all workers, they all send to it, and then every machine sends to the next. Finally,
// within groups of three, each worker in turn sends to the others and receives from them. If some workers may
// share an uplink, further rounds follow (site_search.h). net/PROTOCOL.md has the messages.

/// True if these two of `ranks` ranks need a connection for the probe.
bool areProbePartners(int a, int b, int ranks);

/// One rank's part in the probe.
struct ProbeRank {
    Communicator& comm;
    std::function<double()> now;  ///< in seconds, by this machine's own clock
    /// The partners whose connection does not simply cross the two links: they are on this computer, or the
    /// host relays between them.
    std::set<int> indirect = {};
    /// The kernel's totals for a partner, if it has any. Null in a simulation, where no CPU is ever busy.
    std::function<std::optional<TransferCounts>(int)> transferredTo = {};
    bool reachesWorkersByRelayOnly = false;
};

struct ProbeResult {
    NetworkEstimate network;
    std::int64_t bytes = 0;  ///< that all ranks sent
};

/// What has crossed between the host and one worker.
struct LinkProof {
    struct Direction {
        double bytes = 0;
        ProbeFlow fastest = {};
        bool covers(std::int64_t wanted) const { return bytes > 0 && bytes >= static_cast<double>(wanted); }
    };
    Direction up, down;
    bool covers(std::int64_t bytes) const { return up.covers(bytes) && down.covers(bytes); }
};

// These throw CommError, also for an invalid message.
/// `roundTrips` are the seconds between the host and each worker. `computers` numbers the workers' computers;
/// if it is empty, each has its own.
ProbeResult leadProbe(const ProbeRank& host, std::span<const double> roundTrips,
                      std::span<const int> computers = {});
/// The host's part in a probe of one worker. It continues `proof` for a few seconds at most.
void proveLink(const ProbeRank& host, double roundTrip, std::int64_t bytes, LinkProof& proof);
void followProbe(const ProbeRank& worker);

}  // namespace rondo
