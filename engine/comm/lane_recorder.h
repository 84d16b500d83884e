#pragma once

#include <array>
#include <atomic>
#include <cstdint>
#include <limits>
#include <optional>
#include <span>
#include <vector>

#include "engine/comm/runtime.h"
#include "engine/comm/transfer_log.h"
#include "engine/events/event_sink.h"

namespace rondo {

/// Numbers the events of one producer: a rank, with both its lanes, or the run itself (rank −1).
struct EventSequence {
    std::uint32_t run = 0;
    Rank rank;
    std::atomic<std::uint64_t> next = 0;
    std::atomic<Nanoseconds::rep> last = 0;
    Stamp stamp(Nanoseconds at) {
        last.store(at.count(), std::memory_order_relaxed);
        return {run, rank, next.fetch_add(1, std::memory_order_relaxed), at};
    }
    /// For events from outside the run, which can't read its clock: at the time of the previous event.
    Stamp stampAfterLast() { return stamp(Nanoseconds(last.load(std::memory_order_relaxed))); }
};

/// Measures one lane of a rank: always the exact seconds by phase, and spans and messages as events if the
/// sink wants them. Events are sent in batches, or one by one while the run is slowed down for display.
/// Belongs to its lane.
class LaneRecorder final : public DeliveryObserver {
  public:
    LaneRecorder(Runtime& runtime, EventSequence& sequence, Lane lane, EventSink& sink)
        : runtime_(runtime), sequence_(sequence), lane_(lane), sink_(sink), wanted_(sink.wantsSamples()) {}

    /// Sets the step and bucket of the following events.
    void at(std::int32_t step, std::int32_t bucket = kNone) {
        step_ = step;
        bucket_ = bucket;
    }
    /// Sets the micro-batch and model chunk of the following events; kNone: none.
    void onMicroBatch(std::int32_t microBatch, std::int32_t chunk) {
        microBatch_ = microBatch;
        chunk_ = chunk;
    }
    /// Sets the rank that the following transfers and waits are for.
    void awaits(Rank peer) { awaited_ = peer; }

    /// Does `work` and records it as a span of that phase.
    template <class Work>
    void span(Phase phase, Work&& work, bool fused = false) {
        const Picoseconds begin = runtime_.now();
        work();
        record(phase, begin, runtime_.now(), fused);
    }
    void record(Phase phase, Picoseconds begin, Picoseconds end, bool fused = false);

    /// Runs a blocking exchange on `comm`, and records it as transfer and Wait spans (transfer_log.h). Its
    /// whole duration is added to the seconds of `phase`, if one is given.
    template <class Work>
    void exchange(Communicator& comm, std::optional<Phase> phase, Work&& work) {
        beginExchange(comm);
        work(comm);
        endExchange(phase);
    }
    void beginExchange(Communicator& comm);
    /// Returns the duration of the exchange.
    Picoseconds endExchange(std::optional<Phase> phase);
    /// Records that this lane was blocked until the rank's communication lane, now idle, had finished. The
    /// transfers that computation didn't hide appear on both lanes. The time is added to Phase::Wait.
    void recordBlockedBy(LaneRecorder& communication, Picoseconds begin, Picoseconds end);
    /// Publishes a transfer or a wait without adding it to any seconds.
    void publish(const ExchangePart& part, bool separated = true);

    void delivered(const Delivery& delivery) override;
    void flush();

    const std::array<double, kBuiltInPhases>& seconds() const { return seconds_; }
    /// The time of this lane's transfer spans.
    double transferSeconds() const { return transferSeconds_; }
    /// Continues from earlier seconds. Before the first span.
    void goOn(const std::array<double, kBuiltInPhases>& seconds, double transferSeconds) {
        seconds_ = seconds;
        transferSeconds_ = transferSeconds;
    }
    /// Payload bytes received from the ranks from countReceivedFrom() on.
    std::int64_t receivedBytes() const { return receivedBytes_; }
    void countReceivedFrom(Rank first) { countFrom_ = first; }

  private:
    Span spanOf(Phase phase, Picoseconds begin, Picoseconds end);
    void add(Event event);
    void recordParts(std::span<const ExchangePart> parts, bool separated);

    Runtime& runtime_;
    EventSequence& sequence_;
    const Lane lane_;
    EventSink& sink_;
    const bool wanted_;
    std::int32_t step_ = kNone, bucket_ = kNone, microBatch_ = kNone, chunk_ = kNone;
    Rank awaited_{kNone};
    std::array<double, kBuiltInPhases> seconds_{};
    Rank countFrom_{std::numeric_limits<std::int32_t>::max()};
    std::int64_t receivedBytes_ = 0;
    std::vector<Event> waiting_;

    double transferSeconds_ = 0;
    Picoseconds exchangeBegin_{0};
    TransferLog* log_ = nullptr;  ///< of the current exchange
    TransferLog ownLog_;          ///< if there is no communicator that keeps one
    // Of the communication lane, since the compute lane last waited for it.
    std::vector<ExchangePart> transfers_;
    bool separated_ = true;
};

}  // namespace rondo
