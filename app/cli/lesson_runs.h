#pragma once

#include <string>

#include "app/command_line/options.h"
#include "engine/lessons/lesson.h"

namespace rondo::cli {

/// A file, or else the built-in lesson with this name.
std::string lessonFileNamed(const std::string& name);

/// Makes the runs that the lesson has no recording of in `rondo-cli runner`, and returns the metrics of all.
/// A run whose page injects a fault by hand is made without it. Throws if a run ends without a report.
RunReports makeLessonRuns(const Lesson& lesson, const std::string& presets, const LessonOptions& options);

}  // namespace rondo::cli
