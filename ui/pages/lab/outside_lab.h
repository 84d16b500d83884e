#pragma once

#include <QFileSystemWatcher>
#include <QUrl>

#include "ui/kit/pending_work.h"
#include "ui/pages/lab/lab_mode.h"
#include "ui/pages/lab/script_on_disk.h"
#include "ui/run/sources/run_controller.h"

namespace rondo {
struct WhatIfEstimate;
}

namespace rondo::ui {

class Focus;
class MessageBar;
class OutsideCard;
class OutsideJob;
class StatementView;

/// True for a Python script, a profiler trace, or a folder of traces or of a watched job's records.
bool isScriptOrTrace(const QString& path);
/// The local files and folders that may be profiler traces; empty unless at least one is.
QStringList tracesAmong(const QList<QUrl>& urls);

/// Shows scripts, profiler traces and watched jobs in the Lab. Only open() names a file to run; a recording
/// is merely shown. Thread: GUI only.
class OutsideLab final : public LabMode {
    Q_OBJECT
  public:
    struct Parts {
        QWidget& lab;
        const std::vector<Panel>& panels;
        const QAction& stop;
        RunController& controller;
        RunStore& store;
        const Focus& focus;
        MessageBar& messages;
        QString program;  ///< rondo-cli
    };
    explicit OutsideLab(const Parts& parts);

    /// A script is only shown, until run() is called.
    void open(const QString& path) { begin(path, {}, false); }
    /// Opens only these files, as one job that is named after their folder.
    void openTraces(const QStringList& files);
    // These two work on a file in the user's documents, which they create unless it exists, and run it.
    void openExample(const QString& path);
    void openExercise(const QString& name);

    /// True while a script or trace is shown or on its way.
    bool isActive() const override;
    void describe(LabLook& look) const override;
    void leave() override;
    /// True if showWhatIf() can read the job that is shown again.
    bool canReplay() const;
    /// Runs the open script again, or reads the trace again.
    void run() { start(false); }
    void showWhatIf(const WhatIfEstimate& estimate);
    /// Saves changes that would otherwise be lost as a new file.
    void keepEdits();

  Q_SIGNALS:
    void opening(const QString& name);
    /// Its progress or an exercise's statement takes the Lab.
    void covering();
    /// The whole recording of the open file is in the store.
    void shown();
    void pairWanted(const QString& a, const QString& b);
    /// `exercise` is as the solution's first line names it.
    void solved(const QString& exercise);

  private:
    bool hasScript() const { return !path_.isEmpty() && traces_.isEmpty(); }
    void makeWidgets();
    void cover(QWidget* view);
    QStringList panelsOnOffer() const;
    void begin(const QString& path, const QStringList& traces, bool mayExecute);
    void start(bool besidePrevious);
    bool saveEdits();
    void watchFile();
    bool showBeforeRunning(bool mayExecute);
    void startJob(const QString& title, const QString& name, const QStringList& arguments);
    void onRecorded(const QString& file);
    void onFailed(const QString& why);
    void onStore(const RunStore::Changes& changes);
    void onFollowed();
    void simulateLikeShownRun();
    void offerLargerWorld();
    void offerRerun();
    void forgetFile();
    void refresh();

    const Parts parts_;
    OutsideCard* card_ = nullptr;  ///< created when it is first needed, like the job
    OutsideJob* job_ = nullptr;
    StatementView* statement_ = nullptr;
    QWidget* cover_ = nullptr;  ///< the job, the statement or null
    ScriptOnDisk onDisk_;
    QString exercise_;  ///< that the script solves
    QString path_, recording_;
    QStringList traces_;  ///< the files or folders to read; empty for a script
    QString previous_;    ///< the recording to show beside the one that is being made
    bool estimating_ = false, calibrating_ = false;
    QByteArray fingerprint_;  ///< of the script when it last ran
    QFileSystemWatcher* watcher_ = nullptr;
    /// Editors save in several steps.
    DebounceTimer settle_{std::chrono::milliseconds(200), [this] { offerRerun(); }};
};

}  // namespace rondo::ui
