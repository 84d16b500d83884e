#include "engine/base/platform/priority.h"

#include <sys/resource.h>

namespace rondo::platform {

namespace {
constexpr int kLowNiceness = 19;
}

// On Linux, each thread has its own niceness.
void lowerPriority(pid_t thread) {
    ::setpriority(PRIO_PROCESS, static_cast<id_t>(thread), kLowNiceness);
}

bool hasLowPriority() {
    return ::getpriority(PRIO_PROCESS, 0) >= kLowNiceness;
}

}  // namespace rondo::platform
