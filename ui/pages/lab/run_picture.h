#pragma once

#include <QWidget>

#include "ui/run/store/focus.h"

namespace rondo::ui {

class KeptRuns;
class StageView;

/// A lesson's view as a panel of the Lab: the run on the screen beside the previous one. Out of sight it
/// costs nothing. Thread: GUI only.
class RunPicture final : public QWidget {
    Q_OBJECT
  public:
    /// It adopts the view.
    RunPicture(StageView* view, QString title, const RunStore& store, const KeptRuns& kept,
               const Focus& focus);
    const StageView& view() const { return *view_; }

  private:
    void showEvent(QShowEvent* /*event*/) override { refresh(); }
    void hideEvent(QHideEvent* event) override;
    void refresh();

    StageView* view_;
    const QString title_;
    const RunStore& store_;
    const KeptRuns& kept_;
    const Focus& focus_;
};

}  // namespace rondo::ui
