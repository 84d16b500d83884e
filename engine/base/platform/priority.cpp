#include "engine/base/platform/priority.h"

#include <sys/resource.h>

#include <algorithm>

namespace rondo::platform {

namespace {
// It gets a quarter of a core that it shares. At 19 it would all but stop while other programs keep the cores
// busy.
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
