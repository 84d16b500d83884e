#include "engine/comm/virtual_time/scheduler.h"

#include <algorithm>

#include "engine/base/shared_work.h"
#include "engine/comm/communicator.h"

namespace rondo {

namespace {
// Enough for LibTorch's convolutions. Untouched pages take address space only.
constexpr std::size_t kStackBytes = std::size_t{512} * 1024;
}  // namespace

Scheduler::~Scheduler() = default;

void Scheduler::push(Picoseconds time, std::int32_t tie, Target* target, std::uint32_t argument) {
    if (time > kLongestRun)
        throw CommError(CommError::Kind::TimeOver,
                        "the run would exceed the limit of 50 days of simulated time; use fewer steps, a "
                        "faster device or a faster link");
    constexpr int kOrderBits = 48;
    const auto rank = static_cast<std::uint64_t>(tie) << kOrderBits;
    events_.push({std::max(time, now_).count(), rank | order_++, target, argument});
}

FiberId Scheduler::spawn(std::function<void()> body, std::string name) {
    const auto id = static_cast<FiberId>(activities_.size());
    auto fiber = std::make_unique<Fiber>(
        [this, id, body = std::move(body)] {
            try {
                if (!cancelled_ && !activities_[id].cancelled) body();
            } catch (...) {
                if (activities_[id].cancelled) return;
                // Other fibers fail as a consequence of the first, so only its exception is kept.
                if (!failure_ && !cancelled_) failure_ = std::current_exception();
                cancelled_ = true;
            }
        },
        kStackBytes);
    activities_.push_back({std::move(fiber), std::move(name)});
    stoppedAt_.push_back(nullptr);
    ++alive_;
    push(now_, tieOf(id), nullptr, id);
    return id;
}

void Scheduler::resume(FiberId id) {
    const FiberId outer = std::exchange(current_, id);
    Fiber& fiber = *activities_[id].fiber;
    fiber.resume();
    current_ = outer;
    if (fiber.finished()) {
        activities_[id] = {};
        --alive_;
    }
}

void Scheduler::stopCurrent() {
    if (cancelled_ || activities_[current_].cancelled)
        throw CommError(CommError::Kind::Cancelled, "the run was cancelled");
    stoppedAt_[current_] = static_cast<const char*>(__builtin_frame_address(0));
    activities_[current_].fiber->stop();
    if (cancelled_ || activities_[current_].cancelled)
        throw CommError(CommError::Kind::Cancelled, "the run was cancelled");
}

void Scheduler::sleepUntil(Picoseconds time, std::int32_t tie) {
    push(time, tie, nullptr, current_);
    stopCurrent();
}

void Scheduler::suspend(const std::function<std::string()>& waitingFor) {
    activities_[current_].waitingFor = &waitingFor;
    stopCurrent();
    activities_[current_].waitingFor = nullptr;
}

void Scheduler::parkUntil(const std::function<bool()>& open) {
    if (open()) return;
    activities_[current_].parkedUntil = &open;
    ++parked_;
    stopCurrent();
}

void Scheduler::wakeAt(Picoseconds time, std::int32_t tie, FiberId fiber) {
    push(time, tie, nullptr, fiber);
}

void Scheduler::callAt(Picoseconds time, std::int32_t tie, Target& target, std::uint32_t argument) {
    push(time, tie, &target, argument);
}

void Scheduler::cancel() {
    cancelled_ = true;
    if (control_) control_->wakeAll();
}

void Scheduler::cancel(FiberId fiber) {
    activities_[fiber].cancelled = true;
    while (activities_[fiber].fiber) resume(fiber);
}

void Scheduler::unpark() {
    for (FiberId id = 0; id < activities_.size(); ++id) {
        Activity& activity = activities_[id];
        if (!activity.parkedUntil || !(*activity.parkedUntil)()) continue;
        activity.parkedUntil = nullptr;
        --parked_;
        wakeAt(now_, tieOf(id), id);
    }
}

void Scheduler::obeyCommands() {
    if (!control_) return;
    const std::uint64_t commands = control_->commands();
    if (commands == commandsSeen_) return;
    commandsSeen_ = commands;
    SharedTask::finishAll();  // a paused run computes nothing, and a visitor reads the weights of all ranks
    if (parked_) unpark();
    pace_.set(control_->speed(), now_);
    if (BorderVisitor* const visitor = control_->visitor(); visitor && (control_->frozen() || pace_.limits()))
        visitor->atStandstill();
}

void Scheduler::waitForCommand() {
    const auto since = Pace::Wall::now();
    control_->waitForCommand(commandsSeen_);
    pace_.postpone(Pace::Wall::now() - since);
    obeyCommands();
}

void Scheduler::paceTo(Picoseconds time) {
    obeyCommands();
    while (!cancelled_ && control_->frozen()) waitForCommand();
    if (cancelled_ || !pace_.limits()) return;
    if (now_ < time && time <= hurryUntil_) return pace_.restart(time);
    const auto due = pace_.due(aheadOf_.value_or(time));
    if (due <= Pace::Wall::now()) return;
    const bool commanded = control_->waitForCommandUntil(commandsSeen_, due);
    if (commanded) paceTo(time);
}

void Scheduler::idle() {
    if (parked_ && control_) {
        waitForCommand();
        return pace_.restart(now_);  // the viewer has had time to show the last step
    }
    std::string waits, ownLane;
    for (const Activity& activity : activities_) {
        if (!activity.fiber || !activity.waitingFor) continue;
        const std::string what = (*activity.waitingFor)();
        // A rank that waits for its own communication lane is really held up by what that lane waits for.
        std::string& words = what == kOwnLane ? ownLane : waits;
        words += (words.empty() ? "" : "; ") + activity.name + " waits for " + what;
    }
    if (waits.empty()) waits = ownLane;
    throw CommError(CommError::Kind::Deadlock, "deadlock: " + waits);
}

void Scheduler::unwind() {
    cancelled_ = true;
    events_.clear();
    for (FiberId id = 0; id < activities_.size(); ++id)
        while (activities_[id].fiber) resume(id);
}

/// With thousands of fibers, a fiber's stack has left the processor's cache when its turn comes. Prefetching
/// it a few events earlier halves the time of a ring of 4,096 ranks.
void Scheduler::fetchAhead() const {
    constexpr std::size_t kEvents = 8;
    constexpr std::ptrdiff_t kLine = 64, kBelow = 4 * kLine, kAbove = 20 * kLine;
    const Event* soon = events_.ahead(kEvents);
    const char* end = soon && !soon->target ? stoppedAt_[soon->argument] : nullptr;
    if (!end) return;
    for (std::ptrdiff_t at = -kBelow; at < kAbove; at += kLine) __builtin_prefetch(end + at, 1);
    asm volatile("");  // otherwise GCC takes the function for empty and removes calls to it
}

void Scheduler::run(const std::function<void()>& onStall) {
    try {
        while (alive_ > 0 && !cancelled_) {
            if (events_.empty()) {
                if (onStall) onStall();
                if (events_.empty()) idle();
                continue;
            }
            const Event event = events_.pop();
            fetchAhead();
            if (control_ && (event.time != now_.count() || control_->commands() != commandsSeen_)) {
                const std::uint64_t before = order_;
                paceTo(Picoseconds(event.time));
                if (order_ != before ||
                    cancelled_) {  // a command has scheduled something earlier than this event
                    events_.push(event);
                    continue;
                }
            }
            now_ = Picoseconds(event.time);
            if (event.target)
                event.target->happen(event.argument);
            else if (activities_[event.argument].fiber)
                resume(event.argument);
        }
    } catch (...) {
        if (!failure_) failure_ = std::current_exception();
    }
    const bool cutShort = alive_ > 0;
    unwind();
    if (failure_) std::rethrow_exception(failure_);
    if (cutShort) throw CommError(CommError::Kind::Cancelled, "the run was cancelled");
}

}  // namespace rondo
