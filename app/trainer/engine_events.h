#pragma once

#include <atomic>
#include <cstdint>
#include <memory>
#include <shared_mutex>
#include <string>
#include <vector>

#include "engine/events/event_sink.h"
#include "engine/events/recording.h"

namespace rondo::cli {

/// The viewers of the room, if one is open. Thread: any.
class Viewers {
  public:
    /// Null: no room is open. Begins a new generation.
    void set(EventSink* viewers);
    std::uint64_t generation() const;
    /// Does nothing if the viewers are of another generation: a run that began before the room opened isn't
    /// shown there.
    void publish(std::span<const Event> batch, std::uint64_t generation);

  private:
    mutable std::shared_mutex mutex_;
    EventSink* sink_ = nullptr;
    std::uint64_t generation_ = 0;
};

/// Sends the events of one run to the window, to its recording, if any, and to the viewers that were there
/// when it began. dropped() counts what the recording lacks, or without one the window. The recording is
/// closed before the window gets RunEnded: the window may open the file then, and a Notice can still say what
/// is missing in it.
class RunEvents final : public EventSink {
  public:
    RunEvents(EventSink& window, Viewers& viewers, std::unique_ptr<Recorder> recorder)
        : window_(window),
          viewers_(viewers),
          viewerGeneration_(viewers.generation()),
          recorder_(std::move(recorder)) {}
    using EventSink::publish;
    std::uint64_t dropped() const override;
    std::string failure() const override;
    void publish(std::span<Event> batch) override;
    void publishPrivately(const Event& event, const Event* standIn) override;

  private:
    void record(std::span<const Event> batch);
    EventSink& window_;
    Viewers& viewers_;
    const std::uint64_t viewerGeneration_;
    const std::unique_ptr<Recorder> recorder_;
    mutable std::atomic<bool> failureIsKnown_ = false;  ///< the run has asked for it, and so announces it
};

/// Sends the events of a room on: changes of its members to the window and the viewers, events of its ranks
/// to the present run. Thread: any.
class RoomEvents final : public EventSink {
  public:
    RoomEvents(EventSink& window, Viewers& viewers) : window_(window), viewers_(viewers) {}
    /// Null: no run is under way, and late events of the last one are dropped.
    void setRun(EventSink* run);
    /// Between these two, changes of members wait: the window must hear first that the room is open.
    void hold();
    void release();
    using EventSink::publish;
    std::uint64_t dropped() const override;
    std::string failure() const override;
    void publish(std::span<Event> batch) override;
    void publishPrivately(const Event& event, const Event* standIn) override;

  private:
    EventSink& window_;
    Viewers& viewers_;
    mutable std::shared_mutex mutex_;
    EventSink* run_ = nullptr;
    bool held_ = false;
    std::vector<Event> waiting_;
};

}  // namespace rondo::cli
