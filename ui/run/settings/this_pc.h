#pragma once

#include <optional>
#include <string_view>

#include "engine/model/resolved_run.h"

namespace rondo::ui {

// In the window, This PC means real processes that play the user's cluster in slow motion.

/// What the front page writes to `run_on` to choose it. No settings file has this value.
inline constexpr std::string_view kThisPc = "this_pc";

/// Turns pacing, traffic shaping and slow motion off.
void runAtFullSpeed(RunSpec& spec);
/// Turns the default `worker_threads` into auto when a run moves to real workers at full speed, and back.
void followPlaceWithThreads(const RunSpec& before, RunSpec& next);

/// A round slow-motion factor at which a step can be followed and this PC keeps up. It is 1 for settings that
/// are not paced and shaped, have problems, or whose times cannot be predicted.
double slowMotionFor(const ResolvedRun& run);

struct ExpectedDuration {
    double seconds = 0;  ///< on the real clock
    bool isUpperBound = false;
    double steps = 0;
};
/// How long a run in slow motion takes; empty if the settings do not tell.
std::optional<ExpectedDuration> expectedDurationOf(const ResolvedRun& run);

/// The same run with fewer steps, so that it takes about half a minute; empty if it has only one.
std::optional<RunSpec> shortenedRun(RunSpec spec, const ExpectedDuration& duration);

}  // namespace rondo::ui
