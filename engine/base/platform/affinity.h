#pragma once

#include <functional>

namespace rondo::platform {

/// Does `work` with the calling thread, and the threads that it starts, confined to `cores` of its cores.
/// Throws std::system_error if the system does not allow that.
void confineToCores(int cores, const std::function<void()>& work);

}  // namespace rondo::platform
