#pragma once

#include <QObject>
#include <QTimer>
#include <deque>
#include <optional>
#include <span>
#include <utility>
#include <vector>

#include "engine/events/event_blocks.h"
#include "ui/kit/side_job.h"
#include "ui/run/store/run_store.h"

namespace rondo::ui {

/// Where engine events enter Qt. It takes events, or bytes that it decodes on another thread, and gives the
/// store as many batches in each frame as fit its budget. Thread: GUI only.
class EventPump final : public QObject {
    Q_OBJECT
  public:
    static constexpr int kFrameMs = 16;
    static constexpr std::size_t kMaxBatch = 10'000;

    explicit EventPump(RunStore& store, QObject* parent = nullptr);

    /// Bytes of a `.rondo` stream, in pieces of any size. It blocks only if the sender is far ahead.
    void feed(std::span<const char> bytes);
    void take(std::span<const Event> events);
    /// A new stream of bytes begins: damage of the old one no longer matters, its decoded events stay.
    void restartStream();
    /// Drops all events that have not reached the store.
    void discardWaiting();
    /// Waits until all bytes are decoded and their signals are emitted.
    void finishDecoding() { decoder_.finish(); }
    /// Hands all waiting events to the store now.
    void flush();
    bool damaged() const { return damaged_; }
    std::size_t waiting() const;  ///< the number of decoded events

  Q_SIGNALS:
    /// Once per stream: it can't be read from here on. The events before still reach the store.
    void damagedStream(const QString& problem);
    /// The store has every event that came, and the pump can take more.
    void drained();
    /// Events about the room and its members, as they come in a stream of bytes. They go to RoomStore at
    /// once, without waiting for a frame or for the events of a run.
    void roomEvents(const std::vector<rondo::Event>& events);

  private:
    using Batches = std::deque<std::vector<Event>>;
    struct Decoded;

    void decode();
    void onDecoded(Decoded decoded);
    void onFrame();
    void handOver();
    void wake();

    RunStore& store_;
    BlockReader reader_;  ///< belongs to `decoder_` while that is busy
    std::string undecoded_;
    Batches waiting_;
    QTimer frame_;
    bool damaged_ = false;
    SideJob decoder_;
};

}  // namespace rondo::ui
