#pragma once

#include <optional>
#include <span>
#include <vector>

#include "engine/base/functions.h"
#include "engine/estimate/delay.h"
#include "engine/spec/run_spec.h"

namespace rondo {

/// An uplink or a medium of a site.
struct SiteLink {
    CausePart part;
    double load = 0;  ///< the time that it needs if each pair of the strategy exchanges one byte
};

/// The links of the sites that a run uses, the busiest first. Empty unless the sites have an effect.
std::vector<SiteLink> busiestSiteLinks(const RunSpec& spec);
/// Up to three links one by one. More become one part for the uplinks and one for the media, whose value is 0
/// unless they have the same bandwidth.
std::vector<CausePart> partsOfSiteLinks(std::span<const SiteLink> links);
/// Multiplies the bandwidth of these links.
ClusterSpec withFasterSiteLinks(ClusterSpec cluster, std::span<const SiteLink> links, double factor);
/// A factor after which a link limits nothing.
inline constexpr double kUnlimitedFactor = 1e12;

/// What the sites' cost is compared with, in seconds.
struct OtherDelays {
    double step = 0;
    double network = 0;  ///< what all limits of bandwidth cost, including those of the sites
    double longest = 0;  ///< of the other causes
};

/// The fewest busiest links that explain what the sites cost and outweigh the other causes, with the time
/// that a step saves without their limits. `saving` simulates that for a changed `cluster`. Empty unless the
/// sites cost more than half of what the network does.
std::optional<Delay> siteDelay(const RunSpec& spec, const ClusterSpec& cluster, const OtherDelays& others,
                               FunctionRef<double(const ClusterSpec&)> saving);

}  // namespace rondo
