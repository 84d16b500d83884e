#pragma once

#include "engine/base/result.h"
#include "engine/outside/profiler/traced_job.h"

namespace rondo::profiler {

/// Reads the trace of one rank, or of several if the file was merged. Each kernel gets the step and phase of
/// the CPU call that launched it, because the GPU may lag by whole steps. A rank's times start at zero, and
/// its header's origin is moved accordingly.
Result<std::vector<RankTrace>> readRanks(const std::string& file, ByteSource read, EventNames& names);

}  // namespace rondo::profiler
