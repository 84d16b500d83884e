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
    /// Called when a message has left. It has arrived at `arrival + holds`.
    using OnSent = std::function<void(std::uint32_t message, const NetworkModel::Departure&)>;
    FlowConnections(Scheduler& scheduler, FlowRoutes& routes, OnSent onSent)
        : scheduler_(scheduler), routes_(routes), onSent_(std::move(onSent)) {}
    virtual ~FlowConnections() = default;

    void send(Rank from, Rank to, std::int64_t bytes, std::uint32_t message);
    /// Drops all messages that have not left.
    void cancel();

  private:
    struct Connection {
        Rank from, to;
        std::vector<std::pair<std::uint32_t, std::int64_t>> waiting = {};  ///< messages and their bytes
        std::optional<SharedLinks::FlowId> flow = {};
        Picoseconds latency{0}, lastArrival{0};
    };
    /// Sends the connection's first message, or waits until its route opens.
    void happen(std::uint32_t connection) override;
    void flowEnded(std::uint32_t connection, Picoseconds begin) override;
    void flowCarried(std::uint32_t connection, Picoseconds begin, double bytesPerSecond) override;

    Scheduler& scheduler_;
    FlowRoutes& routes_;
    const OnSent onSent_;
    std::vector<Connection> connections_;
    std::unordered_map<std::uint64_t, std::uint32_t> indices_;  ///< by both ranks
};

}  // namespace rondo
