#pragma once

#include <deque>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <utility>

#include "engine/base/clock.h"
#include "engine/comm/virtual_time/network_model.h"
#include "net/data/fair_nic.h"
#include "net/data/inbox.h"
#include "net/data/link_table.h"

namespace rondo::net {

/// Makes real links as slow as those of a `cluster`: computes when a message leaves and when it arrives, by
/// the same model as virtual time. Each rank models its own network card only. The sender's card is busy
/// while it sends, the receiver's, which learns from the header when the message left, while it receives.
/// Both consider faults of the link that they know of. With fair sharing, a message arrives once both cards
/// have had the bandwidth for it. Ranks that share uplinks or media leave all of this to their LinkTable.
///
/// Any thread; both lanes of a rank share the card. Times are run time.
class Shaper {
  public:
    /// Without a cluster only faults slow the links down.
    Shaper(const std::optional<ClusterSpec>& cluster, int ranks, std::uint64_t seed, Rank self,
           int servers = 0, std::shared_ptr<LinkTable> table = {});
    /// The faults of the links; must exist as long as this object. To be set before the first message.
    void feel(const LinkState& links) { faults_.links = &links; }

    /// Whether messages are delayed by the model. Once true it stays true.
    bool acts() const { return shapes_ || damaged(); }
    bool damaged() const { return faults_.damaged(); }
    bool sharesFairly() const { return fair_.has_value(); }
    const NetworkModel& model() const { return sending_; }
    /// Whether faults may begin at any time.
    bool watches() const { return faults_.links != nullptr; }
    /// The link is cut for good.
    bool cutOff(Rank from, Rank to, Nanoseconds now) const {
        return damaged() && faults_.openFrom(from, to, now) == LinkState::kNeverOpen;
    }

    struct Departure {
        Nanoseconds begin;  ///< the first byte leaves
        Nanoseconds freed;  ///< the last byte has left
        bool lost = false;  ///< the link is cut for good
        /// With fair sharing, `freed` assumes an idle card, and this has the times among the other messages.
        std::shared_ptr<TransferTimes> shared = {};
    };
    Departure depart(Rank to, std::int64_t bytes, Nanoseconds now);

    /// The first byte reaches this card at `first`.
    struct Approach {
        NetworkModel::Departure model;
        Nanoseconds first;
        bool lost() const { return model.lost(); }
    };
    /// To be called in the order in which a sender's messages left.
    Approach approach(Rank from, std::int64_t bytes, Nanoseconds begin);
    /// Keeps the card busy with that message. To be called in the order of `first`. Returns when the last
    /// byte has come.
    Nanoseconds arrive(const Approach& approach);

    /// With fair sharing, this replaces approach() and arrive(). The message arrives `latency` after its
    /// transfer has ended. `times` is null if the link is cut for good.
    struct Reception {
        std::shared_ptr<TransferTimes> times;
        Nanoseconds latency{0};
        Nanoseconds earliestEnd{0};  ///< of the transfer, by slow start
    };
    Reception receiveFairly(Rank from, std::int64_t bytes, Nanoseconds begin);

  private:
    /// Passes on the faults of `links`; none until they are set.
    struct KnownFaults final : LinkState {
        const LinkState* links = nullptr;
        double slowness(Rank from, Rank to, Picoseconds now) const override {
            return damaged() ? links->slowness(from, to, now) : 1;
        }
        Picoseconds openFrom(Rank from, Rank to, Picoseconds now) const override {
            return damaged() ? links->openFrom(from, to, now) : now;
        }
        bool damaged() const override { return links && links->damaged(); }
    };

    struct FairCard {
        ClusterLinks links;
        FairNic out, in;
        double jitterSeconds;
        Random random;
        CongestionWindows windows = {};  ///< by sender
        std::map<std::int32_t, std::shared_ptr<TransferTimes>> latest =
            {};  ///< of the transfers with a window
    };
    Departure departFairly(FairCard& card, Rank to, std::int64_t bytes, Nanoseconds now) const;

    const Rank self_;
    const bool shapes_;
    const std::shared_ptr<LinkTable> table_;
    KnownFaults faults_;
    std::mutex mutex_;
    NetworkModel sending_, receiving_;
    std::optional<FairCard> fair_;
};

/// Messages of one lane that have really arrived, but not yet by the model. One thread.
class ShapedArrivals {
  public:
    explicit ShapedArrivals(std::shared_ptr<Shaper> shaper) : shaper_(std::move(shaper)) {}

    /// False: the link is cut for good, so the message is dropped.
    bool add(ReceivedMessage message);
    /// The sender's card needs until `end` for its message with this number, counted from 0.
    void postpone(Rank from, std::uint32_t number, Nanoseconds end);
    /// Hands out the messages that have arrived by `now`, the earliest first; of several at the same time the
    /// lowest rank's first.
    void release(Nanoseconds now, FunctionRef<void(ReceivedMessage)> out);
    /// When the next message arrives; none: there is no other.
    std::optional<Nanoseconds> next() const;
    bool empty() const { return coming_.empty() && booked_.empty() && shared_.empty(); }

  private:
    /// A message on a fairly shared link.
    struct Shared {
        ReceivedMessage message;
        std::uint32_t number;
        Shaper::Reception reception;
        Nanoseconds sent{0};  ///< when the sender's card is done with it
        Nanoseconds arrival() const {
            return std::max({reception.times->end.load(), sent, reception.earliestEnd}) + reception.latency;
        }
    };
    bool addShared(ReceivedMessage message);
    /// The sender whose next message arrives first. There must be one.
    std::int32_t nextSender() const;

    using Order = std::pair<Nanoseconds, std::int32_t>;  // time, sender
    std::shared_ptr<Shaper> shaper_;
    std::map<std::int32_t, Nanoseconds>
        latest_;  // arrival of each sender's latest first byte: jitter doesn't change the order
    std::multimap<Order, std::pair<ReceivedMessage, Shaper::Approach>>
        coming_;                                         // by the arrival of the first byte
    std::multimap<Order, ReceivedMessage> booked_;       // by the arrival of the last byte
    std::map<std::int32_t, std::deque<Shared>> shared_;  // by sender; no queue is empty
    std::map<std::int32_t, std::uint32_t> received_;     // their number, by sender
};

}  // namespace rondo::net
