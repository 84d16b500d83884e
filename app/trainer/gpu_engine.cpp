#include "app/trainer/gpu_engine.h"

#include <algorithm>
#include <utility>

#include "app/room/room.h"
#include "engine/events/event_blocks.h"

namespace rondo::cli {

namespace {
constexpr std::uint32_t kForViewers = 1U << 31;  ///< added to the number of an event's run
}

void ViewersOfParent::publish(std::span<Event> batch) {
    for (Event& event : batch) stampOf(event).run |= kForViewers;
    stream_.publish(batch);
}

GpuEngine::~GpuEngine() {
    send(Quit{});
}

void GpuEngine::start(const StartRun& command, std::uint32_t run) {
    {
        const std::lock_guard lock(mutex_);
        if (!isAlive_) {
            endBeforeItBegan({}, window_, run, RunState::Failed, kGpuChildEnded);
            return;
        }
        runs_.push_back(run);
        viewerGeneration_ = viewers_.generation();
        isRunning_ = true;
    }
    send(command);
}

void GpuEngine::endRun() {
    send(StopRun{});
    std::unique_lock lock(mutex_);
    changed_.wait(lock, [this] { return !isRunning_; });
}

bool GpuEngine::isAlive() const {
    const std::lock_guard lock(mutex_);
    return isAlive_;
}

void GpuEngine::relay() {
    BlockReader reader;
    while (const std::optional<std::string> bytes = child_.read()) {
        std::vector<Event> events;
        const bool isDamaged = reader.feed(*bytes, events).has_value();
        passOn(events);
        if (isDamaged) break;
    }
    const std::lock_guard lock(mutex_);
    isAlive_ = false;
    if (std::exchange(isRunning_, false))
        endBeforeItBegan({}, window_, runs_.back(), RunState::Failed, kGpuChildEnded);
    changed_.notify_all();
}

void GpuEngine::passOn(std::vector<Event>& events) {
    const std::lock_guard lock(mutex_);
    std::vector<Event> forWindow, forViewers;
    for (Event& event : events) {
        std::uint32_t& run = stampOf(event).run;
        const bool isForViewers = (run & kForViewers) != 0;
        run = runs_[std::min<std::size_t>(run & ~kForViewers, runs_.size() - 1)];
        if (!isForViewers && std::holds_alternative<RunEnded>(event)) isRunning_ = false;
        (isForViewers ? forViewers : forWindow).push_back(std::move(event));
    }
    if (!forViewers.empty()) viewers_.publish(forViewers, viewerGeneration_);
    if (!forWindow.empty()) window_.publish(forWindow);
    changed_.notify_all();
}

}  // namespace rondo::cli
