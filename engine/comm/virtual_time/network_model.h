#pragma once

#include <optional>
#include <span>
#include <vector>

#include "engine/base/clock.h"
#include "engine/base/random.h"
#include "engine/comm/cluster_links.h"
#include "engine/comm/communicator.h"
#include "engine/comm/links.h"
#include "engine/comm/slow_start.h"
#include "engine/spec/run_spec.h"

namespace rondo {

/// When a network card is free again in each direction.
struct CardTimes {
    Picoseconds send{0}, receive{0};
    CongestionWindows windows = {};  ///< of its long connections, with fair sharing
    bool operator==(const CardTimes&) const = default;
};

/// The α-β network of virtual time. Each rank has a full-duplex network card with one queue for sending and
/// one for receiving. A message of S bytes occupies its sender's card for S/β and, beginning α later, its
/// receiver's for S/β (cut-through: an idle path takes α + S/β). Between unlike cards the lower bandwidth and
/// the longer latency count. Two cards of a rank used together act as one with the sum of their bandwidths: a
/// message is split in their ratio R, R/(1+R) and 1/(1+R), so that both parts end at the same time. A message
/// over a cut link leaves when the link is back and doesn't occupy the card meanwhile. On a degraded link
/// latency and transmission are stretched by its factor.
///
/// A server with a link of its own is behind a buffering switch: a message occupies that link only for as
/// long as the link itself needs, however slow the other end is.
class NetworkModel {
  public:
    /// `links`, if given, must outlive the model. The last `servers` ranks are servers.
    NetworkModel(const ClusterSpec& cluster, int ranks, std::uint64_t seed, const LinkState* links = nullptr,
                 int servers = 0);

    struct Departure {
        Picoseconds begin;    ///< first byte leaves
        Picoseconds freed;    ///< last byte has left: the sender's memory may be changed
        Picoseconds arrival;  ///< first byte is at the receiver's card
        Picoseconds holds;    ///< how long it holds the receiver's card
        bool lost() const { return arrival == LinkState::kNeverOpen; }
        static Departure never() { return {.arrival = LinkState::kNeverOpen}; }
    };
    /// Reserves the sender's card from `now` on. Call in order of time. If the link is cut for good, the
    /// result is lost() and nothing is reserved.
    Departure depart(Rank from, Rank to, std::int64_t bytes, Picoseconds now);
    /// Reserves the receiver's card when the first byte arrives; returns when the last byte has. Call in
    /// order of time.
    Picoseconds arrive(Rank to, const Departure& departure);
    Picoseconds sendFree(Rank from) const { return cards_[from.index()].send; }
    /// Sets when a rank's card is free. Call it before the first message.
    void startAt(Rank rank, const CardTimes& times) { cards_[rank.index()] = times; }
    /// Time of one message on an idle network.
    Picoseconds idleTime(Rank from, Rank to, std::int64_t bytes) const;
    LinkTerms pathBetween(Rank from, Rank to) const { return cluster_.between(from.value, to.value); }
    /// With fair sharing, a server's reply waits if the earlier ones to `receivers` already fill its link.
    /// Perfectly fair shares would keep the workers of an asynchronous server in lockstep, whereas real
    /// connections drift apart. Returns the index of the reply to wait for.
    std::optional<std::size_t> replyToAwait(Rank server, std::span<const Rank> receivers) const;

  private:
    const LinkState* links_;
    ClusterLinks cluster_;
    std::vector<CardTimes> cards_;
    Picoseconds jitter_;
    std::optional<Picoseconds> pureDelay_;  // cluster.times.message_ms
    Random random_;
};

}  // namespace rondo
