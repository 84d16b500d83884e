#pragma once

#include <string>

#include "engine/lessons/glossary.h"
#include "engine/lessons/lesson.h"

namespace rondo {

// What `rondo-cli lesson check` looks at after readLesson(). Problems name `file` and the line.

/// Without training: every term is in the glossary, no view is empty, every note has something to point at,
/// and the page can be drawn at every value of its controls.
Problems checkStage(const Lesson& lesson, const std::string& file, const std::string& presets,
                    const Glossary& glossary);

/// The same for the view and the controls of one page.
Problems checkPicture(const Lesson& lesson, const LessonPage& page, const std::string& file,
                      const std::string& presets);

/// The recordings that are missing, or that were made with other settings. These are warnings.
Problems checkRecordings(const Lesson& lesson, const std::string& file, const std::string& presets);

/// The sentences that compare things in words without a claim that checks them. These are warnings.
Problems uncheckedComparisons(const Lesson& lesson, const std::string& file);

/// With the metrics of all runs: every claim holds, every number can be quoted and drawn, and the result of
/// every question is within its range.
Problems checkResults(const Lesson& lesson, const std::string& file, const RunReports& reports);

/// `reports` with `run` as the current run, and with the run before it as the previous one.
RunReports reportsAt(const Lesson& lesson, const std::string& run, RunReports reports);

}  // namespace rondo
