#pragma once

#include <optional>
#include <span>
#include <vector>

#include "engine/comm/probe/link_estimate.h"

namespace rondo {

/// Machines that reach the host and all others through one slow uplink.
struct SecondSwitch {
    std::vector<bool> behind;  ///< by machine
    double bytesPerSecond = 0;

    bool isCrossedBy(const ProbeFlow& flow) const {
        return behind[static_cast<std::size_t>(flow.from)] != behind[static_cast<std::size_t>(flow.to)];
    }
};

/// The most that each machine has sent or received in a round.
std::vector<double> highestLoads(std::size_t machines, std::span<const ProbeRound> rounds);

/// In the round in which every machine sends to the next, the flows across an uplink are slow. Following the
/// ring from the host, each slow flow therefore changes sides. Returns the division that this gives for each
/// clear gap between the rates, with the most that crossed it in any round. Slow links at single machines
/// give such divisions too.
std::vector<SecondSwitch> possibleSecondSwitches(int machines, std::span<const ProbeRound> rounds);

/// The division whose machines, on both sides, have each carried much more than they could send across
/// together.
std::optional<SecondSwitch> findSecondSwitch(int machines, std::span<const ProbeRound> rounds);

}  // namespace rondo
