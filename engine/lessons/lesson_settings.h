#pragma once

#include <span>
#include <string>

#include "engine/lessons/experiment.h"
#include "engine/lessons/lesson.h"

namespace rondo {

/// The settings of a run, with its label as their name. `presets` is the folder of presets; the
/// examples of shared clusters are beside it.
Result<Experiment> experimentOf(const LessonRun& run, const std::string& presets);

/// The run with each of the page's controls at one of its stops. It has no further changes if all controls of
/// this run are at their start.
LessonRun withControls(LessonRun run, const LessonPage& page, std::span<const std::size_t> stops);

}  // namespace rondo
