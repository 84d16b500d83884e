#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "engine/spec/data_spec.h"

namespace rondo {

struct SampleCounts {
    std::int64_t found = 0;  ///< without a separate test set
    std::int64_t test = 0;
    bool heldOut = false;       ///< the test samples are among those found
    std::int64_t maxTrain = 0;  ///< `data.train`; 0 means no limit
};

/// DataSchema::summary for images and arrays, shared by a run and its overview: "50 greyscale images of 28 ×
/// 28 pixels, 2 classes (cat, dog); 10 of them held out for testing."
std::string summaryOfSamples(const SampleShape& shape, const std::vector<std::string>& classes,
                             const SampleCounts& counts);

}  // namespace rondo
