#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "engine/spec/data_spec.h"

namespace rondo {

/// The binary files of CIFAR-10 or CIFAR-100. Each record is one or two label bytes and 3 × 32 × 32 pixels.
struct CifarFiles {
    std::vector<std::string> train, test;
    std::int64_t labelBytes = 1, labelAt = 0, classes = 10;
    std::int64_t trainSamples = 0, testSamples = 0;
    std::string namesFile = {};  ///< lists the class names, one per line; it may be absent
};

/// Looks only at the names and sizes of the files. Throws BadInput.
CifarFiles findCifar(const CifarData& data);

}  // namespace rondo
