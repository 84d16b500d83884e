#pragma once

#include <QWidget>
#include <optional>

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
/// on a mistake. For a trace it has a summary, and what the trace cannot tell. A watched job has both.
/// Thread: GUI only.
class OutsideCard final : public QWidget {
    Q_OBJECT
  public:
    OutsideCard(const RunStore& store, const Focus& focus);
    /// Shows the store's run. `hasFile` is false unless there is a script to edit and run.
    void present(bool hasFile);
    /// Shows the latest report of a job that is being followed.
    void follow();
    /// Shows a script that has not run yet.
    void presentCode(const QString& code, bool isStarterFile);
    /// Lets the user change the script's main file.
    void setEditable(bool editable);
    /// The main file's code if the user has changed it since it was shown or saved.
    std::optional<QString> editedCode() const;
    void setSaved();
    ScriptForm& form() const { return *form_; }
    void showForm();

  Q_SIGNALS:
    void editorWanted();
    void saveWanted();
    /// For a script that has run for real.
    void simulationWanted();

  private:
    void showPage(int page);
    void showReport();
    void listFiles();
    void showFile(int index);
    void showCode(const QString& code);
    void showPositions(bool mayChangeFile);
    void refreshEditing();

    const RunStore& store_;
    const Focus& focus_;
    SegmentedControl* tabs_;
    QPushButton *edit_, *save_, *simulate_;
    QStackedWidget* pages_;
    QComboBox* files_;
    SourceView* source_;
    FittingLabel* positions_;
    ScriptForm* form_;
    QLabel *summary_, *feedback_;
    bool editable_ = false, showsProblem_ = false;
    bool showsRun_ = false;  ///< false once the code differs from what has run
};

}  // namespace rondo::ui
