#pragma once

#include "engine/data/copies.h"
#include "engine/data/hold_out/labelled_samples.h"

namespace rondo {

/// If many small groups of samples are far closer to each other than to the rest of their class, as repeated
/// measurements are, each becomes a set of copies that stays together. A few clusters do not, because a model
/// is meant to learn those. Cost: n log n in the number of samples.
void joinNearCopies(Copies& copies, const LabelledSamples& samples);

}  // namespace rondo
