#include "net/data/peer_connection.h"

#include <sys/socket.h>

#include <algorithm>
#include <boost/asio/post.hpp>
#include <utility>

#include "engine/base/platform/descriptors.h"

namespace rondo::net {

namespace {
constexpr std::int64_t kMostCounted = std::int64_t{1} << 50;

/// Bytes of a long message that must have arrived before it is read on. More at a time means fewer wake-ups,
/// reads and acknowledgements, and this much still stays in a core's own cache until it is used.
constexpr std::size_t kBatch = std::size_t{256} << 10;
constexpr std::size_t kBatchedFrom = std::size_t{128} << 10;
constexpr std::size_t kAligned = 64;
}  // namespace

PeerConnection::PeerConnection(std::unique_ptr<WebSocket> connection, asio::io_context& context,
                               ConnectionOwner& owner, const Options& options)
    : connection_(std::move(connection)), context_(context), owner_(owner), options_(options) {
    connection_->socket.attach(context);
}

PeerConnection::~PeerConnection() = default;

std::int64_t PeerConnection::wireBytes(std::int64_t body, bool masked) {
    const std::int64_t message = body + static_cast<std::int64_t>(FrameHeader::kBytes);
    return message +
           static_cast<std::int64_t>(FrameStart::bytesFor(static_cast<std::uint64_t>(message), masked));
}

// Receiving.

void PeerConnection::readOn() {
    readMessage();
    // Only now: what has arrived may tell why the peer has hung up.
    if (writeFailed_ && !mayHaveMore()) failAll();
}

void PeerConnection::readMessage() {
    using End = FrameReader::Progress::End;
    mayHaveMore_ = false;
    while (open_ && !mayHaveMore_) {
        if (!incoming_ && early_ > options_.limits.early) {
            paused_ = true;
            return;
        }
        const auto room = incoming_ ? incoming_->room.subspan(incoming_->got)
                                    : std::span<std::byte>(head_).subspan(headGot_);
        const auto [end, bytes] = connection_->reader.read(room);
        (incoming_ ? incoming_->got : headGot_) += bytes;
        if (auto wanted = connection_->reader.takeAnswer()) answer(std::move(*wanted));
        if (end == End::Failed) return readFailed();
        if (end == End::OfSocket || end == End::OfTurn) {
            if (incoming_ && !incoming_->complete()) progressed();
            mayHaveMore_ = end == End::OfTurn;
            if (!mayHaveMore_ && incoming_ && options_.awaitedBytes)
                *options_.awaitedBytes =
                    receivedBytes() +
                    static_cast<std::int64_t>(incoming_->size - incoming_->at - incoming_->got);
            if (!mayHaveMore_) waitForMore();
            return;
        }
        if (incoming_)
            bodyCame(end == End::OfMessage);
        else
            headerCame(end == End::OfMessage);
    }
}

void PeerConnection::headerCame(bool messageIsOver) {
    if (connection_->reader.text()) return refuse(CloseCode::WrongKind, "it sent text instead of data");
    const auto header = decodeFrameHeader(std::span(head_).first(std::exchange(headGot_, 0)));
    const auto bad = [&](const std::string& what) { refuse(CloseCode::Unreadable, "it sent " + what); };
    if (!header) return bad("a bad header: " + header.error());
    if (header->kind != FrameHeader::Kind::Data) return bad("a frame that isn't data");
    if (header->carries > static_cast<std::uint8_t>(Carries::PartialSums) &&
        header->carries < kMessagesArrived)
        return bad("a message of unknown payload type " + std::to_string(header->carries));
    if (header->generation != options_.generation)
        return bad("a message of generation " + std::to_string(header->generation) + ", expected " +
                   std::to_string(options_.generation));
    if (header->to != options_.self.value ||
        header->communicationLane != (options_.lane == Lane::Communication))
        return bad("a message for another rank or lane");
    if (!owner_.mayComeFrom(Rank{header->from}, *this))
        return bad("a message that claims to be from rank " + std::to_string(header->from));
    // A message that is only counted has no body.
    if (header->payloadBytes >
        static_cast<std::uint64_t>(header->counted ? kMostCounted : options_.limits.longestMessage))
        return refuse(CloseCode::TooBig, "it sent a message of " + std::to_string(header->payloadBytes) +
                                             " bytes; the limit is " +
                                             std::to_string(options_.limits.longestMessage));
    Incoming& incoming = incoming_.emplace(*header);
    const bool empty = header->counted || header->payloadBytes == 0;
    if (empty != messageIsOver) return bad("a message whose length differs from its header");
    if (empty) return messageDone();
    incoming.size = static_cast<std::size_t>(header->payloadBytes);
    if (const auto place = owner_.placeForPieces(*this, *header)) {
        incoming.inPieces = true;
        incoming.room = place->first(std::min(place->size(), incoming.size));
    } else {
        // A peer can announce more than it sends, but pages that nothing is written to take no memory.
        incoming.body = owner_.takeBuffer(incoming.size);
        incoming.room = incoming.body.bytes();
    }
}

void PeerConnection::bodyCame(bool messageIsOver) {
    if (incoming_->complete() != messageIsOver)
        return refuse(CloseCode::Unreadable, "it sent a message whose length differs from its header");
    progressed();
    if (messageIsOver) messageDone();
}

void PeerConnection::progressed() {
    if (incoming_->inPieces) deliverPiece();
    if (!incoming_->complete() && !incoming_->place.empty()) moveToPlace();
}

bool PeerConnection::deliverInPieces(Rank from, Tag tag, std::span<std::byte> place, bool whole) {
    if (!open_ || !incoming_ || incoming_->size == 0 || incoming_->inPieces ||
        incoming_->header.from != from.value || incoming_->header.tag != tag ||
        (whole && place.size() != incoming_->size))
        return false;
    incoming_->inPieces = true;
    incoming_->place = place;
    progressed();
    return true;
}

void PeerConnection::deliverPiece() {
    Incoming& incoming = *incoming_;
    std::size_t fresh = incoming.got - incoming.delivered;
    if (!incoming.complete()) {
        const bool full = incoming.got == incoming.room.size();
        if (fresh < kBatch && !full && incoming.place.empty()) return;
        fresh -= fresh % kAligned;
    }
    if (fresh > 0 || incoming.complete())
        owner_.piece(incoming.at + incoming.delivered, incoming.size,
                     incoming.room.subspan(incoming.delivered, fresh));
    incoming.delivered += fresh;
    if (!incoming.complete() && incoming.got == incoming.room.size()) {
        incoming.at += incoming.got;
        incoming.got = incoming.delivered = 0;
        incoming.room = incoming.room.first(std::min(incoming.room.size(), incoming.size - incoming.at));
    }
}

/// Receives the rest of the message into the place that its receiver has named. The few bytes that weren't
/// delivered yet are copied there.
void PeerConnection::moveToPlace() {
    Incoming& incoming = *incoming_;
    const auto kept = incoming.room.subspan(incoming.delivered, incoming.got - incoming.delivered);
    const bool forWhole = incoming.place.size() == incoming.size;
    incoming.at += forWhole ? 0 : incoming.delivered;
    const std::size_t begin = forWhole ? incoming.delivered : 0;
    incoming.room = std::exchange(incoming.place, {});
    incoming.room = incoming.room.first(std::min(incoming.room.size(), incoming.size - incoming.at));
    std::copy(kept.begin(), kept.end(), incoming.room.begin() + static_cast<std::ptrdiff_t>(begin));
    incoming.delivered = begin;
    incoming.got = begin + kept.size();
}

void PeerConnection::waitForMore() {
    const bool isLong = incoming_ && incoming_->size >= kBatchedFrom && !connection_->socket.tls();
    wakeAfter(isLong ? std::clamp<std::size_t>(incoming_->room.size() - incoming_->got, 1, kBatch) : 1);
    if (std::exchange(waitsForMore_, true)) return;
    connection_->socket.whenItCan(connection_->reader.wants(), [this](const boost::system::error_code&) {
        waitsForMore_ = false;
        if (open_) readOn();  // which finds the error, if there is one
    });
}

/// The kernel wakes the thread when that many bytes have arrived, when it can take no more, or when the
/// connection ends.
void PeerConnection::wakeAfter(std::size_t bytes) {
    const int wanted = static_cast<int>(bytes);
    if (wanted == wakesAfter_) return;
    wakesAfter_ = wanted;
    ::setsockopt(connection_->socket.socket().native_handle(), SOL_SOCKET, SO_RCVLOWAT, &wanted,
                 sizeof wanted);
}

void PeerConnection::messageDone() {
    if (options_.awaitedBytes) *options_.awaitedBytes = 0;
    Incoming incoming = std::move(*incoming_);
    incoming_.reset();
    mayHaveMore_ = true;
    if (incoming.header.carries == kRankHasEnded)
        return owner_.gone(Rank{incoming.header.from}, "it has finished");
    ReceivedMessage message{incoming.header, std::move(incoming.body)};
    message.wireBytes = wireBytes(static_cast<std::int64_t>(incoming.size), !options_.dialled);
    message.consumed = incoming.inPieces;
    early_ += message.weight();
    owner_.arrived(*this, std::move(message));
}

void PeerConnection::madeRoom(std::int64_t weight) {
    early_ -= weight;
    if (paused_ && early_ <= options_.limits.early) {
        paused_ = false;
        mayHaveMore_ = true;
    }
}

void PeerConnection::readFailed() {
    const FrameReader::Failure& failure = *connection_->reader.failure();
    if (failure.closeCode)
        refuse(static_cast<CloseCode>(*failure.closeCode), failure.why);
    else
        end(failure.why);
}

// Sending.

void PeerConnection::send(PendingSend& message) {
    if (!open_ || writeFailed_) {
        message.state = PendingSend::State::Failed;
        return;
    }
    message.state = PendingSend::State::Waiting;
    queue_.push_back(&message);
    write();
}

void PeerConnection::write() {
    using State = PendingSend::State;
    using Took = FrameWriter::Took;
    while (open_ && !waitsForRoom_ && !writeFailed_) {
        FrameWriter& writer = connection_->writer;
        if (!writer.within()) {
            if (!queue_.empty() && queue_.front()->state == State::Writing) release(State::Done);
            if (answer_) {
                beingAnswered_ = std::exchange(answer_, std::nullopt);
                writer.begin(beingAnswered_->opcode, {}, beingAnswered_->payload);
            } else if (!queue_.empty()) {
                PendingSend& message = *queue_.front();
                message.state = State::Writing;
                writer.begin(Opcode::Binary, message.header, message.body);
            } else {
                return;
            }
        }
        switch (writer.write()) {
            case Took::All:
                break;
            case Took::SocketIsFull:
                return waitForRoom();
            case Took::Failed:
                writeFailed_ = mayHaveMore_ = true;
        }
    }
}

void PeerConnection::waitForRoom() {
    waitsForRoom_ = true;
    connection_->socket.whenItCan(SocketOutcome::Wants::ToWrite, [this](const boost::system::error_code&) {
        waitsForRoom_ = false;
        write();  // which finds the error, if there is one
    });
}

/// Of several pings only the last one needs an answer (RFC 6455, 5.5.3).
void PeerConnection::answer(FrameReader::Answer answer) {
    answer_ = std::move(answer);
    write();
}

void PeerConnection::release(PendingSend::State state) {
    PendingSend& message = *queue_.front();
    queue_.pop_front();
    message.state = state;
    owner_.released(message);
}

void PeerConnection::failAll() {
    while (!queue_.empty()) release(PendingSend::State::Failed);
}

void PeerConnection::withdraw(PendingSend& message) {
    if (message.state == PendingSend::State::Waiting) {
        std::erase(queue_, &message);
        message.state = PendingSend::State::Failed;
        owner_.released(message);
    } else if (message.state == PendingSend::State::Writing) {
        message.abandoned = true;
        message.body = {};
        end("a message was aborted in transit");
    }
}

bool PeerConnection::drained() const {
    if (!open_) return true;
    return platform::unacknowledgedBytes(connection_->socket.socket().native_handle()).value_or(0) == 0;
}

// Closing.

void PeerConnection::end(const std::string& why) {
    if (!std::exchange(open_, false)) return;
    incoming_.reset();
    connection_->socket.close();
    owner_.broken(*this, why);
    asio::post(context_, [this] { failAll(); });
}

void PeerConnection::refuse(CloseCode code, const std::string& why) {
    if (!open_) return;
    if (connection_->writer.within()) return end(why);
    open_ = false;
    incoming_.reset();
    connection_->sendClose(code, why);
    connection_->dropUntilEnd(static_cast<std::size_t>(options_.limits.early),
                              [connection = connection_.get()] { connection->socket.close(); });
    owner_.broken(*this, why);
    asio::post(context_, [this] { failAll(); });
}

}  // namespace rondo::net
