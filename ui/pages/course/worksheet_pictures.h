#pragma once

#include <map>

#include "ui/pages/course/player/lesson_outcome.h"
#include "ui/pages/course/worksheet.h"

namespace rondo::ui {

// The pictures of a worksheet, in the light theme. Thread: GUI only.

/// False while the question that a run answers is still open.
bool isRunRevealed(const WorksheetSource& source, const std::string& run);

/// Among the first `pages` pages. A view is left out if one of its runs is missing, or if another page shows
/// all of it too.
std::vector<int> pagesWithWorksheetPicture(const WorksheetSource& source, int pages);
/// The pictures of those pages, by page.
std::map<int, Worksheet::Item> worksheetPictures(const WorksheetSource& source, int pages);

/// The class's votes, or else the student's curve beside the measured one. Null if there is neither.
QImage predictionPicture(const LessonOutcome& outcome);

}  // namespace rondo::ui
