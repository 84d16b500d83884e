#pragma once

#include <string>
#include <vector>

#include "engine/outside/exercise/exercise.h"
#include "engine/outside/script/launch.h"
#include "engine/results/exercise_result.h"

namespace rondo {

struct Submission {
    std::string student;  ///< the name of its file or folder, without the ending if that is unambiguous
    std::string file;     ///< empty if a folder has no file that is clearly the solution
};

/// Every entry of a folder, by name, except those that the operating system adds and the file `ignored`.
Result<std::vector<Submission>> submissionsIn(const Exercise& exercise, const std::string& folder,
                                              const std::string& ignored = {});

/// Checks the submitted file in `launch`, which may be a zip archive or no solution at all. It runs in an
/// empty folder, so that stray files do not land among the submissions.
ExerciseCheck gradeSubmission(const Exercise& exercise, ScriptLaunch launch);

}  // namespace rondo
