#pragma once

#include "engine/results/report.h"
#include "engine/training/tensors/evaluator.h"

namespace rondo {

/// Enters the scores of a model on `data.test`, except for the loss.
void enterScores(const Scores& scores, const Dataset& data, HistoryEntry& entry);

}  // namespace rondo
