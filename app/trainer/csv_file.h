#pragma once

#include <cerrno>
#include <cstdio>
#include <memory>
#include <string>
#include <utility>

#include "engine/base/streamed_file.h"

namespace rondo::cli {

/// The table of the sweep in a file, which grows by a row after each run. A sweep that is killed therefore
/// leaves all finished rows. Does nothing if `file` is empty.
class CsvFile {
  public:
    CsvFile(const std::string& file, std::string header) : name_(file), header_(std::move(header)) {
        if (!file.empty()) file_ = valueOrThrow(StreamedFile::open(file));
    }
    void add(const std::string& line) {
        if (file_ && written_)
            check(file_->replaceContents() && file_->write(std::exchange(header_, {}) + line));
    }
    /// False, after a message on standard error, if rows are missing in the file.
    bool finish() {
        add({});
        if (file_ && written_) check(file_->close());
        return written_;
    }

  private:
    void check(bool succeeded) {
        written_ = succeeded;
        if (!succeeded)
            std::fprintf(stderr, "rondo-cli: %s: %s\n", name_.c_str(),
                         file_->failure("the table", errno).c_str());
    }

    const std::string& name_;
    std::string header_;  ///< empty once it is written
    std::unique_ptr<StreamedFile> file_;
    bool written_ = true;
};

}  // namespace rondo::cli
