#pragma once

#include <array>
#include <atomic>
#include <cstdint>
#include <deque>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "net/data/fair_nic.h"
#include "net/data/inbox.h"
#include "net/data/ws_network.h"
#include "net/websocket/websocket.h"
#include "net/wire/frame.h"

namespace rondo::net {

/// A message that is being sent. The bytes at `body` belong to the caller and must stay until it is done.
struct PendingSend {
    std::array<std::byte, FrameHeader::kBytes> header{};
    std::span<const std::byte> body;
    enum class State : std::uint8_t { Waiting, Writing, Done, Failed } state = State::Waiting;
    std::uint64_t id = 0;
    Rank to;
    Nanoseconds freed{0};  ///< when the sender's network card is free again, by the model
    /// With fair sharing: its times, which `freed` follows, and its number among the messages to `to`.
    std::shared_ptr<TransferTimes> shared;
    std::uint32_t number = 0;
    bool abandoned =
        false;  ///< its sender has given up: can be reused as soon as it isn't being written any more
};

/// What a connection needs of its lane, and tells it.
class ConnectionOwner {
  public:
    /// Whether this connection leads to that rank.
    virtual bool mayComeFrom(Rank from, const class PeerConnection& by) const = 0;
    virtual MessageBuffer takeBuffer(std::size_t size) = 0;
    /// The memory for the pieces of this message, if a caller is waiting for it in pieces; none: it is
    /// received as a whole. The memory must stay until the message is complete.
    virtual std::optional<std::span<std::byte>> placeForPieces(PeerConnection& by,
                                                               const FrameHeader& header) = 0;
    /// A piece of such a message, which begins at byte `at`; `whole`: the length of the message. Lengths are
    /// multiples of 64, except that of the last piece.
    virtual void piece(std::size_t at, std::size_t whole, std::span<const std::byte> bytes) = 0;
    virtual void arrived(PeerConnection& by, ReceivedMessage message) = 0;
    /// That rank has ended; all its messages have arrived.
    virtual void gone(Rank rank, const std::string& why) = 0;
    /// The connection has ended, so the ranks that it leads to are gone.
    virtual void broken(PeerConnection& connection, const std::string& why) = 0;
    /// Written or failed; it can be reused.
    virtual void released(PendingSend& message) = 0;

  protected:
    ~ConnectionOwner() = default;
};

/// One connection of a lane. Writes messages one after the other. Reads messages until DataLimits::early are
/// waiting, and stops after each one: its receiver gets it at once, and can provide the place for the next
/// one. Every header is checked.
///
/// Thread: the lane's; callbacks run in the lane's io_context.
class PeerConnection {
  public:
    struct Options {
        Rank self;
        std::uint32_t generation = 0;
        Lane lane = Lane::Compute;
        bool dialled = false;  ///< so what this side sends is masked
        DataLimits limits;
        /// If set, it gets what receivedBytes() will be once an incomplete message has arrived, and then 0.
        std::atomic<std::int64_t>* awaitedBytes = nullptr;
    };
    /// `connection`: detached from its io_context.
    PeerConnection(std::unique_ptr<WebSocket> connection, asio::io_context& context, ConnectionOwner& owner,
                   const Options& options);
    ~PeerConnection();

    /// More messages may have arrived: true at the beginning and after each message. The io_context doesn't
    /// tell of them.
    bool mayHaveMore() const { return open_ && mayHaveMore_; }
    /// Reads to the end of a message, or what has arrived of it. Afterwards the io_context tells of more.
    void readOn();

    void send(PendingSend& message);
    /// The memory of the message won't be used any more. If part of it is in the kernel, the connection ends.
    void withdraw(PendingSend& message);
    /// A message of that weight was taken out of the inbox.
    void madeRoom(std::int64_t weight);
    /// Delivers the message that is being received in pieces from now on, if it has that sender and tag;
    /// false: it hasn't. `whole`: `place` takes the whole message, which must have exactly that length.
    bool deliverInPieces(Rank from, Tag tag, std::span<std::byte> place, bool whole);

    bool open() const { return open_; }
    /// It isn't read because too many messages are waiting.
    bool paused() const { return paused_; }
    /// Everything to be sent is in the kernel.
    bool idle() const { return queue_.empty(); }
    /// As the kernel counts them, whether they have been read or not.
    std::int64_t receivedBytes() const {
        return static_cast<std::int64_t>(connection_->socket.receivedBytes().value_or(0));
    }
    /// The kernel has sent everything, and the peer has confirmed it.
    bool drained() const;
    /// How many bytes travel for a body of this length, as sent by this side.
    std::int64_t wireBytes(std::int64_t body) const { return wireBytes(body, options_.dialled); }
    static std::int64_t wireBytes(std::int64_t body, bool masked);

    /// Ends the connection: the ranks at the other end count as gone for that reason.
    void end(const std::string& why);
    /// The same, because the peer has broken the protocol; a close frame tells it.
    void refuse(CloseCode code, const std::string& why);

  private:
    /// The message that is being received, into `room`: as a whole, or in pieces.
    struct Incoming {
        explicit Incoming(const FrameHeader& received) : header(received) {}
        FrameHeader header;
        MessageBuffer body;  ///< for a message that is received as a whole
        std::span<std::byte> room;
        std::size_t size = 0;  ///< of the message
        std::size_t at = 0;    ///< where `room` begins in it
        std::size_t got = 0;   ///< bytes in `room`
        bool inPieces = false;
        std::size_t delivered = 0;   ///< bytes of `room`
        std::span<std::byte> place;  ///< where the rest is to go, once what is in `room` was delivered
        bool complete() const { return at + got == size; }
    };
    void readMessage();
    void headerCame(bool messageIsOver);
    void bodyCame(bool messageIsOver);
    void progressed();
    void deliverPiece();
    void moveToPlace();
    void waitForMore();
    void wakeAfter(std::size_t bytes);
    void messageDone();
    void readFailed();
    void answer(FrameReader::Answer answer);
    void write();
    void waitForRoom();
    void release(PendingSend::State state);
    void failAll();

    std::unique_ptr<WebSocket> connection_;
    asio::io_context& context_;
    ConnectionOwner& owner_;
    const Options options_;
    bool open_ = true, paused_ = false, mayHaveMore_ = true, waitsForMore_ = false;

    std::array<std::byte, FrameHeader::kBytes> head_{};
    std::size_t headGot_ = 0;
    std::optional<Incoming> incoming_;
    int wakesAfter_ = 1;      ///< bytes that must have arrived before the kernel wakes this thread
    std::int64_t early_ = 0;  ///< weight of the messages that wait in the inbox

    std::deque<PendingSend*> queue_;  ///< the first one is being written if its state says so
    std::optional<FrameReader::Answer> answer_, beingAnswered_;
    bool waitsForRoom_ = false, writeFailed_ = false;
};

}  // namespace rondo::net
