#include "engine/comm/lane_recorder.h"

#include <algorithm>
#include <utility>

#include "engine/base/pulse.h"

namespace rondo {

namespace {
constexpr std::size_t kBatch = 512;  // small enough that long steps are shown before they end
}

Span LaneRecorder::spanOf(Phase phase, Picoseconds begin, Picoseconds end) {
    Span span;
    span.stamp = sequence_.stamp(nanosecondsOf(end));
    span.phase = phase;
    span.lane = lane_;
    span.step = step_;
    span.bucket = bucket_;
    span.begin = nanosecondsOf(begin);
    span.microBatch = microBatch_;
    span.chunk = chunk_;
    if (phase == Phase::Wait || phase == Phase::Synchronise) span.peer = awaited_;
    return span;
}

void LaneRecorder::add(Event event) {
    waiting_.push_back(std::move(event));
    if (waiting_.size() >= kBatch || runtime_.slowed()) flush();
}

void LaneRecorder::record(Phase phase, Picoseconds begin, Picoseconds end, bool fused) {
    Pulse::beat();
    // The clock of a rank elsewhere may have been read while the run was paused, and is then ahead.
    begin = std::min(begin, end);
    seconds_[static_cast<std::size_t>(builtInPhaseOf(phase))] += secondsOf(end - begin);
    if (!wanted_) return;
    Span span = spanOf(phase, begin, end);
    span.fused = fused;
    add(span);
}

void LaneRecorder::beginExchange(Communicator& comm) {
    exchangeBegin_ = runtime_.now();
    if (auto* logs = dynamic_cast<LogsTransfers*>(&comm)) {
        log_ = &logs->openTransferLog(exchangeBegin_);
        return;
    }
    log_ = &ownLog_;
    ownLog_.open(exchangeBegin_, TransferLog::Unreported::Transfer);
    ownLog_.setInseparable();
}

Picoseconds LaneRecorder::endExchange(std::optional<Phase> phase) {
    const Picoseconds end = runtime_.now(), duration = std::max(end - exchangeBegin_, Picoseconds{0});
    if (phase) seconds_[static_cast<std::size_t>(*phase)] += secondsOf(duration);
    const auto parts = log_->close(end);
    // In real time, a call that returns at once still takes up to 1 µs.
    if (duration > std::chrono::microseconds(1) || runtime_.virtualTime())
        recordParts(parts, log_->separable());
    return duration;
}

void LaneRecorder::recordBlockedBy(LaneRecorder& communication, Picoseconds begin, Picoseconds end) {
    seconds_[static_cast<std::size_t>(Phase::Wait)] += secondsOf(std::max(end - begin, Picoseconds{0}));
    ownLog_.open(begin, TransferLog::Unreported::Waiting);
    for (const ExchangePart& part : communication.transfers_)
        ownLog_.received(part.begin, part.end, part.peer);
    communication.transfers_.clear();
    recordParts(ownLog_.close(end), std::exchange(communication.separated_, true));
}

void LaneRecorder::recordParts(std::span<const ExchangePart> parts, bool separated) {
    separated_ = separated_ && separated;
    for (const ExchangePart& part : parts) {
        publish(part, separated);
        if (!part.transfer) continue;
        transferSeconds_ += secondsOf(part.end - part.begin);
        if (lane_ == Lane::Communication) transfers_.push_back(part);
    }
}

void LaneRecorder::publish(const ExchangePart& part, bool separated) {
    if (!wanted_ || nanosecondsOf(part.end) <= nanosecondsOf(part.begin)) return;
    Span span = spanOf(part.transfer ? Phase::Synchronise : Phase::Wait, part.begin, part.end);
    span.transferOnly = part.transfer && separated;
    if (!part.transfer && awaited_.value == kNone) span.peer = part.peer;
    add(span);
}

void LaneRecorder::delivered(const Delivery& delivery) {
    if (delivery.from >= countFrom_) receivedBytes_ += delivery.payloadBytes;
    if (!wanted_) return;
    Message message;
    message.stamp = sequence_.stamp(delivery.end);
    message.from = delivery.from;
    message.to = delivery.to;
    message.payloadBytes = delivery.payloadBytes;
    message.wireBytes = delivery.wireBytes;
    message.step = step_;
    message.bucket = delivery.bucket;
    message.chunk = delivery.chunk;
    message.begin = delivery.begin;
    message.microBatch = delivery.microBatch;
    message.carries = delivery.carries;
    add(message);
}

void LaneRecorder::flush() {
    if (waiting_.empty()) return;
    sink_.publish(waiting_);
    waiting_.clear();
}

}  // namespace rondo
