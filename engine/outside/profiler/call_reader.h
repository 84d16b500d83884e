#pragma once

#include "engine/outside/profiler/rank_events.h"

namespace rondo::profiler {

/// A communication kernel or a Gloo call, with what its own event says.
struct LaunchedCall {
    Comm comm;
    CommFacts facts;
    const HostThread* thread;  ///< that made the call; null if that is unknown
    Time calledAt;
};

/// Finds each call's kind, size, group and peers, mostly in the CPU's events around its launch. `trace`
/// already has its header and its work.
std::vector<Comm> readCalls(std::vector<LaunchedCall> calls, const RankTrace& trace, EventNames& names);

/// Finds from when the call holds its rank up, given the trace's work. Until it is matched, all of it is
/// transfer.
void findBlockedTime(Comm& comm, const RankTrace& trace);

}  // namespace rondo::profiler
