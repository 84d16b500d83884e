#include "engine/base/pulse.h"

#include <utility>

namespace rondo {

namespace {
thread_local Pulse* pulseOfThread = nullptr;
}

Pulse* Pulse::current() {
    return pulseOfThread;
}

void Pulse::beat() {
    if (pulseOfThread) pulseOfThread->beats_.fetch_add(1, std::memory_order_relaxed);
}

Pulse* Pulse::switchTo(Pulse* next) {
    Pulse* const before = std::exchange(pulseOfThread, next);
    beat();
    if (next) ++next->working_;
    if (before) --before->working_;
    return before;
}

}  // namespace rondo
