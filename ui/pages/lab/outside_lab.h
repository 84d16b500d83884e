#pragma once

#include <QFileSystemWatcher>
#include <QObject>
#include <QTimer>
#include <QUrl>

#include "ui/pages/lab/script_on_disk.h"
#include "ui/run/sources/run_controller.h"

namespace rondo {
struct WhatIfEstimate;
}

namespace rondo::ui {

class Focus;
class LabPage;
class MessageBar;
class OutsideCard;
class OutsideJob;
class RunPair;
class StatementView;
class Transport;

/// True for a Python script, a profiler trace, or a folder of traces or of a watched job's records.
bool isScriptOrTrace(const QString& path);
/// The local files and folders that may be profiler traces; empty unless at least one is.
QStringList tracesAmong(const QList<QUrl>& urls);

/// Shows scripts, profiler traces and watched jobs in the Lab. Only open() names a file to run; a recording
/// is merely shown. Thread: GUI only.
class OutsideLab final : public QObject {
    Q_OBJECT
  public:
    struct Parts {
        LabPage& lab;
        RunPair& pair;
        Transport& transport;
        RunController& controller;
        RunStore& store;
        const Focus& focus;
        MessageBar& messages;
        QString program;  ///< rondo-cli
    };
    explicit OutsideLab(const Parts& parts);

    void open(const QString& path) { begin(path, {}); }
    /// Opens only these files, as one job that is named after their folder.
    void openTraces(const QStringList& files);
    // These two work on a file in the user's documents, which they create unless it exists.
    void openExample(const QString& path);
    void openExercise(const QString& name);

    /// True while a script or trace is shown or on its way.
    bool isActive() const;
    bool hasScript() const { return !path_.isEmpty() && traces_.isEmpty(); }
    /// Runs the open script again, or reads the trace again.
    void run() { start(false); }
    void showWhatIf(const WhatIfEstimate& estimate);
    /// Brings back the form.
    void leave();
    /// Saves changes that would otherwise be lost as a new file.
    void keepEdits();

  Q_SIGNALS:
    void opening(const QString& name);
    /// Its whole recording is in the store. `hasFile` is false if only a recording was opened.
    void shown(bool hasFile);
    /// `exercise` is as the solution's first line names it.
    void solved(const QString& exercise);

  private:
    void makeWidgets();
    void begin(const QString& path, const QStringList& traces);
    void start(bool besidePrevious);
    bool saveEdits();
    void watchFile();
    bool showStatementIfUntouched();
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
    bool showsStatement_ = false;
    ScriptOnDisk onDisk_;
    QString exercise_;  ///< that the script solves
    QString path_, recording_;
    QStringList traces_;  ///< the files or folders to read; empty for a script
    QString previous_;    ///< the recording to show beside the one that is being made
    bool estimating_ = false, calibrating_ = false;
    QByteArray fingerprint_;  ///< of the script when it last ran
    QFileSystemWatcher* watcher_ = nullptr;
    QTimer settle_;
};

}  // namespace rondo::ui
