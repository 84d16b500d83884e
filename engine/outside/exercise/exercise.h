#pragma once

#include <string>
#include <vector>

#include "engine/base/result.h"
#include "engine/spec/run_spec.h"

namespace rondo {

/// A programming exercise: a folder with exercise.json, statement.md, starter.py and check.py.
struct Exercise {
    std::string name, folder;
    std::string title, summary;
    std::int64_t number = 0;    ///< its place in the list
    std::vector<RunSpec> runs;  ///< one for each world size that is checked
    /// Further runs, in which ranks are late at random and sends are read late. Only their values count.
    std::vector<RunSpec> unevenRuns;
};

/// In their order.
std::vector<Exercise> builtInExercises();
/// A built-in exercise by its name, or a teacher's by its folder. It runs none of the exercise's code.
Result<Exercise> findExercise(const std::string& nameOrFolder);
bool isBuiltIn(const Exercise& exercise);

/// The file in `folder` in which the exercise is solved.
std::string solutionFileOf(const Exercise& exercise, const std::string& folder);
Result<std::string> statementOf(const Exercise& exercise);
Result<std::string> starterCodeOf(const Exercise& exercise);
/// What that file holds at first: the statement as a comment, and the starter code.
Result<std::string> starterOf(const Exercise& exercise);
/// Writes that file. It never replaces one.
Result<std::string> startExercise(const Exercise& exercise, const std::string& folder);
/// The exercise that the first line of such a file names; empty for any other script.
std::string exerciseNamedIn(const std::string& source);

}  // namespace rondo
