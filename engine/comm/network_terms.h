#pragma once

#include <limits>

#include "engine/spec/run_spec.h"

namespace rondo {

/// One kind of link in the α-β model.
struct LinkTerms {
    double latency = 0;  ///< α, seconds
    double bytesPerSecond =
        std::numeric_limits<double>::infinity();  ///< β; infinity: messages are pure delay
    double seconds(double bytes) const { return latency + bytes / bytesPerSecond; }
    static LinkTerms slower(const LinkTerms& a, const LinkTerms& b);
};

/// The network of the α-β model. If network cards differ, the slowest counts everywhere: predicted seconds
/// are exact where all are equal, and an estimate otherwise.
struct NetworkTerms {
    int ranks = 1;
    LinkTerms link;
    int groupSize = 0;  ///< neighbouring ranks with fast links between them; 0: no groups
    LinkTerms between;  ///< from group to group
    LinkTerms linkOf(int a, int b) const {
        return groupSize > 0 && a / groupSize != b / groupSize ? between : link;
    }
    /// Whether messages cross between groups.
    bool grouped() const { return groupSize > 0 && groupSize < ranks; }
    /// The slowest link there is.
    LinkTerms slowest() const { return grouped() ? between : link; }
    /// How long a rank's card is busy sending `bytes` to each other rank. Counted for a rank of the smallest
    /// group, which sends most over the slow links.
    double busyToAll(double bytes) const;
};

/// The terms of the modelled cluster in the settings. Only cards that some rank has count.
NetworkTerms networkTermsOf(const ClusterSpec& cluster, int ranks);

}  // namespace rondo
