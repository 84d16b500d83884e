#pragma once

#include <optional>

#include "ui/views/comparison/answer_figure.h"

namespace rondo::ui {

/// The ticked runs as curves, with one band for those that differ only in their seed. Empty unless they have
/// such a group and a score.
std::optional<AnswerFigure> figureOfSeeds(const KeptRuns& kept);

}  // namespace rondo::ui
