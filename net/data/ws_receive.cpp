// The receiving half of WsCommunicator.
#include <algorithm>
#include <boost/asio/post.hpp>
#include <cstring>
#include <stdexcept>
#include <utility>

#include "net/data/ws_communicator.h"

namespace rondo::net {

namespace {

/// A piece of this size stays in a core's own cache between the kernel's copy and its use.
constexpr std::size_t kPieceBytes = std::size_t{256} << 10;

std::string rankName(Rank rank) {
    return "rank " + std::to_string(rank.value);
}

}  // namespace

// Called by the connections.

bool WsCommunicator::mayComeFrom(Rank from, const PeerConnection& by) const {
    return from.value >= 0 && from.value < options_.worldSize && peers_[from.index()].connection == &by &&
           !peers_[from.index()].gone;
}

void WsCommunicator::arrived(PeerConnection& by, ReceivedMessage message) {
    message.at = options_.now();
    message.turn = turn_;
    ++link(Rank{message.header.from}).received;
    if (const FrameHeader& header = message.header; header.carries == kMessagePostponed) {
        if (modelled_) modelled_->postpone(Rank{header.from}, header.tag, Nanoseconds(header.begin));
        return by.madeRoom(message.weight());
    }
    if (const FrameHeader& header = message.header; header.carries == kMessagesArrived) {
        // It was read from another machine's clock.
        const Nanoseconds end = std::clamp(Nanoseconds(header.begin), Nanoseconds{0}, message.at);
        transfers_.sent(end - std::chrono::microseconds(header.tag), end, Rank{header.from});
        return by.madeRoom(message.weight());
    }
    if (modelsLinks() && !message.header.control && !message.consumed) {
        const std::int64_t weight = message.weight();
        if (!modelled_->add(std::move(message))) by.madeRoom(weight);
        return;
    }
    inbox_.put(std::move(message));
}

void WsCommunicator::gone(Rank rank, const std::string& why) {
    Peer& left = peer(rank);
    if (std::exchange(left.gone, true)) return;
    left.why = why;
    link(rank).closed = true;
    // Runs after the callbacks for messages that were sent to it before.
    asio::post(context_, [this, rank] { peer(rank).settled = true; });
}

void WsCommunicator::broken(PeerConnection& connection, const std::string& why) {
    for (Rank rank{0}; rank.value < options_.worldSize; ++rank.value) {
        if (peer(rank).connection != &connection) continue;
        link(rank).broken = !link(rank).closed;
        gone(rank, why);
    }
}

// Whole messages.

ReceivedMessage WsCommunicator::await(FunctionRef<std::optional<ReceivedMessage>()> take,
                                      FunctionRef<Hopeless()> hopeless, FunctionRef<std::string()> sender) {
    throwIfCancelled();
    const Nanoseconds called = options_.now();
    std::optional<ReceivedMessage> message;
    Hopeless end = Hopeless::No;
    runUntil(
        [&] {
            // In this order: messages that came before their sender had gone are still delivered.
            message = take();
            if (!message && (!modelled_ || modelled_->empty())) end = hopeless();
            return message || end != Hopeless::No || cancelled();
        },
        deadlineOfCall());
    if (message) {
        if (PeerConnection* by = peer(Rank{message->header.from}).connection) by->madeRoom(message->weight());
        logWait(called, message->header);
        return std::move(*message);
    }
    throwIfCancelled();
    const std::string waits = rankName(options_.rank) + " is waiting for " + sender();
    if (end == Hopeless::SenderGone) throwAfterWithdrawal(CommError::Kind::PeerGone, waits);
    if (end == Hopeless::InboxFull)
        throwAfterWithdrawal(CommError::Kind::Deadlock,
                             waits + ", but its receive buffer is full of other messages (" +
                                 std::to_string(options_.limits.early) + " bytes)");
    throwAfterWithdrawal(CommError::Kind::Deadline, waits + ", which sent nothing before the deadline");
}

void WsCommunicator::logWait(Nanoseconds called, const FrameHeader& header) {
    // The departure was read from another machine's clock.
    const Nanoseconds departed = std::max(called, std::min(Nanoseconds(header.begin), options_.now()));
    // Until its own messages were written, the rank was sending. If that took until after the departure, it
    // was blocked by a peer that wasn't reading yet.
    const Nanoseconds idleFrom = lastWritten_ <= departed ? std::max(called, lastWritten_) : called;
    transfers_.waited(idleFrom, departed, Rank{header.from});
}

ReceivedMessage WsCommunicator::awaitFrom(Rank from, Tag tag) {
    if (from.value < 0 || from.value >= options_.worldSize)
        throw std::invalid_argument("there is no " + rankName(from));
    requireConnection(from);
    const Peer& sender = peer(from);
    return await([&] { return inbox_.take(from, tag); },
                 [&] {
                     if (!sender.connection) return Hopeless::No;
                     if (sender.gone || cutOff(from, options_.rank)) return Hopeless::SenderGone;
                     return sender.connection->paused() ? Hopeless::InboxFull : Hopeless::No;
                 },
                 [&] {
                     if (sender.gone) return rankName(from) + ", which is gone: " + sender.why;
                     return rankName(from) +
                            (cutOff(from, options_.rank) ? std::string(", and ") + kLinkCut : std::string());
                 });
}

std::int64_t WsCommunicator::receive(Rank from, Tag tag, FunctionRef<void(ReceivedBytes)> consume) {
    return deliver(awaitFrom(from, tag), [&](Rank, ReceivedBytes bytes) { consume(bytes); });
}

Rank WsCommunicator::receiveAny(Tag tag, FunctionRef<void(Rank, ReceivedBytes)> consume) {
    hasRequest_ = true;
    ReceivedMessage message = await([&] { return inbox_.takeAny(tag); },
                                    [&] {
                                        bool others = false, allPaused = true;
                                        for (std::size_t i = 0; i < peers_.size(); ++i) {
                                            const Peer& one = peers_[i];
                                            if (!one.connection || one.gone) continue;
                                            if (cutOff(Rank{static_cast<std::int32_t>(i)}, options_.rank))
                                                continue;
                                            others = true;
                                            allPaused = allPaused && one.connection->paused();
                                        }
                                        if (!others) return Hopeless::SenderGone;
                                        return allPaused ? Hopeless::InboxFull : Hopeless::No;
                                    },
                                    [] { return std::string("any rank, but all of them are gone"); });
    const Rank from{message.header.from};
    deliver(std::move(message), consume);
    return from;
}

std::int64_t WsCommunicator::deliver(ReceivedMessage message,
                                     FunctionRef<void(Rank, ReceivedBytes)> consume) {
    const FrameHeader& header = message.header;
    const Rank from{header.from};
    struct GiveBack {
        BufferPool& pool;
        MessageBuffer& buffer;
        ~GiveBack() { pool.giveBack(std::move(buffer)); }
    };
    try {
        const GiveBack giveBack{pool_, message.body};
        consume(from, message.body.bytes());
    } catch (...) {
        withdrawAll();
        throw;
    }
    const auto payload = static_cast<std::int64_t>(header.payloadBytes);
    if (observer && !header.control) {
        const Nanoseconds begin(header.begin);
        observer->delivered({from, options_.rank, payload, message.wireBytes, header.bucket, header.chunk,
                             begin, std::max(begin, message.at), header.microBatch,
                             static_cast<Carries>(header.carries)});
    }
    return payload;
}

// Messages in pieces, or in place.

std::int64_t WsCommunicator::receiveInPieces(Rank from, Tag tag, FunctionRef<void(const Piece&)> consume) {
    return receiveWanted({from, tag, {}, consume});
}

void WsCommunicator::receiveInPlace(Rank from, Tag tag, std::span<std::byte> out) {
    receiveWanted({from, tag, out, [&](const Piece& piece) {
                       if (piece.whole != out.size())
                           throw CommError(CommError::Kind::WrongSize,
                                           rankName(from) + " sent " + std::to_string(piece.whole) +
                                               " bytes to " + rankName(options_.rank) + ", which expected " +
                                               std::to_string(out.size()));
                       // Unless the kernel has copied it there already.
                       if (!piece.bytes.empty() && piece.bytes.data() != out.data() + piece.at)
                           std::memcpy(out.data() + piece.at, piece.bytes.data(), piece.bytes.size());
                   }});
}

std::int64_t WsCommunicator::receiveWanted(Wanted wanted) {
    const Rank from = wanted.from;
    const Tag tag = wanted.tag;
    const auto asOnePiece = [&](ReceivedBytes bytes) { wanted.consume({bytes.size(), 0, bytes}); };
    // A message that arrives by the model arrives as a whole.
    if (modelsLinks() || from == options_.rank || from.value < 0 || from.value >= options_.worldSize)
        return receive(from, tag, asOnePiece);
    requireConnection(from);
    if (inbox_.has(from, tag)) return receive(from, tag, asOnePiece);
    wanted_ = wanted;
    ReceivedMessage message;
    try {
        PeerConnection* connection = peer(from).connection;
        wanted_->by = connection;
        if (!connection->deliverInPieces(from, tag, placeOf(*wanted_), !wanted_->place.empty()))
            wanted_->by = nullptr;
        message = awaitFrom(from, tag);
        wanted_->by = nullptr;
        if (wanted_->failure) {
            const std::exception_ptr failure = wanted_->failure;
            withdrawAll();
            std::rethrow_exception(failure);
        }
    } catch (...) {
        PeerConnection* by = wanted_->by;
        wanted_.reset();
        // Part of the message was handed out, so it can't be received again.
        if (by) by->end("a message was aborted in transit");
        throw;
    }
    wanted_.reset();
    const bool consumed = message.consumed;
    return deliver(std::move(message), [&](Rank, ReceivedBytes bytes) {
        if (!consumed) asOnePiece(bytes);
    });
}

std::optional<std::span<std::byte>> WsCommunicator::placeForPieces(PeerConnection& by,
                                                                   const FrameHeader& header) {
    if (!wanted_ || wanted_->by || modelsLinks() || header.from != wanted_->from.value ||
        header.tag != wanted_->tag || inbox_.has(wanted_->from, wanted_->tag))
        return std::nullopt;
    // A message of another length than its place is received elsewhere, and refused once it is complete.
    if (!wanted_->place.empty() && wanted_->place.size() != header.payloadBytes) return std::nullopt;
    wanted_->by = &by;
    return placeOf(*wanted_);
}

std::span<std::byte> WsCommunicator::placeOf(const Wanted& wanted) {
    if (!wanted.place.empty()) return wanted.place;
    placeForPieces_.resize(kPieceBytes);
    return placeForPieces_;
}

void WsCommunicator::piece(std::size_t at, std::size_t whole, std::span<const std::byte> bytes) {
    if (wanted_->failure) return;
    try {
        wanted_->consume({whole, at, bytes});
    } catch (...) {
        wanted_->failure = std::current_exception();
    }
}

}  // namespace rondo::net
