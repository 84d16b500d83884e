#pragma once

#include <cstdint>
#include <vector>

#include "engine/data/dataset.h"
#include "engine/spec/run_spec.h"

namespace rondo {

/// The labels and writers of the generated training digits, without their pixels.
Samples trainingLabelsOf(const DigitsData& data, std::uint64_t seed);

/// The labelCounts() that the clients of a federated run will have, without loading its data. Empty unless
/// the data is generated digits and every client gets samples. Cost: O(training samples).
std::vector<std::int32_t> plannedLabelCounts(const RunSpec& spec);

}  // namespace rondo
