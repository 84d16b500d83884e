#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <stdexcept>
#include <string>
#include <string_view>
#include <vector>

#include "engine/base/functions.h"
#include "engine/base/ids.h"

namespace rondo {

/// Floats that are sent or summed: a view of memory that the caller owns, or, in a run with modelled weights,
/// only their number.
class Values {
  public:
    Values() = default;
    Values(std::span<float> floats) : data_(floats.data()), size_(floats.size()) {}
    Values(std::vector<float>& floats) : Values(std::span(floats)) {}
    static Values counted(std::size_t size) {
        Values values;
        values.size_ = size;
        values.counted_ = true;
        return values;
    }

    std::size_t size() const { return size_; }
    /// Whether there is only a number of floats: messages then have sizes but no content, and sums do
    /// nothing.
    bool onlyCounted() const { return counted_; }
    /// Empty when only counted.
    std::span<float> floats() const { return counted_ ? std::span<float>() : std::span(data_, size_); }
    Values sub(std::size_t first, std::size_t count) const {
        return counted_ ? counted(count) : Values(std::span(data_ + first, count));
    }

  private:
    float* data_ = nullptr;
    std::size_t size_ = 0;
    bool counted_ = false;
};

/// A receive gets only messages with an equal tag. Messages between the same two ranks with the same tag keep
/// their order.
using Tag = std::uint32_t;

/// `Data` is the algorithm's own traffic, which is counted; `Control`, such as a barrier before an
/// evaluation, is not.
enum class Traffic : std::uint8_t { Data, Control };

/// A message to be sent. `bytes` may be empty while `payloadBytes` is not: then only the size is sent, which
/// is all a modelled run needs. Bucket, chunk and micro-batch are only for display.
struct Parcel {
    Tag tag = 0;
    std::span<const std::byte> bytes;
    std::int64_t payloadBytes = 0;
    Traffic traffic = Traffic::Data;
    std::int32_t bucket = kNone;
    std::int32_t chunk = kNone;
    std::int32_t microBatch = kNone;
    Carries carries = Carries::Exchange;
};

/// A send that has begun. Pass it to finishSend of the same communicator, once.
struct SendTicket {
    std::uint64_t id = 0;
};

/// Why a message could not be sent or received.
class CommError : public std::runtime_error {
  public:
    enum class Kind { Cancelled, Deadline, PeerGone, Deadlock, WrongSize, WrongPeer, TimeOver };
    CommError(Kind kind, const std::string& what) : std::runtime_error(what), kind_(kind) {}
    Kind kind() const { return kind_; }

  private:
    Kind kind_;
};

using ReceivedBytes = std::span<const std::byte>;

/// The interface that every algorithm is written against: one rank's end of the network, for one of its
/// lanes. Computation and communication each have their own and never see each other's messages.
///
/// Thread: each communicator belongs to the thread or fiber of its lane. Blocking: a call returns when it is
/// done. It throws CommError when the run is cancelled, a deadline passes, a peer is lost, or the network can
/// prove a deadlock; after that it no longer uses the caller's memory.
class Communicator {
  public:
    virtual ~Communicator() = default;
    virtual Rank rank() const = 0;
    virtual int worldSize() const = 0;

    /// Starts to send. Where possible the receiver reads `bytes` in place instead of a copy, so don't change
    /// them before finishSend.
    virtual SendTicket beginSend(Rank to, const Parcel& parcel) = 0;
    virtual void finishSend(SendTicket ticket) = 0;
    /// Like MPI_Bsend, for a rank that sends to several others. If the network's transfers can overlap, it
    /// keeps a copy and returns at once; otherwise this is send(). The message only advances during calls of
    /// this communicator, so call flushSends() before any long computation.
    virtual void sendBuffered(Rank to, const Parcel& parcel) { finishSend(beginSend(to, parcel)); }
    /// Waits until all buffered messages have left.
    virtual void flushSends() {}

    /// Waits for the next message of that sender and tag and passes its bytes to `consume`. They may be the
    /// sender's own memory and are valid during the call only. Returns the payload size.
    virtual std::int64_t receive(Rank from, Tag tag, FunctionRef<void(ReceivedBytes)> consume) = 0;
    /// The same for the first message from any rank (if several have arrived, from the lowest). Returns its
    /// sender.
    virtual Rank receiveAny(Tag tag, FunctionRef<void(Rank, ReceivedBytes)> consume) = 0;

    /// All-reduce by the network library itself (Gloo's): `values` becomes the sum over all ranks. Returns
    /// false and does nothing if the network has none. Every rank calls it with the same sizes. The traffic
    /// is counted as that of a ring, whatever was really sent.
    virtual bool sumOverAll(Values, std::int32_t /*bucket*/) { return false; }

    /// The longest time a call may wait, in wall-clock time, or in virtual time on a virtual network. None:
    /// without limit.
    virtual void setDeadline(std::optional<std::chrono::nanoseconds> deadline) = 0;
};

/// Sends and waits until the bytes may be changed again. If two ranks send to each other this way before
/// either receives, both wait for ever on a network without buffers: use sendReceive there.
void send(Communicator& comm, Rank to, const Parcel& parcel);

/// Receives exactly out.size() bytes; any other size is a WrongSize error.
void receiveInto(Communicator& comm, Rank from, Tag tag, std::span<std::byte> out);

/// Sends to one rank while receiving from another: one step of a ring.
void sendReceive(Communicator& comm, Rank to, const Parcel& parcel, Rank from, Tag tag,
                 FunctionRef<void(ReceivedBytes)> consume);

/// A message with these floats; if there is only their number, with their size alone.
Parcel parcelOf(std::span<const float> values, Tag tag);
Parcel parcelFrom(const Values& values, Tag tag);

// A network may buffer messages, so a send can end before the message is received. A sender that has to know
// that it was received waits for a receipt: an empty message back, under a tag derived from the message's
// own. Tags below 2²⁸ can have one.

inline constexpr Tag kFirstReceipt = 0x8000'0000, kTagsWithReceipt = 0x1000'0000;

constexpr Tag receiptFor(Tag tag) {
    return kFirstReceipt + tag;
}
/// A rank that waits for this tag waits until its own message has been received.
constexpr bool isReceipt(Tag tag) {
    return tag >= kFirstReceipt && tag < kFirstReceipt + kTagsWithReceipt;
}

}  // namespace rondo
