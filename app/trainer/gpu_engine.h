#pragma once

#include <condition_variable>
#include <mutex>
#include <thread>
#include <vector>

#include "app/trainer/engine_events.h"
#include "app/trainer/gpu_child.h"
#include "engine/training/messages/control_commands.h"

namespace rondo::cli {

/// The GPU trainer's `engine`, to which the window's engine leaves a run on a GPU. The class stays open
/// meanwhile, and its viewers see the run. Thread: one.
class GpuEngine {
  public:
    /// Throws std::system_error.
    GpuEngine(EventSink& window, Viewers& viewers) : window_(window), viewers_(viewers) {}
    ~GpuEngine();  ///< once all files that were asked for are written

    /// The run's events get the number `run`. The last run must have ended.
    void start(const StartRun& command, std::uint32_t run);
    void send(const ControlCommand& command) { child_.send(toLine(command) + '\n'); }
    /// Stops the run, and returns once the window has its last event.
    void endRun();
    bool isAlive() const;

  private:
    void relay();
    void passOn(std::vector<Event>& events);

    EventSink& window_;
    Viewers& viewers_;
    GpuChild child_{"engine"};
    mutable std::mutex mutex_;
    std::condition_variable changed_;
    std::vector<std::uint32_t> runs_{0};  ///< by the child's number of a run
    std::uint64_t viewerGeneration_ = 0;
    bool isRunning_ = false, isAlive_ = true;
    std::jthread reader_{[this] { relay(); }};  ///< last: it uses all of the above
};

/// The viewers of the GPU trainer's engine. Only that engine knows which events may be shown to others, so it
/// sends marked copies of them to GpuEngine.
class ViewersOfParent final : public EventSink {
  public:
    explicit ViewersOfParent(EventSink& stream) : stream_(stream) {}
    using EventSink::publish;
    void publish(std::span<Event> batch) override;

  private:
    EventSink& stream_;
};

}  // namespace rondo::cli
