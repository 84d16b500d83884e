#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "engine/data/file_problem.h"

namespace rondo {

/// The values of an IDX file.
struct IdxFile {
    std::vector<std::int64_t> dims;
    std::vector<std::uint8_t> bytes;
};
/// Reads a file of bytes with that many dimensions, plain or gzip (recognised by its first bytes). Throws
/// BadInput if the sizes in its header are too large or don't match the values that follow; memory is
/// allocated only for values that are there.
IdxFile readIdxFile(const std::string& file, std::size_t dimensions);
/// Reads only the header, and returns the dimensions.
std::vector<std::int64_t> readIdxSizes(const std::string& file, std::size_t dimensions);
/// Reads labels, also from QMNIST's files, which have seven more numbers for each sample.
std::vector<std::uint8_t> readIdxLabels(const std::string& file);

/// The files of one data set in MNIST's format.
struct IdxSet {
    /// The beginning of the files' names: "emnist-letters"; empty if they begin with "train", "t10k" or
    /// "test".
    std::string name;
    std::string trainImages, trainLabels, testImages, testLabels;

    /// Whether rows and columns of each picture are exchanged, as in EMNIST's files. Only their names tell.
    bool transposed() const { return name.starts_with("emnist"); }
    /// Whether these are EMNIST's letters, whose labels are 1 to 26.
    bool letters() const { return transposed() && name.ends_with("letters"); }
};

/// Finds the data set at `path`: in this folder, in a folder for each of its files, or up to three levels
/// deeper (data/MNIST/raw for `data`). File names may vary as publishers and archive programs write them. If
/// a folder has several sets, the path can end with the name of one (raw/emnist-letters) or be one of its
/// files. `withTest`: test images and labels are needed too. Throws BadInput that names the missing file, or
/// the paths of all sets found.
IdxSet findIdxSet(const std::string& path, bool withTest);

}  // namespace rondo
