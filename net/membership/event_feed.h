#pragma once

#include <functional>
#include <map>
#include <memory>
#include <vector>

#include "engine/events/event_queue.h"
#include "net/membership/viewer_flow.h"

namespace rondo::net {

/// The events of a run on their way to viewers. Any thread publishes without waiting; they are packed once
/// for all viewers. Remembers what a new viewer must know: transitions and evaluations of the present run,
/// and the members.
class EventFeed final : public EventSink {
  public:
    /// `wake` is called on the publishing thread when the first event comes after all were taken.
    EventFeed(bool wantsSamples, std::function<void()> wake);

    using EventSink::publish;
    bool wantsSamples() const override { return wantsSamples_; }
    std::uint64_t dropped() const override { return queue_.dropped(); }
    void publish(std::span<Event> batch) override { queue_.publish(batch); }

    // One thread:

    using Blocks = std::vector<std::shared_ptr<const EventBlocks>>;

    /// The events since the last call, which are packed only if they are `watched`. `observe` gets each of
    /// them, unless it is empty.
    Blocks take(bool watched, const std::function<void(const Event&)>& observe = {});
    /// For a new viewer: the stream's beginning, then the events it must know.
    const std::vector<EventMessage>& greeting();

  private:
    void remember(const Event& event);

    static constexpr std::size_t kCapacity = 100'000, kMostEvaluations = 8192;
    static constexpr std::size_t kPieceBytes = 1 << 20;  ///< of events in one message, before packing

    const bool wantsSamples_;
    EventQueue queue_;
    std::vector<Event> drained_;
    std::vector<Event> known_;
    std::size_t evaluations_ = 0;  ///< in known_
    std::map<std::uint32_t, MemberChanged> members_;
    std::vector<EventMessage> greeting_;  ///< if empty, it must be packed again
};

}  // namespace rondo::net
