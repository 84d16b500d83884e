#pragma once

#include "engine/outside/live/watched_job.h"
#include "engine/outside/script/launch.h"

namespace rondo::live {

/// Runs a script on this computer under torchrun, watched, until it ends, deadlocks or is stopped. No process
/// outlives the call. Throws BadInput if the script cannot be read or cannot run here.
profiler::TraceOutcome launchForReal(const ScriptLaunch& launch, WatchedJob::Audience audience);

struct MeasuredCluster {
    ClusterSpec cluster;
    std::string explanation;
};
/// The simulated cluster on which the script computes and transfers as fast as in a watched run. It simulates
/// the script for a few seconds, to count its FLOPs. Throws BadInput.
MeasuredCluster clusterLike(const Report& watched, ScriptLaunch launch);

}  // namespace rondo::live
