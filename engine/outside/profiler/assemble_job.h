#pragma once

#include "engine/outside/profiler/traced_job.h"

namespace rondo::profiler {

/// Turns the traces in `job.ranks`, as readRank() returned them, into one job: it numbers the ranks, keeps
/// one profiling window, aligns the clocks and matches the collectives. Every guess adds a warning. Throws
/// BadInput.
void assembleJob(TracedJob& job);

/// A file's name without its folder, for a warning.
std::string shownFileName(const std::string& path);

}  // namespace rondo::profiler
