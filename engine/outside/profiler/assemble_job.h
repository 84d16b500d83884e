#pragma once

#include "engine/outside/profiler/traced_job.h"

namespace rondo::profiler {

/// Turns the traces in `job.ranks`, as readRanks() returned them, into one job: it numbers the ranks, keeps
/// one profiling window, aligns the clocks and matches the collectives. Every guess adds a warning. Throws
/// BadInput.
void assembleJob(TracedJob& job);
/// Shifts all ranks, so that the first step or event begins at zero.
void startAtZero(TracedJob& job);

/// A file's name without its folder, for a warning.
std::string shownFileName(const std::string& path);

}  // namespace rondo::profiler
