#pragma once

#include <array>
#include <map>
#include <optional>
#include <span>
#include <utility>
#include <vector>

#include "engine/comm/probe/transfer_slice.h"

namespace rondo {

/// The goodput from one machine to another during one round of the probe.
struct ProbeFlow {
    int from = 0, to = 0;
    double bytesPerSecond = 0;
    bool saturated = false;  ///< the network limited it, rather than a CPU or TCP's slow start
    double backlog = 1;      ///< the fraction of the round for which the kernel confirms that
    std::int64_t segments = 0, lost = 0;
    double roundTrip = 0;  ///< the shortest, in seconds; 0 if it is unknown
};
/// Flows that ran at the same time.
struct ProbeRound {
    std::vector<ProbeFlow> flows;
    bool disjoint = false;  ///< on a switch, no two of them would share a link
};

double totalGoodput(const ProbeRound& round);

/// The link through which the workers of a site reach the host and all other machines.
struct SharedUplink {
    std::array<double, 2> rates = {};            ///< in bytes per second, out of the site and into it
    bool isCertain = true;                       ///< otherwise the workers' own links may be slow instead
    std::array<bool, 2> isLimit = {true, true};  ///< otherwise that rate is only a lower bound

    /// The higher of the rates that are limits; 0 if neither is one.
    double fastestLimit() const;
};
struct ProbedSite {
    std::vector<int> workers;
    SharedUplink uplink;
};
struct ProbedSites {
    std::vector<ProbedSite> found;
    std::vector<int> untried;  ///< workers that may belong to one of them
};

/// The capacity of a machine's link, in bytes per second. Both directions are 0 if no flow used it.
struct LinkEstimate {
    double up = 0, down = 0;
    bool atLeast = true;                   ///< something else limited all of its flows
    std::optional<std::size_t> site = {};  ///< an index into NetworkEstimate::uplinks
    double peerRoundTrip = 0;  ///< in seconds, to most of the workers that it has met; 0 if it is unknown
    /// The highest rates that flows reached, up and down, if one direction is only assumed to equal the
    /// other.
    std::optional<std::array<double, 2>> reached = {};
};
struct NetworkEstimate {
    std::vector<LinkEstimate> machines;
    std::optional<double> medium;                               ///< bytes per second that all flows share
    std::map<std::pair<int, int>, TransferCounts> losses = {};  ///< the segments of the flows, by their ends
    std::vector<SharedUplink> uplinks = {};
};

/// A link's capacity is the most that it carried in a round. That is only a lower bound, unless one of its
/// peers in such a round had capacity to spare. Directions that differ by less than 1.5× are taken to be
/// equal. There is a shared medium if disjoint flows together fall well short of their links, although the
/// kernel had data waiting for each of them. Flows across the uplink of a site say nothing about the
/// links at their ends.
NetworkEstimate estimateLinks(int machines, std::span<const ProbeRound> rounds,
                              const ProbedSites& probed = {});

/// The median of the measured links' slower directions; 0 if there is none. It leaves out the last one, the
/// host's.
double typicalLinkRate(std::span<const LinkEstimate> machines);

}  // namespace rondo
