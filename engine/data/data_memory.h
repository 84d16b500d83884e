#pragma once

#include <cstdint>
#include <string>

namespace rondo {

/// Throws BadInput for `data.path` if this process cannot allocate `bytes` more, given the computer's free
/// memory, cgroup limits and `ulimit -v`. Call it before allocating: Linux grants more memory than it has and
/// then kills the process. `what` is the plural subject of the message, such as "the 80000 rows of big.csv".
/// Cost: a few small reads from /proc.
void requireMemoryForData(std::uint64_t bytes, const std::string& what);

}  // namespace rondo
