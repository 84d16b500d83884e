#pragma once

#include <span>
#include <string>
#include <vector>

#include "engine/estimate/delay.h"
#include "engine/spec/run_spec.h"

namespace rondo {

/// What the measurements say about a machine's link, and a simulation cannot know.
struct LinkNotes {
    std::string slowSince = {};  ///< "step 4"; empty if it has not become slower
    double packetLoss = 0;
    /// Only its transfers with this machine were slow, so the two are named as a pair.
    std::string onlyPeer = {};
    bool peerIsFastHost = false;  ///< that peer is the host, which was faster with other machines
};

/// What the wording of a delay must know if the simulated cluster stands for real machines.
struct RealMachines {
    std::vector<std::string> names = {};  ///< by rank; empty if it does not. Or those of clientTitles()
    bool linksAreLowerBounds = false, serverLinkIsLowerBound = false;
    /// What workers without names are called after others have left; empty if each has its rank as number.
    std::vector<std::int32_t> numbers = {};
    std::vector<LinkNotes> links = {};                ///< by rank, and then the host's; may be empty
    std::optional<std::ptrdiff_t> certainSites = {};  ///< set if the sites were measured; the others follow
};

/// Delay::cause for these parts of the cluster that `spec` simulates.
std::string describeCause(std::span<const CausePart> parts, const RunSpec& spec, const RealMachines& real);

/// True if the measurements cannot tell which of two machines has this slow link.
bool isLinkOfPair(const CausePart& part, const RealMachines& real);

}  // namespace rondo
