#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "engine/data/npy.h"

namespace rondo {

/// The arrays of samples and of their labels.
struct ArrayPair {
    NpyPlace samples, labels;
    bool isTest = false;
    std::int32_t client = -1;  ///< in ArrayFiles::clients
};

struct ArrayFiles {
    std::vector<ArrayPair> pairs;           ///< the first is for training
    std::vector<std::string> clients = {};  ///< of a folder with an .npz file for each (client_files.h)
    std::string note = {};
};

/// Finds the training arrays and any test arrays by their usual names. Throws BadInput.
ArrayFiles findArrayFiles(const std::string& path);

}  // namespace rondo
