#pragma once

#include <boost/json/value.hpp>
#include <optional>
#include <string>

#include "engine/lessons/experiment.h"
#include "engine/lessons/lesson.h"

namespace rondo {

// A run of a lecture keeps its result in a recording beside the lesson's file. A complete recording is the
// run, wherever its folder is and whatever its settings file says, and nothing replaces it.

/// What the two ends of a complete recording say.
struct PageRecording {
    RunSpec spec;
    RunSpec specAsRun;  ///< with the faults that were injected by hand
    boost::json::value report;
    /// False if somebody injected a fault or stopped the run, and if it continued another one.
    bool followedItsSettings = true;
};
/// A problem names the file, and says whether it is missing, incomplete or not that of a simulated or real
/// run.
Result<PageRecording> readPageRecording(const std::string& recording);

/// For readLesson(). Lets the recording decide wherever it disagrees with `declared`, the settings of the
/// run's block. Without both, the run is lost.
void followRecording(LessonRun& run, const Result<Experiment>& declared);

/// Why running these settings would not give the run's recording again; empty if it would.
std::string whyNotRepeatable(const LessonRun& run, const Experiment& settings);
/// A sentence about a run whose recording cannot be read, which says what can be done.
std::string missingRecordingText(const LessonRun& run, const Experiment& settings);

}  // namespace rondo
