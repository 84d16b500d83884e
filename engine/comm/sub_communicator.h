#pragma once

#include <vector>

#include "engine/comm/communicator.h"

namespace rondo {

/// A group of a communicator's ranks, numbered from 0 in the order given, in which collectives run unchanged.
/// All members name the same ranks in the same order. Uses the communicator's thread and deadline; the
/// communicator must outlive it.
class SubCommunicator final : public Communicator {
  public:
    /// std::invalid_argument unless comm's own rank is a member.
    SubCommunicator(Communicator& comm, std::vector<Rank> members);
    /// The ranks first, first + stride, …: `count` of them.
    static SubCommunicator range(Communicator& comm, int first, int count, int stride);

    Communicator& parent() const { return comm_; }
    std::span<const Rank> members() const { return members_; }

    Rank rank() const override { return Rank{own_}; }
    int worldSize() const override { return static_cast<int>(members_.size()); }
    SendTicket beginSend(Rank to, const Parcel& parcel) override;
    void finishSend(SendTicket ticket) override { comm_.finishSend(ticket); }
    void sendBuffered(Rank to, const Parcel& parcel) override {
        comm_.sendBuffered(members_[to.index()], parcel);
    }
    void flushSends() override { comm_.flushSends(); }
    std::int64_t receive(Rank from, Tag tag, FunctionRef<void(ReceivedBytes)> consume) override;
    /// Call it only if no rank outside the group sends with that tag: a message from there throws WrongPeer.
    Rank receiveAny(Tag tag, FunctionRef<void(Rank, ReceivedBytes)> consume) override;
    void setDeadline(std::optional<std::chrono::nanoseconds> deadline) override {
        comm_.setDeadline(deadline);
    }

  private:
    int placeOf(Rank outer) const;  ///< kNone if it isn't a member
    Communicator& comm_;
    std::vector<Rank> members_;
    int own_ = 0;
};

}  // namespace rondo
