#pragma once

#include <QString>

#include "engine/results/exercise_result.h"

namespace rondo::ui {

/// A table of each target beside its measured value with this many ranks, as HTML; empty if there is none.
QString targetsHtml(const ExerciseCheck& check, std::int64_t ranks);

}  // namespace rondo::ui
