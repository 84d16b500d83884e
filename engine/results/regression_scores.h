#pragma once

#include <span>

#include "engine/data/dataset.h"
#include "engine/events/event.h"

namespace rondo {

/// R² is 1 − MSE / variance, with the variance of `actual`. Both lists must have the same length.
RegressionScores regressionScores(std::span<const double> actual, std::span<const double> predicted);
/// The same from a model's output for each sample.
RegressionScores regressionScores(const Samples& samples, std::span<const float> outputs,
                                  const TargetSchema& target);

/// Up to 500 evenly spaced test samples with their predictions, without a stamp or a step.
ValuesPredicted plottedValues(const Dataset& data, std::span<const float> outputs);

}  // namespace rondo
