#pragma once

#include <atomic>
#include <thread>

#include "engine/events/event_queue.h"

namespace rondo::cli {

/// Writes events to a file descriptor as a .rondo stream, on a thread of its own, in a block every 16 ms. If
/// the reader is too slow, events are dropped and counted in the stream; the run never waits, unless the
/// stream is lossless.
class EventStream final : public EventSink {
  public:
    /// The caller closes the descriptor.
    explicit EventStream(int descriptor);
    ~EventStream() override;  ///< writes the events that wait
    using EventSink::publish;
    std::uint64_t dropped() const override { return queue_.dropped(); }
    void publish(std::span<Event> batch) override;
    /// From now on, publish() waits for a slow reader instead of dropping events. Thread: any.
    void setLossless(bool on) { lossless_ = on; }

  private:
    void serve();
    void write(const std::string& bytes);
    const int descriptor_;
    EventQueue queue_{1u << 16};
    std::atomic<bool> lossless_ = false;
    bool broken_ = false;  // the reader has closed its end; used by the thread only
    std::thread thread_;
};

}  // namespace rondo::cli
