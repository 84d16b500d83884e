#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "engine/data/file_record.h"
#include "engine/spec/data_spec.h"

// What each file of a data folder is for, judged by the words in its path (path_words.h). Tables, arrays and
// the folders of images all follow these rules:
//
// - The first folder that has a name of its own, or else the file, names the client: east.csv,
// east/train.csv,
//   test/east.csv. A folder that holds all training files names nobody.
// - Validation files are the test files if there are no others, and otherwise unused.
// - A held-out file belongs to the client with its name or its number, and otherwise to all clients.
// - X_train.csv and y_train.csv are the features and the labels of the same samples.

namespace rondo {

struct DataFile {
    using Role = FileRole;
    std::string path;
    std::string name;         ///< the path within the folder
    std::string client = {};  ///< empty for a common test file, and if the folder has no clients
    Role role = Role::Train;
    std::string labelsPath = {}, labelsName = {};  ///< empty unless its labels are in another file
};

struct DataFolder {
    std::vector<DataFile> files = {};  ///< sorted by path; a file of labels is part of its features' entry
    std::vector<std::string> clients = {};  ///< sorted; empty for a plain split into training and test files
    std::vector<std::string> warnings = {};
    std::string problem = {};  ///< why it cannot be trained on; empty if it can

    bool has(DataFile::Role role) const;
    /// What each file was taken for, in a sentence for each role.
    std::vector<std::string> notes() const;
    std::vector<FileRecord> record() const;
};

struct LayoutRules {
    bool earlierNames = false;    ///< see CsvData::earlierNames
    bool earlierReading = false;  ///< see CsvData::earlierReading
    bool needsTraining = true;    ///< false where the files only have to provide a test set
    bool areFolders = false;      ///< the names have no endings
    /// Whether the second file can be the labels of the first, rather than the samples of a client called y.
    std::function<bool(const std::string&, const std::string&)> arePair = {};
    std::span<const FileRecord> recorded = {};   ///< replaces the guesses about the files that it names
    std::vector<std::string> ignoredFiles = {};  ///< see CsvData
    std::string encoding = kDefaultEncoding;
    bool privateRows = false;  ///< see DataUse; no file is then left out for what its rows hold
};

/// Fills in the files, of which `path` and `name` are given. An .npy file without a partner is unused.
DataFolder layoutOfFiles(std::vector<DataFile> files, const LayoutRules& rules);

/// The layout of `files` that a schema has recorded. Empty unless that names exactly these files.
std::optional<DataFolder> recordedLayout(const std::vector<DataFile>& files,
                                         std::span<const FileRecord> record);
/// The record of the files at `data.path` that reading is to follow; empty if it has to guess.
std::span<const FileRecord> recordedFiles(const DataUse& use);

/// The files with one of these endings, down to the third level of subfolders, sorted by path.
std::vector<DataFile> dataFilesIn(const std::string& folder, std::span<const std::string_view> endings);

}  // namespace rondo
