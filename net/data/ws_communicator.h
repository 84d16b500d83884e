#pragma once

#include <array>
#include <atomic>
#include <boost/asio/executor_work_guard.hpp>
#include <deque>
#include <exception>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <vector>

#include "engine/comm/communicator.h"
#include "engine/comm/in_pieces.h"
#include "engine/comm/links.h"
#include "engine/comm/transfer_log.h"
#include "net/data/link_monitor.h"
#include "net/data/peer_connection.h"
#include "net/data/shaper.h"
#include "net/data/ws_network.h"

namespace rondo::net {

inline constexpr const char* kLinkCut = "the link between them is permanently cut";

/// One lane of a WsNetwork: its connections, the messages that have arrived on them, and the io_context that
/// runs while the lane's thread is in one of the calls here.
class WsCommunicator final : public Communicator,
                             public PiecewiseReceiver,
                             public ConnectionOwner,
                             public LogsTransfers {
  public:
    struct Options {
        Rank rank;
        int worldSize = 1;
        std::uint32_t generation = 0;
        Lane lane = Lane::Compute;
        DataLimits limits;
        std::function<Nanoseconds()> now;
        std::shared_ptr<Shaper> shaper;  ///< null: links are never slowed down or cut
        std::shared_ptr<LinkMonitor> monitor = std::make_shared<LinkMonitor>(rank, worldSize);
        double slowMotion = 1;              ///< real time divided by run time
        DeferredPeers* deferred = nullptr;  ///< null: all connections are added before the first call
    };
    explicit WsCommunicator(Options options);
    ~WsCommunicator() override;

    /// Adds the connection that leads to these ranks.
    void add(const std::vector<Rank>& peers, bool dialled, std::unique_ptr<WebSocket> connection);

    /// Any thread. The lane's thread does the work the next time that it waits.
    void perform(std::function<void()> work);

    Rank rank() const override { return options_.rank; }
    int worldSize() const override { return options_.worldSize; }
    SendTicket beginSend(Rank to, const Parcel& parcel) override;
    void finishSend(SendTicket ticket) override;
    void sendBuffered(Rank to, const Parcel& parcel) override;
    void flushSends() override;
    /// Waits until every message is in the kernel or has failed.
    void settle();
    std::int64_t receive(Rank from, Tag tag, FunctionRef<void(ReceivedBytes)> consume) override;
    std::int64_t receiveInPieces(Rank from, Tag tag, FunctionRef<void(const Piece&)> consume) override;
    void receiveInPlace(Rank from, Tag tag, std::span<std::byte> out) override;
    Rank receiveAny(Tag tag, FunctionRef<void(Rank, ReceivedBytes)> consume) override;
    void setDeadline(std::optional<std::chrono::nanoseconds> deadline) override { deadline_ = deadline; }

    /// Tells every peer, after all other messages, that this rank has ended.
    void sendEnd();
    /// Waits until the peers have received everything, or until that time.
    void drain(std::chrono::steady_clock::time_point until);
    /// Any thread.
    void cancel(const std::string& why);

    TrafficMeter meter;
    DeliveryObserver* observer = nullptr;

  private:
    using Time = std::chrono::steady_clock::time_point;
    struct Peer {
        PeerConnection* connection = nullptr;
        bool gone = false;
        bool settled = false;  ///< it is gone, and the sends to it have been marked as done or failed
        std::string why;
        std::uint32_t sharedSends = 0;  ///< data messages sent to it with fair sharing
        /// When its latest messages were on their way, if it has not been told yet.
        Nanoseconds arrivingFrom{0}, arrivingUntil{0};
    };

    /// The message that a call receives in pieces or in place, during that call.
    struct Wanted {
        Rank from;
        Tag tag;
        std::span<std::byte> place;  ///< for the whole message; empty: it goes through placeForPieces_
        FunctionRef<void(const Piece&)> consume;
        PeerConnection* by = nullptr;  ///< the connection on which it is arriving
        std::exception_ptr failure;    ///< thrown by `consume`, which isn't called any more
    };

    // ConnectionOwner.
    bool mayComeFrom(Rank from, const PeerConnection& by) const override;
    MessageBuffer takeBuffer(std::size_t size) override { return pool_.take(size); }
    std::optional<std::span<std::byte>> placeForPieces(PeerConnection& by,
                                                       const FrameHeader& header) override;
    void piece(std::size_t at, std::size_t whole, std::span<const std::byte> bytes) override;
    void arrived(PeerConnection& by, ReceivedMessage message) override;
    void gone(Rank rank, const std::string& why) override;
    void broken(PeerConnection& connection, const std::string& why) override;
    void released(PendingSend& message) override;

    // Waiting.
    /// Opens the connection to a deferred peer.
    void requireConnection(Rank other);
    /// Runs the io_context until `done`; false if that isn't so at `until`. `wakeAt`: when to ask `done`
    /// again.
    bool runUntil(FunctionRef<bool()> done, std::optional<Time> until,
                  std::optional<Nanoseconds> wakeAt = {});
    /// Reads one message of each connection that may have one; false: none may.
    bool readConnections();
    /// Whether to run the io_context although there are messages to read.
    bool mustPoll();
    /// Moves messages that have arrived by the model to the inbox, and sets the timer for the next one, or
    /// for `alsoAt`.
    void takeModelled(std::optional<Nanoseconds> alsoAt);
    /// Updates the monitor a few times a second, but only while the lane's thread is waiting here.
    void monitorLinks();
    std::optional<Time> deadlineOfCall() const;
    void throwIfCancelled();
    [[noreturn]] void throwAfterWithdrawal(CommError::Kind kind, const std::string& what);
    void withdrawAll();

    // Sending.
    FrameHeader headerFor(Rank to, const Parcel& parcel) const;
    PendingSend& newSend();
    void finishBuffered(std::size_t index);
    void post(PendingSend& message);
    /// Sends a header without a body, which is about the messages to `to`.
    PendingSend& postNote(Rank to, std::uint8_t carries, std::uint32_t tag = 0, Nanoseconds time = {});
    /// With fair sharing, tells the receivers of messages that newer ones have slowed down.
    void announceDelays();
    /// Only the receiver knows how long its own NIC has delayed a message. It says so with its reply, because
    /// the sender is sure to read that.
    void reportArrivals(Rank to);
    void forgetWhenSent(PendingSend& note);
    /// True once the shaped links have carried its last byte. It takes over delays by other processes.
    bool hasLeft(PendingSend& message) const;
    void awaitSpareBandwidth();
    bool mustWaitForLink(Rank to, Nanoseconds begin) const;
    void sendToSelf(const FrameHeader& header, ReceivedBytes body);

    // Receiving.
    /// Reports how long a receive that was `called` at that time waited for the message's departure.
    void logWait(Nanoseconds called, const FrameHeader& header);
    Nanoseconds lastWritten_{0};  ///< when the kernel last took the end of a message
    enum class Hopeless { No, SenderGone, InboxFull };
    /// Waits for a message that `take` finds. `hopeless` says why it can't come any more, if so; `sender`
    /// names the rank that should send it.
    ReceivedMessage await(FunctionRef<std::optional<ReceivedMessage>()> take,
                          FunctionRef<Hopeless()> hopeless, FunctionRef<std::string()> sender);
    ReceivedMessage awaitFrom(Rank from, Tag tag);
    std::int64_t receiveWanted(Wanted wanted);
    std::span<std::byte> placeOf(const Wanted& wanted);
    std::int64_t deliver(ReceivedMessage message, FunctionRef<void(Rank, ReceivedBytes)> consume);

    /// Messages are delayed by the model of the links.
    bool modelsLinks() const { return modelled_ && options_.shaper->acts(); }
    bool sharesFairly() const { return options_.shaper && options_.shaper->sharesFairly(); }
    bool cutOff(Rank from, Rank to) const {
        return modelsLinks() && options_.shaper->cutOff(from, to, options_.now());
    }
    bool cancelled() const { return cancelled_.load(std::memory_order_acquire); }
    Peer& peer(Rank rank) { return peers_[rank.index()]; }
    LinkMonitor::Link& link(Rank rank) const { return options_.monitor->link(rank, options_.lane); }

    const Options options_;
    asio::io_context context_{1};
    asio::executor_work_guard<asio::io_context::executor_type> work_;
    std::vector<Peer> peers_;
    std::vector<std::unique_ptr<PeerConnection>> connections_;
    Inbox inbox_;
    std::optional<ShapedArrivals> modelled_;
    asio::steady_timer modelTimer_, monitorTimer_;
    BufferPool pool_;

    std::optional<Wanted> wanted_;
    std::vector<std::byte> placeForPieces_;
    std::uint64_t turn_ = 0, polledAt_ = 0;
    Time busyAt_{};  ///< when a message was read or written last
    std::optional<std::chrono::nanoseconds> deadline_;

    std::deque<PendingSend> allSends_;
    std::vector<PendingSend*> freeSends_;
    std::vector<PendingSend*> sends_;  ///< begun and not finished
    struct Buffered {
        PendingSend* message;
        MessageBuffer copy;
    };
    std::vector<Buffered> buffered_;  ///< those of sends_ that nobody has a ticket for
    struct Held {
        Nanoseconds until;
        PendingSend* message;
    };
    std::vector<Held> held_;  ///< those of sends_ that wait until a cut link is restored
    std::uint64_t lastTicket_ = 0;
    bool hasRequest_ = false;  ///< receiveAny() was called after the last sendBuffered()

    std::atomic<bool> cancelled_ = false;
    std::mutex cancelMutex_;
    std::string cancelWhy_;
};

struct WsNetwork::Impl {
    Rank rank;
    int worldSize = 1;
    std::array<std::unique_ptr<WsCommunicator>, 2> lanes;  ///< null: not connected
    std::mutex routesMutex;
    std::map<Rank, PeerRoute> routes;
    std::shared_ptr<Shaper> shaper;  ///< the rank's network card, shared by its lanes
    std::shared_ptr<LinkMonitor> monitor;
    bool sentEnd = false;
    std::shared_ptr<void> rendezvous;  ///< adds connections to the lanes, so it must end first
    WsCommunicator& at(Lane lane);
};

}  // namespace rondo::net
