#pragma once

#include <cstddef>
#include <span>
#include <string>
#include <vector>

#include "engine/data/dataset.h"

// The target of a regression, for tables, arrays and generated data alike.

namespace rondo {

inline constexpr std::size_t kFewRows = 20;     ///< fewer prove nothing about a column
inline constexpr std::size_t kFewClasses = 10;  ///< more different numbers are probably a quantity

/// Guesses whether a numeric label is a quantity, for `data.target: auto`. It is one if it has many different
/// decimals, or more than `maxClasses` different values.
bool looksLikeQuantity(std::vector<double> values, std::size_t maxClasses, const DataUse& use);

/// True if the features' means change steadily from one value of the label to the next, as they do for marks
/// or ages, and do not for the codes of classes. `inputs` has the features of each sample in turn.
bool followsTrend(std::span<const double> labels, std::span<const float> inputs);

/// Measures the target on the reference samples, and warns in `schema` if its scale may hinder training.
/// Throws BadInput if the values are all equal or too large.
void fitTarget(DataSchema& schema, std::vector<double> reference, bool standardise);

/// Gives the sample whose features were appended last its target and its label.
void appendTarget(Samples& samples, const TargetSchema& target, double value);
/// Rounds the deciles to about 1% of their range. Each is one sample's target until then, and a schema is no
/// secret.
void roundDeciles(TargetSchema& target);

/// Tells the user of the guess, for DataSchema::notes.
std::string regressionNote();

}  // namespace rondo
