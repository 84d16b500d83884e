#pragma once

#include <QObject>
#include <QTimer>
#include <memory>

#include "ui/run/store/focus.h"
#include "ui/run/store/run_verdict.h"

namespace rondo::ui {

/// Keeps the verdict on a run up to date: at once when the cursor or the run's state changes, and otherwise a
/// few times a second, so that its numbers can be read. Thread: GUI only.
class VerdictFeed final : public QObject {
    Q_OBJECT
  public:
    /// All views of one store and focus get the same feed, so they cannot disagree.
    static std::shared_ptr<const VerdictFeed> shared(const RunStore& store, const Focus& focus);
    const RunVerdict& verdict() const { return verdict_; }

  Q_SIGNALS:
    /// Not emitted when the store is reset, because the views still show the previous run at that point.
    void changed();

  private:
    VerdictFeed(const RunStore& store, const Focus& focus);
    void onEvents(const RunStore::Changes& changes);
    void onCursor();
    void measure();

    const RunStore& store_;
    const Focus& focus_;
    RunVerdict verdict_;
    QTimer cooldown_;
    bool outdated_ = false;  ///< events have arrived during the cooldown
};

}  // namespace rondo::ui
