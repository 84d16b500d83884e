#pragma once

#include <span>

#include "engine/spec/run_spec.h"

namespace rondo {

/// True if the run is in real time, so that any other run would slow it down.
bool takesTurns(const RunSpec& spec);
/// The bytes that should be free for a run to start beside others. It may look at the data files.
double memoryToReserve(const RunSpec& spec);
/// How many of these runs this computer can make side by side.
int runsAtOnce(std::span<const RunSpec> specs);

}  // namespace rondo
