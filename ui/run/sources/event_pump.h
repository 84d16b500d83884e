#pragma once

#include <QObject>
#include <QTimer>
#include <optional>
#include <span>
#include <utility>
#include <vector>

#include "engine/events/event_blocks.h"
#include "ui/run/store/run_store.h"

namespace rondo::ui {

/// Where engine events enter Qt: takes bytes of an event stream, or decoded events, as they come, and hands
/// the store one batch per frame. The timer runs only while events wait. Thread: GUI only.
class EventPump final : public QObject {
    Q_OBJECT
  public:
    static constexpr int kFrameMs = 16;
    /// Keeps a frame short when a whole recording waits; the rest follows with the next frames.
    static constexpr std::size_t kMostPerFrame = 60'000;

    explicit EventPump(RunStore& store, QObject* parent = nullptr);

    /// Bytes of a `.rondo` stream, in pieces of any size.
    void feed(std::span<const char> bytes);
    void take(std::span<const Event> events);
    /// A new stream of bytes begins: damage of the old one no longer matters, its decoded events stay.
    void restartStream();
    /// Drops all events that have not reached the store.
    void discardWaiting();
    /// Hands all waiting events to the store now.
    void flush();
    bool damaged() const { return damaged_; }
    std::size_t waiting() const { return waiting_.size() - taken_; }

  Q_SIGNALS:
    /// Once per stream: it can't be read from here on. The events before still reach the store.
    void damagedStream(const QString& problem);
    /// The store has every event that came, and the pump can take more.
    void drained();
    /// Events about the room and its members, as they come in a stream of bytes. They go to RoomStore at
    /// once, without waiting for a frame or for the events of a run.
    void roomEvents(const std::vector<rondo::Event>& events);

  private:
    void handOver();
    void wake();

    RunStore& store_;
    BlockReader reader_;
    std::vector<Event> waiting_;
    std::size_t taken_ = 0;  ///< events of `waiting_` that the store has already
    QTimer frame_;
    bool damaged_ = false;
};

}  // namespace rondo::ui
