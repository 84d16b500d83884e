#pragma once

#include <string_view>

#include "engine/model/resolved_run.h"

namespace rondo::ui {

// In the window, This PC means real processes that are slowed down to the cluster's speeds.

/// What the front page writes to `run_on` to choose it. No settings file has this value.
inline constexpr std::string_view kThisPc = "this_pc";

/// Moves the run to processes, and turns pacing and traffic shaping on unless it serves.
void slowDownOnThisPc(RunSpec& spec);
/// Turns both off.
void runAtFullSpeed(RunSpec& spec);

/// Slows the whole cluster down or speeds it up by a round factor, and changes the number of steps, until a
/// step can be followed and the run lasts about 20 s. What suits already is kept, and so are settings that
/// are not paced and shaped, or whose times cannot be predicted.
RunSpec fittedForWatching(const ResolvedRun& run);

}  // namespace rondo::ui
