#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <vector>

#include "engine/data/arrays/npy.h"
#include "engine/data/file_record.h"

namespace rondo {

/// The arrays of samples and of their labels.
struct ArrayPair {
    NpyPlace samples, labels;
    bool isTest = false;
    std::int32_t client = -1;  ///< in ArrayFiles::clients
};

struct ArrayFiles {
    std::vector<ArrayPair> pairs;           ///< the first is for training
    std::vector<std::string> clients = {};  ///< of a folder (folder_layout.h)
    std::vector<std::string> notes = {}, warnings = {};
    std::vector<FileRecord> record = {};  ///< of a folder
};

/// Finds the training arrays and any test arrays by their usual names. Throws BadInput.
ArrayFiles findArrayFiles(const std::string& path, bool earlierNames = false,
                          std::span<const FileRecord> recorded = {});

/// True if the folder or its subfolders have .npy or .npz files.
bool hasArrayFiles(const std::string& folder);

}  // namespace rondo
