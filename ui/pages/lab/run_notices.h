#pragma once

#include <QObject>
#include <functional>

#include "ui/run/sources/run_controller.h"

namespace rondo::ui {

class MessageBar;

/// Shows the notices of a run in the message bar, and workers that leave or join. Thread: GUI only.
class RunNotices final : public QObject {
    Q_OBJECT
  public:
    /// Nothing is shown while `quiet` returns true.
    RunNotices(const RunStore& store, const RunController& controller, MessageBar& messages,
               std::function<bool()> quiet, QObject* parent);
    /// While the verdict has the row of the messages, warningsChanged() delivers the warnings instead, except
    /// for those that would repeat the verdict.
    void setBesideVerdict(bool on) { besideVerdict_ = on; }

  Q_SIGNALS:
    /// All such warnings of the run on the screen.
    void warningsChanged(const QStringList& warnings);

  private:
    void onStore(const RunStore::Changes& changes);
    void showNotices(bool afterEnd);
    void showWorlds();
    void showWhyStopped();

    const std::function<bool()> quiet_;
    const RunStore& store_;
    const RunController& controller_;
    MessageBar& messages_;
    std::size_t noticesShown_ = 0, worldsShown_ = 0;
    bool besideVerdict_ = false;
    QStringList warnings_;
};

}  // namespace rondo::ui
