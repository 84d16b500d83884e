#pragma once

#include <QStringList>
#include <vector>

namespace rondo::ui {

/// Moves recordings and their weights into the desktop's trash, and takes the latest ones out of it again.
class DeletedRuns {
  public:
    /// Returns those that can't be moved there; they are as they were.
    QStringList remove(const QStringList& files);
    bool canPutBack() const { return !latest_.empty(); }
    /// Returns those that are no longer in the trash, or whose place is taken.
    QStringList putBack();

  private:
    struct Deleted {
        QString file, inTrash;
    };
    std::vector<Deleted> latest_;
};

}  // namespace rondo::ui
