#pragma once

#include <algorithm>
#include <iterator>
#include <span>
#include <string>
#include <vector>

#include "engine/events/event.h"

namespace rondo {

/// The interface to which events are published. May be called from any thread, never throws, and never waits
/// for a reader, so viewers can't slow down training. Only a run in virtual time waits for its recording,
/// which costs no virtual time. A batch has the events of one rank in about one step.
class EventSink {
  public:
    virtual ~EventSink() = default;
    /// False: this sink needs no spans and messages. Doesn't change during a run.
    virtual bool wantsSamples() const { return true; }
    /// The number of samples that this sink's reader has missed since the start. Any thread.
    virtual std::uint64_t dropped() const { return 0; }
    /// Why this sink has stopped storing events, such as a full disk; empty while it works. Any thread.
    virtual std::string failure() const { return {}; }
    virtual void publish(std::span<Event> batch) = 0;  ///< may move from the events
    void publish(Event event) { publish(std::span<Event>(&event, 1)); }
    /// For an event that shows private samples or cells. Only a sink that leads to the window or the terminal
    /// that started the run may pass it on. All others get `standIn`, if there is one.
    virtual void publishPrivately(const Event& /*event*/, const Event* standIn) {
        if (standIn) publish(*standIn);
    }
};

/// Publishes an event about single samples: to all readers if the run shares its samples, and otherwise
/// privately.
inline void publishSamples(EventSink& sink, const RunSpec& spec, Event event) {
    if (sharesSamples(spec))
        sink.publish(std::move(event));
    else
        sink.publishPrivately(event, nullptr);
}

/// Passes every batch to several sinks in turn, without spans and messages for sinks that need none. The list
/// doesn't change during a run.
class FanOut final : public EventSink {
  public:
    explicit FanOut(std::vector<EventSink*> sinks) : sinks_(std::move(sinks)) {}
    using EventSink::publish;
    bool wantsSamples() const override {
        return std::any_of(sinks_.begin(), sinks_.end(),
                           [](const EventSink* sink) { return sink->wantsSamples(); });
    }
    /// That of the first sink that wants samples: recordings come before viewers in the list.
    std::uint64_t dropped() const override {
        const auto first = std::find_if(sinks_.begin(), sinks_.end(),
                                        [](const EventSink* sink) { return sink->wantsSamples(); });
        return first == sinks_.end() ? 0 : (*first)->dropped();
    }
    std::string failure() const override {
        for (const EventSink* sink : sinks_)
            if (std::string why = sink->failure(); !why.empty()) return why;
        return {};
    }
    void publish(std::span<Event> batch) override {
        for (EventSink* sink : sinks_) {
            if (sink == sinks_.back() && sink->wantsSamples()) {
                sink->publish(batch);
                continue;
            }
            std::vector<Event> copy;
            std::copy_if(batch.begin(), batch.end(), std::back_inserter(copy), [&](const Event& event) {
                return sink->wantsSamples() ||
                       !(std::holds_alternative<Span>(event) || std::holds_alternative<Message>(event));
            });
            if (!copy.empty()) sink->publish(std::span<Event>(copy));
        }
    }
    void publishPrivately(const Event& event, const Event* standIn) override {
        for (EventSink* sink : sinks_) sink->publishPrivately(event, standIn);
    }

  private:
    std::vector<EventSink*> sinks_;
};

/// Discards all events. Thread: any.
class NullSink final : public EventSink {
  public:
    using EventSink::publish;
    bool wantsSamples() const override { return false; }
    void publish(std::span<Event>) override {}
};

}  // namespace rondo
