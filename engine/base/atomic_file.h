#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string>

#include "engine/base/result.h"

namespace rondo {

/// Writes a file completely or not at all. The new bytes reach the disk before they replace the old file, so
/// a crash, a full disk or a power cut leaves the old file as it was. Until then the new file has no name; on
/// file systems without such files (NFS, FAT) its name ends in ".part", and leftovers are removed later.
/// The new file has the permissions of the old one. Pipes, devices and /dev/stdout are written to directly.
class AtomicFile {
  public:
    explicit AtomicFile(const std::string& file);
    ~AtomicFile();
    AtomicFile(const AtomicFile&) = delete;
    AtomicFile& operator=(const AtomicFile&) = delete;

    /// Does nothing after an error, which finish() reports.
    void write(std::span<const std::byte> bytes);
    /// Replaces the old file. Returns no problems if it worked.
    Problems finish();

    /// Removes ".part" files that killed programs left beside this file, but none that is still being
    /// written. Every AtomicFile does this first.
    static void removeLeftovers(const std::string& file);

    /// The file that is replaced when `file` is written: symbolic links are followed, so they stay links.
    static std::string targetOf(std::string file);
    /// The name of this process's ".part" file beside `target`, which removeLeftovers() recognises.
    static std::string partOf(const std::string& target);
    /// Why writing this file would fail, as far as that is known beforehand. Leaves the file as it is.
    static std::optional<std::string> whyUnwritable(const std::string& file);

  private:
    void fail();
    void close();
    void putInPlace();

    enum class Name { None, Temporary, Own };
    const std::string file_, temporary_;
    int descriptor_ = -1;
    Name name_ = Name::None;  ///< under which the new bytes can be found by now
    std::string wrong_;
};

/// The name of a file that isn't there yet, "run.svg" or "run-2.svg", so that an earlier one stays.
std::string newFileName(const std::string& begin, const std::string& ending);
/// The same for a model from this step beside `file`: "state-step-100.safetensors".
std::string newFileNameAtStep(const std::string& file, std::int64_t step);

}  // namespace rondo
