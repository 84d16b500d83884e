#pragma once

#include <string>

#include "engine/outside/exercise/exercise_files.h"
#include "engine/results/exercise_result.h"

// Exports an exercise for students who have only Rondo's wheel. resources/homework has the code that it
// contains.
namespace rondo {

/// Where pip gets the wheel.
struct WheelAddress {
    std::string location;  ///< a URL or an absolute path
    bool isFile = false;
    bool hasOriginalName = false;  ///< pip reads the version and the platform from a wheel's name
};
Result<WheelAddress> wheelAddressFrom(const std::string& typed);

struct Homework {
    Exercise exercise;
    ExerciseFiles files;
    WheelAddress wheel;
    double timeLimit = 0, memoryLimitGb = 0, points = 0;
};

/// The fraction of the points that the autograder gives by default: half for correct values, and the rest
/// in equal parts for the targets that are met at every world size.
double fractionOfPoints(const ExerciseCheck& check);

// These throw BadInput.
/// A Jupyter notebook that installs the wheel, and has the statement, the starter and the check.
std::string homeworkNotebook(const Homework& homework);
/// The zip archive of a Gradescope autograder. It contains the wheel if that is a file.
std::string gradescopeAutograder(const Homework& homework);

}  // namespace rondo
