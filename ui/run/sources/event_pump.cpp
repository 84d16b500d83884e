#include "ui/run/sources/event_pump.h"

#include <QDeadlineTimer>
#include <algorithm>
#include <iterator>
#include <utility>

namespace rondo::ui {

namespace {

bool concernsRoom(const Event& event) {
    return std::holds_alternative<RoomChanged>(event) || std::holds_alternative<MemberChanged>(event) ||
           std::holds_alternative<RespondentsChanged>(event) || std::holds_alternative<VoteCast>(event) ||
           std::holds_alternative<PhonesChanged>(event) || std::holds_alternative<RouteChosen>(event) ||
           std::holds_alternative<ClassMeasured>(event) || std::holds_alternative<WorldChanged>(event) ||
           std::holds_alternative<GpuOffered>(event);
}

void appendInBatches(std::deque<std::vector<Event>>& batches, std::span<const Event> events) {
    while (!events.empty()) {
        const auto part = events.first(std::min(events.size(), EventPump::kMaxBatch));
        if (batches.empty() || batches.back().size() + part.size() > EventPump::kMaxBatch)
            batches.emplace_back();
        batches.back().insert(batches.back().end(), part.begin(), part.end());
        events = events.subspan(part.size());
    }
}

}  // namespace

struct EventPump::Decoded {
    Batches batches;
    std::vector<Event> room;
    std::optional<Problem> damage;
};

EventPump::EventPump(RunStore& store, QObject* parent) : QObject(parent), store_(store) {
    decoder_.markAsPartOfRun();
    frame_.setInterval(kFrameMs);
    frame_.setTimerType(Qt::PreciseTimer);
    connect(&frame_, &QTimer::timeout, this, &EventPump::onFrame);
}

void EventPump::feed(std::span<const char> bytes) {
    constexpr std::size_t kMaxUndecodedBytes = 512 << 10;
    if (undecoded_.size() > kMaxUndecodedBytes) decoder_.wait();
    if (!damaged_) undecoded_.append(bytes.data(), bytes.size());
    decode();
}

void EventPump::decode() {
    if (damaged_ || undecoded_.empty() || decoder_.pending()) return;
    const auto work = [&reader = reader_, bytes = std::exchange(undecoded_, {})](const std::stop_token&) {
        Decoded decoded;
        std::vector<Event> events;
        decoded.damage = reader.feed(bytes, events);
        std::ranges::copy_if(events, std::back_inserter(decoded.room), concernsRoom);
        appendInBatches(decoded.batches, events);
        return decoded;
    };
    decoder_.start(work, [this](Decoded decoded) { onDecoded(std::move(decoded)); });
}

void EventPump::onDecoded(Decoded decoded) {
    std::ranges::move(decoded.batches, std::back_inserter(waiting_));
    damaged_ = decoded.damage.has_value();
    wake();
    if (!decoded.room.empty()) Q_EMIT roomEvents(decoded.room);
    if (decoded.damage) Q_EMIT damagedStream(QString::fromStdString(decoded.damage->text()));
    decode();
}

void EventPump::take(std::span<const Event> events) {
    appendInBatches(waiting_, events);
    wake();
}

std::size_t EventPump::waiting() const {
    std::size_t count = 0;
    for (const auto& batch : waiting_) count += batch.size();
    return count;
}

void EventPump::restartStream() {
    finishDecoding();
    reader_ = BlockReader();
    undecoded_.clear();
    damaged_ = false;
}

void EventPump::discardWaiting() {
    finishDecoding();
    waiting_.clear();
    frame_.stop();
}

void EventPump::flush() {
    finishDecoding();
    while (!waiting_.empty()) handOver();
}

void EventPump::wake() {
    if (!waiting_.empty() && !frame_.isActive()) frame_.start();
}

/// A sender that is faster than the budget allows costs frames, but does not fill the memory.
void EventPump::onFrame() {
    constexpr std::size_t kMaxWaitingBatches = 40;
    const QDeadlineTimer budget(kFrameMs / 2, Qt::PreciseTimer);
    while (waiting_.size() > (budget.hasExpired() ? kMaxWaitingBatches : 0)) handOver();
}

void EventPump::handOver() {
    // Take the batch out of `waiting_` first: a slot of the store may call the pump.
    const std::vector<Event> batch = std::move(waiting_.front());
    waiting_.pop_front();
    if (waiting_.empty()) frame_.stop();
    store_.apply(batch);
    if (waiting_.empty()) Q_EMIT drained();
}

}  // namespace rondo::ui
