#pragma once

#include <string>
#include <vector>

#include "engine/outside/exercise/exercise.h"
#include "engine/outside/exercise/sandbox.h"
#include "engine/outside/script/launch.h"
#include "engine/results/exercise_result.h"

namespace rondo {

struct Submission {
    std::string student;  ///< the name of its file or folder, without the ending if that is unambiguous
    std::string file;     ///< the solution's place in the download; empty if no file is clearly the solution
    std::string script;   ///< where it is on disk; empty if there is a `problem`
    std::string problem;  ///< the feedback, if there is nothing to check
    std::string notes;    ///< sentences about what the teacher should check
    std::string studentId = {};  ///< as Moodle or Canvas has it in the file's name
    std::string folder = {};     ///< holds `script` and only this student's files; empty for a single file
};

/// One submission for each student in a folder or zip archive, by name. Scripts in archives are unpacked into
/// the folder `scratch`. The file `ignored` is left out.
Result<std::vector<Submission>> submissionsIn(const Exercise& exercise, const std::string& download,
                                              const std::string& scratch, const std::string& ignored = {});

/// Checks a copy of the student's own files, so that it cannot import a classmate's. It runs in an empty
/// folder, so that stray files do not land among the submissions.
ExerciseCheck gradeSubmission(const Exercise& exercise, const Submission& submission, ScriptLaunch launch,
                              const Sandbox& sandbox);

}  // namespace rondo
