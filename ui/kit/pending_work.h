#pragma once

#include <QBasicTimer>
#include <QObject>
#include <chrono>
#include <functional>

namespace rondo::ui {

/// Marks work that the window has begun, and whose result it has yet to show. The window has settled when
/// there is none. Runs and animations don't count, because they may never end. Thread: GUI only.
///
/// The application's property "pendingWork" lists the kinds of all pending work, for the journeys' probe.
class PendingWork {
  public:
    explicit PendingWork(const char* kind) : kind_(kind) {}
    ~PendingWork() { set(false); }
    PendingWork(const PendingWork&) = delete;
    PendingWork& operator=(const PendingWork&) = delete;

    void set(bool isPending);

  private:
    const char* kind_;
    bool isPending_ = false;
};

/// Calls its action once, a fixed time after the latest start(). Until then, the action is pending work.
class DebounceTimer final : public QObject {
  public:
    DebounceTimer(std::chrono::milliseconds delay, std::function<void()> action)
        : delay_(delay), action_(std::move(action)) {}

    void start();
    void stop();
    bool isActive() const { return timer_.isActive(); }

  private:
    void timerEvent(QTimerEvent* event) override;

    const std::chrono::milliseconds delay_;
    const std::function<void()> action_;
    QBasicTimer timer_;
    PendingWork pending_{"debounce timer"};
};

}  // namespace rondo::ui
