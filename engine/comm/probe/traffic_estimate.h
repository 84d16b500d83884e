#pragma once

#include <optional>
#include <span>
#include <vector>

#include "engine/comm/probe/link_estimate.h"

namespace rondo {

/// What the training traffic has shown about a machine's link.
struct LinkFinding {
    LinkEstimate link;
    std::optional<std::int64_t> slowSince =
        {};           ///< the slice from which it has been slower than in the probe
    double loss = 0;  ///< the fraction of its packets, if that is notable
    /// Set if the transfers with only this machine have become slower. The cause may lie anywhere between
    /// them.
    std::optional<int> onlyPeer = {};
    bool peerWasFaster = false;  ///< with other machines, so its own link is not the cause
};

struct NetworkFindings {
    std::vector<LinkFinding> machines;
    std::vector<SharedUplink> uplinks;
    std::optional<double> medium = {};
    /// The slice from which some transfers have been slower than the probe and packet loss explain.
    std::optional<std::int64_t> slowSince = {};
};

/// Corrects the probe's estimate with the run's transfers, which are sorted by slice. The host is the last
/// machine.
///
/// Faster traffic raises a rate, and a site whose uplink it exceeds is no longer certain.
///
/// A backlogged transfer is explained if a link on its way is full. If it has been unexplained since some
/// slice up to `latestChange`, one of these links has become slower. A link that has recently carried much
/// more is ruled out, and of the rest, the fewest machines are blamed that explain all such transfers.
/// Workers whose transfers with the host have become similarly slow at about the same time may share an
/// uplink instead, so they form a site that is not certain. Slow transfers between workers do not show who is
/// behind an uplink, so they remain slow connections unless one machine explains them.
NetworkFindings estimateFromTraffic(const NetworkEstimate& probe, std::span<const TransferSlice> transfers,
                                    std::int64_t latestChange);

}  // namespace rondo
