#pragma once

#include <cstddef>
#include <memory>
#include <string>

// A process that makes many runs keeps its data files as they were decoded, before any split or
// standardisation. All of this is thread-safe.

namespace rondo {

/// A text that changes when the file is written or replaced. Empty unless it is a regular file.
std::string stampOfFile(const std::string& file);

/// From now on, keeps this many bytes of the files that were used last. Until then, nothing is kept.
void keepDecodedFiles(std::size_t maxBytes);

/// One way to decode a file as it is now. Take the stamp before the file is read.
struct Decoding {
    std::string key;    ///< names the file, the result's type and whatever else the result depends on
    std::string stamp;  ///< if it is empty, nothing is kept

    /// Null if it is not kept.
    template <class Result>
    std::shared_ptr<const Result> find() const {
        return std::static_pointer_cast<const Result>(findAny());
    }
    /// False if keep() would drop a result of this size, which need not be copied then.
    bool isWorthKeeping(std::size_t bytes) const;
    void keep(std::shared_ptr<const void> result, std::size_t bytes) const;
    std::shared_ptr<const void> findAny() const;
};

}  // namespace rondo
