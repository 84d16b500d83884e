#pragma once

#include <QtGlobal>
#include <compare>
#include <optional>

#include "engine/comm/cluster_links.h"
#include "engine/results/measured_class.h"

namespace rondo::ui {

/// One direction of a link between two ranks.
struct LinkId {
    int from = 0, to = 0;
    auto operator<=>(const LinkId&) const = default;  // NOLINT(modernize-use-nullptr): there is no pointer
};

/// What was sent over a link in one direction.
struct LinkCounter {
    qint64 payloadBytes = 0, messages = 0;
};

/// True if the cluster's bandwidths apply to the run's links.
bool hasKnownBandwidth(const RunSpec& spec);

/// The rank whose link an arrow of the picture stands for: the slower end, or else the sender. An arrow to a
/// server is its worker's, because the server's link has an arrow of its own.
int machineBehind(LinkId arrow, const ClusterLinks& links, int workers);

/// The network of a run as the window shows it: that of the settings, or the one measured in a class. Ranks
/// are numbered by RankPlaces.
class LinkCapacities {
  public:
    LinkCapacities() = default;
    explicit LinkCapacities(const RunSpec& spec, MeasuredClass measured = {});

    /// True if cluster() and links() have the real bandwidths of most links.
    bool known() const { return known_; }
    const ClusterSpec& cluster() const { return cluster_; }
    const ClusterLinks& links() const { return links_; }
    /// True if each link carries one message at a time.
    bool takesTurns() const { return takesTurns_; }
    const MeasuredClass& measured() const { return measured_; }
    /// The host for a server; null outside a class.
    const MeasuredMachine* machineOf(int rank) const;

    /// Bytes per second; empty if the link is unlimited, or if no more than a lower bound is known.
    std::optional<double> of(LinkDirection direction) const;
    /// What a click on an arrow means: the shared uplink of a rack or site, or the link of machineBehind().
    NetworkLink behind(LinkId arrow) const;
    /// In a class, all servers share the host's link.
    int ownerOfLink(int rank) const { return machineOf(rank) == &measured_.host ? workers_ : rank; }

  private:
    MeasuredClass measured_;
    ClusterSpec cluster_;
    ClusterLinks links_{cluster_};
    int workers_ = 0, servers_ = 0;
    bool known_ = false, knowsServer_ = false, takesTurns_ = false;
};

}  // namespace rondo::ui
