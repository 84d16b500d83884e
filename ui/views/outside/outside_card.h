#pragma once

#include <QWidget>

#include "ui/run/store/focus.h"
#include "ui/run/store/run_store.h"

class QComboBox;
class QLabel;
class QPushButton;
class QStackedWidget;

namespace rondo::ui {

class FittingLabel;
class ScriptForm;
class SegmentedControl;
class SourceView;

/// Takes the place of the Lab's form. For a script it has the source at the playhead, the cluster, and advice
/// on a mistake. For a trace it has a summary, and what the trace cannot tell. Thread: GUI only.
class OutsideCard final : public QWidget {
    Q_OBJECT
  public:
    OutsideCard(const RunStore& store, const Focus& focus);
    /// Shows the store's run. `hasFile` is false for a recording, whose script can be neither edited nor run.
    void present(bool hasFile);
    ScriptForm& form() const { return *form_; }
    void showForm();

  Q_SIGNALS:
    void editorWanted();

  private:
    void showFile(int index);
    void showPositions(bool mayChangeFile);

    const RunStore& store_;
    const Focus& focus_;
    SegmentedControl* tabs_;
    QPushButton* edit_;
    QStackedWidget* pages_;
    QComboBox* files_;
    SourceView* source_;
    FittingLabel* positions_;
    ScriptForm* form_;
    QLabel *summary_, *feedback_;
};

}  // namespace rondo::ui
