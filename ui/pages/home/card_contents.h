#pragma once

#include "ui/pages/home/card.h"
#include "ui/pages/home/course.h"
#include "ui/run/settings/presets.h"

namespace rondo::ui {

// What the cards of examples and lessons show. `resources` is the folder that holds pages/runs/.

inline const QString kPlannerFeature = QStringLiteral("planner"),
                     kMachinesFeature = QStringLiteral("machines");

/// The card of the Planner, which is listed and found like an example. It has no file.
Preset plannerEntry();
/// Lets the search find the Machines page.
Preset machinesEntry();
/// The scripts and the profiler trace.
std::vector<Preset> ownCodeExamples(const QString& resources);
Card::Content exampleContent(const Preset& preset);

/// Empty if the lesson cannot be read.
std::optional<ThumbnailSubject> subjectOfLesson(const QString& file, const QString& resources);
/// For Home: the number, progress, title and a short subtitle.
Card::Content briefLessonContent(const Course& course, std::size_t index);
/// For the Course page: with a thumbnail and the full learning goal.
Card::Content fullLessonContent(const Course& course, std::size_t index, const QString& resources);
/// For search results, where lessons have the same shape as examples.
Card::Content foundLessonContent(const Course& course, std::size_t index, const QString& resources);

}  // namespace rondo::ui
