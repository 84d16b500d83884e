#pragma once

#include "engine/data/arrays/array_files.h"
#include "engine/data/hold_out/labelled_samples.h"

namespace rondo {

/// Adds the other arrays beside a pair that have one number or text for each sample, since they may name its
/// subject or its time. Arrays that cannot be read are left out.
void addArraysBeside(const ArrayPair& pair, LabelledSamples& samples);

}  // namespace rondo
