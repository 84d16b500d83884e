#include "app/trainer/engine_events.h"

#include <algorithm>
#include <mutex>

namespace rondo::cli {

namespace {

bool isAboutMember(const Event& event) {
    return std::holds_alternative<MemberChanged>(event) || std::holds_alternative<GpuOffered>(event);
}

}  // namespace

void Viewers::set(EventSink* viewers) {
    const std::unique_lock lock(mutex_);
    sink_ = viewers;
    ++generation_;
}

std::uint64_t Viewers::generation() const {
    const std::shared_lock lock(mutex_);
    return generation_;
}

void Viewers::publish(std::span<const Event> batch, std::uint64_t generation) {
    const std::shared_lock lock(mutex_);
    if (!sink_ || generation != generation_) return;
    std::vector<Event> copy(batch.begin(), batch.end());
    sink_->publish(std::span<Event>(copy));
}

std::uint64_t RunEvents::dropped() const {
    return recorder_ ? recorder_->dropped() : window_.dropped();
}

std::string RunEvents::failure() const {
    std::string why = recorder_ ? recorder_->failure() : std::string();
    if (!why.empty()) failureIsKnown_ = true;
    return why;
}

void RunEvents::publish(std::span<Event> batch) {
    // Workers of this computer that are started for one run aren't members of the room.
    const auto end = std::remove_if(batch.begin(), batch.end(), isAboutMember);
    batch = batch.first(static_cast<std::size_t>(end - batch.begin()));
    if (batch.empty()) return;
    viewers_.publish(batch, viewerGeneration_);
    if (recorder_) record(batch);
    window_.publish(batch);
}

void RunEvents::publishPrivately(const Event& event, const Event* standIn) {
    if (standIn) viewers_.publish({standIn, 1}, viewerGeneration_);
    if (standIn && recorder_) record({standIn, 1});
    window_.publish(event);
}

void RunEvents::record(std::span<const Event> batch) {
    std::vector<Event> copy(batch.begin(), batch.end());
    recorder_->publish(std::span<Event>(copy));
    for (const Event& event : batch) {
        if (!std::holds_alternative<RunEnded>(event)) continue;
        recorder_->finish();
        const std::string missing = recorder_->missing();
        if (missing.empty() || failureIsKnown_) continue;
        window_.publish(Notice{.stamp = stampOf(event), .kind = Notice::Kind::Warning, .text = missing});
    }
}

void RoomEvents::setRun(EventSink* run) {
    const std::unique_lock lock(mutex_);
    run_ = run;
}

void RoomEvents::hold() {
    const std::unique_lock lock(mutex_);
    held_ = true;
    waiting_.clear();
}

void RoomEvents::release() {
    std::vector<Event> waiting;
    {
        const std::unique_lock lock(mutex_);
        held_ = false;
        waiting.swap(waiting_);
    }
    if (!waiting.empty()) publish(std::span<Event>(waiting));
}

std::uint64_t RoomEvents::dropped() const {
    const std::shared_lock lock(mutex_);
    return run_ ? run_->dropped() : 0;
}

std::string RoomEvents::failure() const {
    const std::shared_lock lock(mutex_);
    return run_ ? run_->failure() : std::string();
}

void RoomEvents::publish(std::span<Event> batch) {
    std::vector<Event> members;
    for (const Event& event : batch)
        if (isAboutMember(event)) members.push_back(event);
    if (!members.empty()) {
        if (const std::unique_lock lock(mutex_); held_) {
            waiting_.insert(waiting_.end(), members.begin(), members.end());
            return;
        }
        viewers_.publish(members, viewers_.generation());
        window_.publish(std::span<Event>(members));
    }
    const std::shared_lock lock(mutex_);
    if (run_) run_->publish(batch);  // drops the changes of members
}

void RoomEvents::publishPrivately(const Event& event, const Event* standIn) {
    const std::shared_lock lock(mutex_);
    if (run_) run_->publishPrivately(event, standIn);
}

}  // namespace rondo::cli
