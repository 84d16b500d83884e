#pragma once

#include <span>
#include <vector>

#include "engine/base/functions.h"
#include "engine/base/ids.h"
#include "engine/estimate/delay.h"
#include "engine/spec/run_spec.h"

namespace rondo {

struct BytesBetween {
    Rank from, to;
    double bytes = 0;
};

/// The links that several machines share, and that the run uses: the servers', the uplinks and the media.
/// `others` are ranked with them. First comes the one whose bytes need the most time. Without `traffic`,
/// each pair of the strategy exchanges the same amount.
std::vector<CausePart> busiestLinks(const RunSpec& spec, std::span<const CausePart> others = {},
                                    std::span<const BytesBetween> traffic = {});
/// True for the kinds of link that busiestLinks() finds.
bool isSharedLink(const CausePart& part);

/// Multiplies the bandwidth of these links.
ClusterSpec withFasterLinks(ClusterSpec cluster, std::span<const CausePart> links, double factor);
/// A factor after which a link limits nothing.
inline constexpr double kUnlimitedFactor = 1e12;
inline constexpr double kUnlimitedRate = 1e12;  ///< in Gbit/s or GFLOP/s
ClusterSpec withUnlimitedBandwidth(ClusterSpec cluster);
/// Kinds of client device keep their own latency.
ClusterSpec withoutLatency(ClusterSpec cluster);

/// The one link of `ranking` whose doubling saves two fifths of what doubling every link of the cluster
/// saves, or else the shortest start of the ranking that does. Empty if even all of them do not, or if
/// doubling every link saves no more than `negligible`. `saving` simulates a changed cluster.
std::vector<CausePart> limitingLinks(std::span<const CausePart> ranking, const ClusterSpec& cluster,
                                     double negligible, FunctionRef<double(const ClusterSpec&)> saving);

}  // namespace rondo
