#pragma once

#include <utility>

#include "ui/views/curves/kept_runs.h"

namespace rondo::ui {

/// The outcomes of two runs, with their test accuracies at equal samples, or at equal time if both stop after
/// the same time. The longer run's accuracy is read from its curve, and both have none if that is too coarse.
/// Runs that differ only in their length keep their final accuracies, since the length is what they compare.
std::pair<RunOutcome, RunOutcome> outcomesAtEqualBudget(const KeptRun& a, const KeptRun& b);

}  // namespace rondo::ui
