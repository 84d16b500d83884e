#pragma once

#include <functional>
#include <optional>
#include <unordered_map>
#include <vector>

#include "engine/comm/virtual_time/flow_routes.h"
#include "engine/comm/virtual_time/network_model.h"

namespace rondo {

/// Sends a run's messages as flows over shared links. Like a TCP connection, each ordered pair of ranks sends
/// one message at a time, so messages keep their order. Thread: the scheduler's.
class FlowConnections final : private SharedLinks::Sender, private Scheduler::Target {
  public:
    using OnMessage = std::function<void(std::uint32_t message, const NetworkModel::Departure&)>;
    /// `onSent` is called when a message has left its sender, and `onLastHop` when it has also left the
    /// relay, if there is one. It then arrives at `arrival + holds`.
    FlowConnections(Scheduler& scheduler, FlowRoutes& routes, OnMessage onSent, OnMessage onLastHop)
        : scheduler_(scheduler),
          routes_(routes),
          onSent_(std::move(onSent)),
          onLastHop_(std::move(onLastHop)) {}
    virtual ~FlowConnections() = default;

    void send(Rank from, Rank to, std::int64_t bytes, std::uint32_t message);
    bool overlapsSends() const { return routes_.overlapsSends(); }
    /// Drops all messages that have not left.
    void cancel();
    /// When the message that is leaving for `to` is expected to have left; 0 if there is none.
    Picoseconds expectedEnd(Rank from, Rank to) const;
    /// Of the connections on which this rank sends.
    CongestionWindows windowsOf(Rank from) const;
    void setWindows(Rank from, CongestionWindows windows);
    CongestionWindow& windowOf(Rank from, Rank to, bool afterRelay = false) {
        return windows_[from.value][2 * to.value + (afterRelay ? 1 : 0)];
    }

  private:
    struct Waiting {  // NOLINT(bugprone-exception-escape): paths have equal capacities, so moving one fits
        std::uint32_t message;
        std::int64_t bytes;
        // For a message at the relay: its route from there, and when it began to leave its sender.
        std::optional<FlowRoutes::Route> onward = {};
        Picoseconds departed{0};
    };
    /// A relayed pair of ranks has one for each hop.
    struct Connection {
        Rank from, to;
        std::vector<Waiting> waiting = {};
        std::optional<SharedLinks::FlowId> flow = {};
        Picoseconds latency{0}, lastArrival{0};
        std::optional<LinkTerms> longPath = {};
    };
    void enqueue(Rank from, Rank to, const Waiting& message);
    /// Sends the connection's first message, or waits until its route opens.
    void happen(std::uint32_t connection) override;
    /// How much longer than its flow, which ends now, slow start holds back the first message.
    Picoseconds slowStartDelay(const Connection& connection, Picoseconds begin);
    void flowEnded(std::uint32_t connection, Picoseconds begin) override;
    void flowCarried(std::uint32_t connection, Picoseconds begin, double bytesPerSecond) override;

    Scheduler& scheduler_;
    FlowRoutes& routes_;
    const OnMessage onSent_, onLastHop_;
    std::vector<Connection> connections_;
    std::unordered_map<std::uint64_t, std::uint32_t> indices_;     ///< by both ranks and the hop
    std::unordered_map<std::int32_t, CongestionWindows> windows_;  ///< by sender, and by receiver and hop
};

}  // namespace rondo
