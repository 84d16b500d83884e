#pragma once

#include <QStringList>

#include "engine/results/exercise_result.h"

namespace rondo::ui {

/// The grade of an exercise for the banner, longest wording first.
QStringList gradeWordings(const ExerciseCheck& check);
/// A table of each target beside its measured value with this many ranks, as HTML; empty if there is none.
QString targetsHtml(const ExerciseCheck& check, std::int64_t ranks);

}  // namespace rondo::ui
