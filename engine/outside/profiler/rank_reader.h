#pragma once

#include "engine/base/result.h"
#include "engine/outside/profiler/traced_job.h"

namespace rondo::profiler {

/// Reads the trace of one rank. Each kernel gets the step and phase of the CPU call that launched it, because
/// the GPU may lag by whole steps. The times start at zero, and the header's origin is moved accordingly.
Result<RankTrace> readRank(const std::string& file, ByteSource read, EventNames& names);

}  // namespace rondo::profiler
