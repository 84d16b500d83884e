#pragma once

#include <deque>
#include <functional>
#include <map>
#include <optional>
#include <vector>

#include "engine/comm/virtual_time/network_model.h"
#include "engine/comm/virtual_time/scheduler.h"
#include "engine/outside/script/call_matcher.h"

namespace rondo {

/// The single-port model of the textbooks: a message occupies its sender's outgoing and its receiver's
/// incoming port for α + S/β, and starts when both are free. If latency left the ports free, as it does in
/// VirtualNetwork, posting all messages at once would beat every well-known algorithm. The durations are
/// those of NetworkModel.
class PortNetwork final : private Scheduler::Target {
  public:
    struct Transfer {
        std::shared_ptr<const PostedCall> sender, receiver;
        std::int64_t bytes = 0;
        std::function<void(std::int64_t round)> onArrival;
        /// Until it starts, this is the latest round that either end had waited for before its call.
        std::int64_t round = 0;
        Picoseconds begin{0}, end{0};  ///< while it is queued, `begin` is when it became ready
    };
    struct Observer {
        std::function<void(const Transfer&)> started, arrived;
    };

    PortNetwork(Scheduler& scheduler, const RunSpec& spec, Observer observer);
    virtual ~PortNetwork() = default;
    void send(Transfer transfer);

    /// The number of messages through the busiest port.
    std::int64_t busiestPortMessages() const;
    /// The length of the longest chain of messages, each of which waited for the previous one or for its
    /// port. Messages that are posted together between the same two ranks share a round.
    std::int64_t rounds() const { return rounds_; }
    /// The part of the messages' time that is latency.
    double latencyFraction() const { return wireSeconds_ > 0 ? latencySeconds_ / wireSeconds_ : 0; }

  private:
    struct PortUse {
        std::int64_t messages = 0, round = 0;
        Rank lastPeer{kNone};

        std::int64_t nextRoundWith(Rank peer) const { return peer == lastPeer ? round : round + 1; }
    };
    struct Ports {
        std::optional<Transfer> sending;
        bool receiving = false;
        std::map<Rank, std::deque<Transfer>> queued;  ///< by receiver
        PortUse outgoing, incoming;
    };
    void happen(std::uint32_t sender) override;
    void scheduleDispatch();
    void dispatch();
    void start(Rank from, Rank to);

    Scheduler& scheduler_;
    NetworkModel model_;
    Observer observer_;
    std::vector<Ports> ports_;
    bool dispatchScheduled_ = false;
    std::int64_t rounds_ = 0;
    double wireSeconds_ = 0, latencySeconds_ = 0;
};

}  // namespace rondo
