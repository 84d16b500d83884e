#pragma once

#include "engine/outside/exercise/exercise.h"
#include "engine/outside/script/launch.h"
#include "engine/results/outside_report.h"

namespace rondo {

struct CheckedSolution {
    ExerciseCheck check;
    ScriptOutcome shown;  ///< the run that the feedback is about; its report includes the check
};
/// Runs the script of `launch` at each of the exercise's world sizes, up to the first mistake. A correct
/// solution of a built-in exercise then also runs on real Gloo.
CheckedSolution checkSolution(const Exercise& exercise, ScriptLaunch launch);

}  // namespace rondo
