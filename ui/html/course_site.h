#pragma once

#include <QStringList>
#include <functional>

#include "ui/html/lesson_recorder.h"

namespace rondo::ui {

/// Tells which of the course's pages is being drawn, counted from 1.
using CourseProgress = std::function<void(int page, int pages, const QString& lesson)>;

/// Writes index.html and a file for each lesson in `files`. It writes nothing until all
/// lessons are drawn, and replaces only pages that Rondo has exported. Throws BadInput before the first run,
/// and other exceptions later. Thread: GUI only.
void exportCourse(const QStringList& files, const QString& folder, const LessonRecorder::Parts& parts,
                  const CourseProgress& progress);

}  // namespace rondo::ui
