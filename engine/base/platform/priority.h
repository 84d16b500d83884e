#pragma once

#include <sys/types.h>

namespace rondo::platform {

/// Lets a thread, and those that it starts from now on, give way to others. It cannot be undone. 0 is the
/// calling thread, and the ID of a process is that of its main thread.
void lowerPriority(pid_t thread = 0);

/// Whether that has happened to the calling thread.
bool hasLowPriority();

}  // namespace rondo::platform
