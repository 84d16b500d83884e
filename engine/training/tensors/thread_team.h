#pragma once

#include <cstdint>

#include "engine/base/functions.h"
#include "engine/base/platform/processor.h"

namespace rondo {

/// What this process may compute on, with the settings of the OpenMP runtime that LibTorch has loaded. Call
/// it on a thread without a team.
platform::Processor ownProcessor();

/// While it lives, the calling thread has a team of OpenMP threads, itself included. The team is smaller than
/// `threads` if OpenMP's limit demands it. Only ParallelPass and
/// splitAmongTeam() use them. Everything else, such as a gradient's norm, stays on one thread, so that
/// replicas with different teams compute the same update. A process must not fork without exec while it has a
/// team.
class ThreadTeam {
  public:
    explicit ThreadTeam(int threads);
    ~ThreadTeam();
    ThreadTeam(const ThreadTeam&) = delete;
    ThreadTeam& operator=(const ThreadTeam&) = delete;

    /// Of the calling thread; 1 if it has no team.
    static int size();
};

/// While it lives, LibTorch's operations on the calling thread use its team. They may then round differently.
class ParallelPass {
  public:
    ParallelPass();
    ~ParallelPass();
    ParallelPass(const ParallelPass&) = delete;
    ParallelPass& operator=(const ParallelPass&) = delete;

  private:
    const int before_;
};

/// Calls `work(begin, length)` without autograd for parts of [0, count), at most one on each thread of the
/// team. A part has at least `minLength` items, unless there is only one.
void splitAmongTeam(std::int64_t count, std::int64_t minLength,
                    FunctionRef<void(std::int64_t, std::int64_t)> work);

}  // namespace rondo
