#pragma once

#include <sys/types.h>

#include <optional>

namespace rondo::platform {

/// The bytes that this process can still allocate, limited by the computer's memory and swap space, by
/// containers, and by `ulimit -v`. Infinite if the system reports none of these.
double availableBytes();

/// The same for new processes together. `ulimit -v` does not count, because it limits each one by itself.
double availableToProcesses();

/// The size of this process's address space in bytes, or 0 if it is unknown. Allocates nothing, so it is safe
/// to call when memory has run out.
double addressSpaceBytes();

/// The resident memory of a process in bytes. Pages that n processes share count 1/n for each of them.
std::optional<double> proportionalBytes(pid_t process);

/// Lets the allocator keep up to 256 MB of freed memory, because each training step frees what the next one
/// allocates. By default that memory is returned to the system, which then clears its pages again in every
/// step; a split backward pass, which holds memory longer, took up to 1.3× as long. May be called repeatedly.
void keepFreedMemory();

}  // namespace rondo::platform
