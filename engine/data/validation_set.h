#pragma once

#include <optional>

#include "engine/data/dataset.h"

namespace rondo {

/// The data for tuning a hyperparameter: a fifth of the training samples takes the place of the test set.
/// They are Dataset::validation, or else random ones.
///
/// Empty if the seed has generated the test set or drawn it from the user's samples. Another seed then gives
/// a validation set by itself, which also keeps subjects and copies on one side.
std::optional<Dataset> withValidationSet(const Dataset& data, const DataSpec& spec, std::uint64_t seed);

}  // namespace rondo
