#include "engine/base/platform/priority.h"

#include <sys/resource.h>

#include <algorithm>

namespace rondo::platform {

namespace {
// It gets a quarter of a core that it shares. Beside two busy loops on two cores, a simulation takes 2.8× as
// long as at 0, and would take 8.5× as long at 10.
constexpr int kLowNiceness = 5;
}  // namespace

// On Linux, each thread has its own niceness.
void lowerPriority(pid_t thread) {
    const auto id = static_cast<id_t>(thread);
    ::setpriority(PRIO_PROCESS, id, std::max(kLowNiceness, ::getpriority(PRIO_PROCESS, id)));
}

bool hasLowPriority() {
    return ::getpriority(PRIO_PROCESS, 0) >= kLowNiceness;
}

}  // namespace rondo::platform
