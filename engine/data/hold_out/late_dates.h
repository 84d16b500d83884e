#pragma once

#include "engine/data/hold_out/test_choice.h"

namespace rondo {

/// The features that tell the time, and on which a model would have to extrapolate to reach the latest
/// samples. Empty if there is no other feature, or if a linear model predicts the latest training samples
/// clearly better with them.
std::vector<std::size_t> harmfulDates(const LabelledSamples& samples, const TestChoice& choice,
                                      const SampleChoice& division);

}  // namespace rondo
