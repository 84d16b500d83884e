#pragma once

#include "engine/results/report.h"
#include "engine/training/tensors/evaluator.h"

namespace rondo {

/// Enters the scores of a model on `data.test`, except for the loss.
void enterScores(const Scores& scores, const Dataset& data, HistoryEntry& entry);

/// Empty unless every seed has these test samples, and for sequences.
TestJackknife jackknifeOf(const Scores& scores, const Dataset& data);

}  // namespace rondo
