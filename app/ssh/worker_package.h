#pragma once

#include <cstdint>
#include <filesystem>
#include <map>
#include <mutex>
#include <stop_token>
#include <string>

#include "engine/base/platform/subprocess.h"

namespace rondo::cli {

/// This program and the libraries that it loads, as an archive for machines without Rondo. It is made from
/// the running program, so a checkout, a Debian package and the portable edition can all provide one. The
/// archive has `rondo-trainer`, `lib/`, and `glibc/` for a machine whose own is too old. Thread: any.
class WorkerPackage {
  public:
    /// A folder name that changes with the files. Throws if they cannot be listed.
    std::string name(const std::stop_token& stop);
    /// The size of the unpacked files. After name().
    std::int64_t unpackedBytes() const { return unpackedBytes_; }
    /// Makes the archive on the first call, and returns its size. After name(). Throws.
    std::int64_t pack(const std::stop_token& stop);
    /// The next piece of the archive. After pack().
    std::string pieceAt(std::int64_t offset) const;

  private:
    std::mutex listMutex_, packMutex_;
    std::map<std::string, std::filesystem::path> files_;  ///< by their path in the archive
    std::string name_;
    platform::OwnedDescriptor archive_;  ///< has no name, so it cannot be left behind
    std::int64_t size_ = 0, unpackedBytes_ = 0;
};

}  // namespace rondo::cli
