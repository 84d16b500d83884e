#pragma once

#include <QTimer>

#include "ui/kit/child_process.h"
#include "ui/kit/side_job.h"
#include "ui/pages/lab/lab_mode.h"
#include "ui/pages/study/study_preview.h"

class QLabel;
class QPushButton;

namespace rondo::ui {

class MessageBar;
class StudyBoard;
class StudyEditor;

/// A study beside the form whose settings it varies. `rondo-cli run` makes its runs, and the window follows
/// the report that this writes. The runs go on while the Lab shows something else. Thread: GUI only.
class StudyLab final : public LabMode {
    Q_OBJECT
  public:
    struct Parts {
        QWidget& lab;
        SettingsDocument& document;
        Session& session;
        MessageBar& messages;
        QString program;  ///< rondo-cli
        /// Puts a study's settings into the form. False if the user keeps the present ones.
        std::function<bool(const RunSpec&)> loadSettings;
    };
    explicit StudyLab(Parts parts);
    ~StudyLab() override;

    /// Shows the study that is running or belongs to the form, or else a new one.
    void show();
    /// Any report. It is read in the background.
    void open(const QString& file);
    bool isRunning() const { return process_.running(); }
    /// A second call does not wait for the present steps.
    void stop();

    bool isActive() const override { return isShown_; }
    void describe(LabLook& look) const override;
    void leave() override;

  Q_SIGNALS:
    void shown();
    /// The file that was opened has a single run.
    void singleRunChosen(const QString& file);

  private:
    void makeView();
    void adopt(const QString& file, const std::shared_ptr<const Study>& study);
    bool belongsToForm() const;
    void followForm();
    void preview();
    void followFile(SideJob& job);
    void present(StudyPreview next);
    void showButtons();
    void start();
    void onExit(const ChildProcess::Exit& exit);
    void exportTable();

    const Parts parts_;
    QWidget* view_ = nullptr;  ///< it and its parts are created when they are first needed
    StudyEditor* editor_ = nullptr;
    StudyBoard* board_ = nullptr;
    QLabel* status_ = nullptr;
    QPushButton *start_ = nullptr, *export_ = nullptr;
    bool isShown_ = false, isEditable_ = true, isStopping_ = false, isPreviewOld_ = false;

    QString file_;
    std::string stamp_;  ///< of the file when it was last read
    std::shared_ptr<const Study> stored_;
    RunSpec base_;  ///< the form's settings when the stored study was opened or started
    StudyPreview preview_;

    DebounceTimer previewSoon_{std::chrono::milliseconds(150), [this] { preview(); }};
    QTimer poll_;
    SideJob opening_, previewing_, following_;
    ChildProcess process_{nullptr, std::chrono::seconds(3)};
};

}  // namespace rondo::ui
