#pragma once

#include <string>
#include <vector>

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

struct Submission {
    std::string student;  ///< the name of its file or folder
    std::string file;     ///< empty if a folder has no file that is clearly the solution
};
/// The Python files and the subfolders of a folder, by name.
Result<std::vector<Submission>> submissionsIn(const Exercise& exercise, const std::string& folder);

}  // namespace rondo
