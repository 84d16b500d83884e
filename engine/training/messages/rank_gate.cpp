#include "engine/training/messages/rank_gate.h"

#include "engine/base/pulse.h"

namespace rondo {

RankGate::RankGate(Tell tell, std::function<Nanoseconds()> hostNow, const BeginWorld& world)
    : tell_(std::move(tell)),
      hostNow_(std::move(hostNow)),
      runBegan_(world.runBegan),
      first_(world.firstStep),
      stoodStill_(world.stoodStill.count()),
      upTo_(world.firstStep.value - 1) {}

void RankGate::useTrainingClock(double slowMotion) {
    slowMotion_ = slowMotion;
    heldAt_ = first_.value == 0 ? Nanoseconds{0} : now();
}

void RankGate::throwIfOver() const {
    if (over_) throw CommError(CommError::Kind::Cancelled, *over_);
}

bool RankGate::sendWantedState(Step border, std::unique_lock<std::mutex>& lock) {
    if (wanted_.empty() || wanted_.front() > border) return false;
    const Step wanted = wanted_.front();
    wanted_.pop_front();
    lock.unlock();  // a state may be large
    sendState_(wanted);
    lock.lock();
    return true;
}

std::optional<Step> RankGate::takeWanted() {
    const std::lock_guard lock(mutex_);
    if (wanted_.empty()) return std::nullopt;
    const Step wanted = wanted_.front();
    wanted_.pop_front();
    return wanted;
}

void RankGate::tellPostponed() {
    if (auto report = std::exchange(postponed_, std::nullopt)) tell_(*std::move(report));
}

bool RankGate::enterStep(Step step) {
    std::unique_lock lock(mutex_);
    for (bool waits = false;;) {
        throwIfOver();
        // First: the permission for the step may have come together with the request for the state.
        if (sendWantedState(step, lock)) continue;
        if (step.value <= upTo_ || end_) return step.value <= upTo_;
        if (waits) {
            changed_.wait(lock);
            continue;
        }
        waits = true;
        lock.unlock();
        beforeWaits_();
        tellPostponed();
        tell_(WaitingForStep{step});
        lock.lock();
    }
}

void RankGate::meet(ReadyForEvaluation meeting) {
    {
        const std::lock_guard lock(mutex_);
        meetingOver_ = false;
    }
    beforeWaits_();
    tellPostponed();
    tell_(std::move(meeting));
    std::unique_lock lock(mutex_);
    changed_.wait(lock, [&] { return over_ || meetingOver_; });
    throwIfOver();
}

void RankGate::idle(Nanoseconds duration) {
    const auto waiting = Pulse::waiting();
    beforeWaits_();
    std::unique_lock lock(mutex_);
    changed_.wait_for(lock, realTimeOf(duration, slowMotion_), [&] { return over_.has_value(); });
    throwIfOver();
}

Nanoseconds RankGate::now() const {
    if (heldAt_ && !started_) return *heldAt_;
    const Nanoseconds::rep measured = (hostNow_() - runBegan_).count();
    // A better estimate of the host's clock may be earlier than the last one; the time of a run never goes
    // back, except for a rank that read it during a pause.
    Nanoseconds::rep latest = latest_.load(std::memory_order_relaxed);
    while (latest < measured && !latest_.compare_exchange_weak(latest, measured, std::memory_order_relaxed)) {
    }
    const Nanoseconds running{std::max(latest, measured) - stoodStill_.load(std::memory_order_acquire)};
    // An estimate that is behind the host's clock would put the first step before the start of the run.
    return runTimeOf(std::max(running, Nanoseconds{0}), slowMotion_);
}

void RankGate::take(const AllowSteps& order) {
    {
        const std::lock_guard lock(mutex_);
        upTo_ = std::max(upTo_, order.upTo.value);
        end_ = end_ || order.end;
        stoodStill_.store(order.stoodStill.count(), std::memory_order_release);
        started_ = true;
    }
    changed_.notify_all();
}

void RankGate::take(const EvaluationOver& order) {
    {
        const std::lock_guard lock(mutex_);
        meetingOver_ = true;
        stoodStill_.store(order.stoodStill.count(), std::memory_order_release);
        started_ = true;
    }
    changed_.notify_all();
}

void RankGate::take(const SaveState& order) {
    {
        const std::lock_guard lock(mutex_);
        wanted_.push_back(order.border);
    }
    changed_.notify_all();
}

void RankGate::cancel(const std::string& why) {
    {
        const std::lock_guard lock(mutex_);
        if (!over_) over_ = why;
    }
    changed_.notify_all();
}

}  // namespace rondo
