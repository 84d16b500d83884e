#pragma once

#include "engine/data/dataset.h"

namespace rondo {

/// Warns about classes that occur only in the test samples. Under differential privacy it instead throws
/// BadInput if a class has no test sample, because the class list would then reveal training data.
void checkClassCoverage(Dataset& data);

}  // namespace rondo
