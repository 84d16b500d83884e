#pragma once

#include <cstddef>
#include <memory>
#include <string>
#include <vector>

#include "engine/base/result.h"

namespace rondo {

/// Read access to folders and files, on disk or inside a zip archive. Any number of threads may share one.
class FileTree {
  public:
    struct Entry {
        std::string name, path;
        bool isFolder = false, isRegularFile = false, isLink = false;
    };

    virtual ~FileTree() = default;
    /// The entries of a folder, in no particular order.
    virtual Result<std::vector<Entry>> list(const std::string& folder) const = 0;
    /// The first `maxBytes` bytes of a file. No more than that is inflated, whatever size an archive states.
    virtual Result<std::string> read(const std::string& file, std::size_t maxBytes) const = 0;
    /// A text that changes when the file does; empty if that cannot be told (stampOfFile()).
    virtual std::string stampOf(const std::string& file) const = 0;
};

std::shared_ptr<const FileTree> filesOnDisk();

/// Opens a zip archive as if it were a folder, with paths such as `pets.zip/cat/1.png`. Nothing is extracted.
/// Throws BadInput if the file is not a readable zip archive.
std::shared_ptr<const FileTree> filesInZip(const std::string& archive);
/// The same for an archive in memory, whose paths begin with `name`.
std::shared_ptr<const FileTree> filesInZip(const std::string& name, std::string bytes);

}  // namespace rondo
