#pragma once

#include <QObject>
#include <functional>
#include <map>
#include <set>

#include "ui/kit/side_job.h"
#include "ui/run/sources/recordings.h"
#include "ui/views/curves/kept_runs.h"

namespace rondo::ui {

class ExampleAnswers;
class MessageBar;
class RunController;
class Session;
class SettingsDocument;

/// Brings recorded runs into the Compare tab: those that a settings file had when it was open before, those
/// that a demo makes in the background, and those that the user selects in Runs. Only their start times,
/// colours and ticks are stored, so a run lasts as long as its recording. Thread: GUI only.
class ExperimentRuns final : public QObject {
    Q_OBJECT
  public:
    struct Parts {
        const SettingsDocument& document;
        const RunController& controller;
        KeptRuns& kept;
        ExampleAnswers& answers;
        Session& session;
        MessageBar& messages;
    };
    ExperimentRuns(const Parts& parts, QObject* parent);
    /// Keeps the runs of these recordings, and leaves no other run ticked.
    void compare(const QStringList& files);
    bool isReading() const { return search_.pending() || !queue_.empty(); }

  private:
    /// The store is empty if the file cannot be read.
    using Take = std::function<void(const QString& file, const RunStore& store)>;

    void read(const QStringList& files, const Take& take);
    void readNext();
    void reopen();
    void takeEarlier(const QString& file, const RunStore& store);
    void fileRun(qint64 begun);
    ExperimentLabel labelFor(qint64 begun);
    void onFileChanged();
    void noteLooks();
    void onShownRun();
    void takeFileName(const QString& file, const RunStore& store);
    void note(const RunStore& store);
    void save();

    const Parts parts_;
    QString file_;      ///< of the settings
    QStringList runs_;  ///< each is a start time and the version of Rondo that made the run
    std::map<qint64, KeptRuns::Looks> looks_;  ///< by start time
    std::optional<ExperimentLabel> unsaved_;   ///< of settings without a file, from their first run on
    std::set<qint64> filed_;  ///< the start times of the runs that Runs lists under this experiment
    std::vector<std::pair<QString, Take>> queue_;
    std::optional<qint64> shownBegun_;
    SideJob search_, reader_;
};

}  // namespace rondo::ui
