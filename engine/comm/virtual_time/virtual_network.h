#pragma once

#include <array>
#include <functional>
#include <memory>
#include <vector>

#include "engine/comm/communicator.h"
#include "engine/comm/links.h"
#include "engine/comm/ring_shortcut.h"
#include "engine/comm/virtual_time/network_model.h"
#include "engine/comm/virtual_time/scheduler.h"
#include "engine/events/event.h"

namespace rondo {

class FlowConnections;
class FlowRoutes;
class VirtualCommunicator;

/// Messages between fibers in virtual time. Contents are copied, so a sender continues as soon as its card is
/// free, whether or not the message has been received. `Control` traffic takes no time.
class VirtualNetwork final : private Scheduler::Target {
  public:
    /// With `routes`, which must outlive the network, messages are flows over shared links instead of
    /// following `model`.
    VirtualNetwork(Scheduler& scheduler, NetworkModel model, int worldSize, FlowRoutes* routes = nullptr);
    ~VirtualNetwork();

    Communicator& communicator(Rank rank, Lane lane);
    const TrafficMeter& meter(Rank rank, Lane lane) const;
    void observe(Rank rank, Lane lane, DeliveryObserver* observer);
    /// When the rank's card is free again. For receiving: after the last message that the rank has taken.
    CardTimes card(Rank rank) const;
    /// Sets when a rank's card is free. Call it before the first message.
    void startAt(Rank rank, const CardTimes& times);
    /// Visits the `Data` messages that have been sent and not yet received.
    void forEachInFlight(FunctionRef<void(Rank from, Rank to, ReceivedBytes)> visit) const;
    /// Takes the messages that have not left yet off the shared links.
    void cancelFlows();
    /// See VirtualStart::mayComputeRings. Call it before observe().
    void computeRingsWhile(std::function<bool()> allowed, int observedRanks) {
        mayComputeRings_ = std::move(allowed);
        observedRanks_ = observedRanks;
    }

  private:
    friend class VirtualCommunicator;
    struct InFlight {
        Rank from, to;
        Lane lane;
        Tag tag;
        Traffic traffic;
        std::int32_t bucket, chunk, microBatch;
        Carries carries;
        std::int64_t payloadBytes;
        std::vector<float> content;  // floats, so that receivers may add from it in place
        std::size_t contentBytes;
        NetworkModel::Departure departure;
        Picoseconds arrived;
    };

    /// The ring that ranks are entering on one lane. None can leave it before all have entered.
    struct OpenRing {
        std::size_t members = 0;  ///< that have entered
        bool computed = false;    ///< decided by the first of them
        std::vector<Picoseconds> entered;
        std::vector<FiberId> fibers;
        std::vector<std::vector<Delivery>> received;  ///< by observed rank, until it wakes
    };

    bool enterRing(Rank rank, Lane lane, const RingPass& pass);
    /// Counts the traffic of a ring that all ranks have entered, and wakes each when it has finished.
    void finishRing(OpenRing& ring, Lane lane, const RingPass& pass);
    void happen(std::uint32_t message) override;  // first byte is at the receiver's card
    std::uint32_t newMessage();
    VirtualCommunicator& endOf(Rank rank, Lane lane) const {
        return *ends_[rank.index() * 2 + static_cast<std::size_t>(lane)];
    }

    Scheduler& scheduler_;
    NetworkModel model_;
    std::unique_ptr<FlowConnections> flows_;
    std::vector<std::unique_ptr<VirtualCommunicator>> ends_;  // rank · 2 + lane
    std::vector<Picoseconds> taken_;  // by rank: when the last message it took had arrived
    std::vector<InFlight> messages_;
    std::vector<std::uint32_t> free_;
    std::function<bool()> mayComputeRings_;
    int observedRanks_ = 0;
    std::array<OpenRing, 2> rings_;  // by lane
};

}  // namespace rondo
