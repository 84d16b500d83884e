#pragma once

#include <memory>
#include <string>
#include <string_view>

#include "engine/core/result.h"

namespace rondo {

/// A file that grows while a run goes on, such as a recording. It is locked, so that no second program writes
/// it. If the file already has contents, they stay until replaceContents() is called; what is written before
/// that waits in memory. Thread: one at a time.
class StreamedFile {
  public:
    /// Fails if the file cannot be written or another StreamedFile has it open.
    static Result<std::unique_ptr<StreamedFile>> open(const std::string& file);
    ~StreamedFile() { close(); }
    StreamedFile(const StreamedFile&) = delete;
    StreamedFile& operator=(const StreamedFile&) = delete;

    /// True while any program has this file open as a StreamedFile. False on file systems without locks.
    static bool isBeingWritten(const std::string& file);

    // These return false and set errno on failure.
    bool write(std::string_view bytes);
    /// Gives up the old contents. Further calls do nothing.
    bool replaceContents();
    /// Flushes to the disk and releases the lock. Further calls do nothing.
    bool close();

  private:
    StreamedFile(int descriptor, bool keepsContents)
        : descriptor_(descriptor), keepsContents_(keepsContents) {}

    int descriptor_;
    bool keepsContents_;
    std::string waiting_;
};

}  // namespace rondo
