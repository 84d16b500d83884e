#pragma once

#include <optional>
#include <string>

#include "engine/studies/study.h"

namespace rondo {

/// The file to which one program writes a study. Each write replaces it as a whole, so it is always valid.
/// A hidden file beside it holds the lock.
class StudyFile {
  public:
    /// Throws BadInput if another program is writing a study to it.
    explicit StudyFile(const std::string& file);
    ~StudyFile();
    StudyFile(const StudyFile&) = delete;
    StudyFile& operator=(const StudyFile&) = delete;

    /// False for a pipe or a device, which can be written only once.
    bool canBeReplaced() const { return !lock_.empty(); }
    /// The study that it has now. A damaged one counts too, but has no keys.
    std::optional<Study> presentStudy() const;
    /// Gives the file a free name, and returns that without its folder. Throws BadInput.
    std::string setAside() const;
    /// Removes the file that `complete` replaces, if that has the same plan and inputs, and no more than
    /// `finished` runs that have finished.
    void dropReplaced(const Study& complete, std::size_t finished) const;
    Problems write(const std::string& text) const;

  private:
    const std::string file_;
    std::string lock_;
    int descriptor_ = -1;
};

/// True if both are to have the same runs on the same inputs.
bool isSameStudy(const Study& a, const Study& b);

}  // namespace rondo
