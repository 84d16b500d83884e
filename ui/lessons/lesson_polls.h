#pragma once

#include "engine/lessons/lesson.h"
#include "ui/lessons/lesson_progress.h"

namespace rondo::ui {

// The questions of a lesson as polls of a class.

/// A new one for the question of this page, without its solution.
PollRecord newPoll(const LessonPage& page, bool named);
/// What the class sees while the teacher is on the present page: its question, else the latest one whose
/// outcome this or a later page shows, else none.
Poll pollOfPage(const Lesson& lesson, const LessonProgress& progress);
/// Draws what is known of the outcome over the answers of the class, if these are revealed.
void addOutcome(const LessonQuestion& question, LessonProgress::Answer& answer);

}  // namespace rondo::ui
