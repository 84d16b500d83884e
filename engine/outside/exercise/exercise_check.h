#pragma once

#include "engine/outside/exercise/exercise.h"
#include "engine/outside/script/launch.h"
#include "engine/results/outside_report.h"

namespace rondo {

struct CheckedSolution {
    ExerciseCheck check;
    ScriptOutcome shown;  ///< the run that the feedback is about; its report includes the check
};
/// Runs the script of `launch` at each of the exercise's world sizes, up to the first mistake.
CheckedSolution checkSolution(const Exercise& exercise, ScriptLaunch launch);

}  // namespace rondo
