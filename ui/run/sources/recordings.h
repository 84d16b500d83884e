#pragma once

#include <QHash>
#include <QObject>
#include <QString>
#include <QStringList>
#include <memory>
#include <vector>

#include "engine/events/recording.h"
#include "ui/kit/side_job.h"

namespace rondo::ui {

/// Experiments with the same name stay apart if their keys differ.
struct ExperimentLabel {
    QString name;
    QString key = {};  ///< empty for an example, whose name identifies it
};

/// The folder of recorded runs. A recording's name has the date and the name of the run, so a run keeps the
/// name that the user gives it when its file is copied. The run's last weights lie beside it. Nothing is
/// removed unless the user asks for it.
class RecordingsFolder {
  public:
    explicit RecordingsFolder(QString path) : path_(std::move(path)) {}
    const QString& path() const { return path_; }
    /// Creates an empty file with the date and the run's name, so that no other run or window gets that name.
    /// The caller removes it if its run never begins. Empty if the folder cannot be written.
    QString newFile(const QString& runName) const;
    QStringList newestFirst() const;  ///< full paths, without files that are only reserved
    /// The recording of the run that began at this time; empty if there is none.
    QString fileOf(qint64 begun, const std::stop_token& stop = {}) const;
    qint64 bytes() const;  ///< of all recordings and their weights
    /// Notes which experiment the run that began at this time belongs to, in a text file beside the
    /// recordings. A later note on the same run replaces it.
    void noteExperiment(qint64 begun, const ExperimentLabel& experiment) const;
    /// By the times at which their runs began.
    QHash<qint64, ExperimentLabel> experiments() const;

    /// Where the weights of this recording are, if it has any.
    static QString weightsOf(const QString& recording);
    /// Removes a recording and its weights for good. False if the recording stays.
    static bool remove(const QString& recording);
    /// What a recording is called: `runName`, the name in its settings, unless its file has another one.
    static QString nameOf(const QString& file, const QString& runName = {});
    /// Renames a recording and its weights, and keeps their date. Returns the new path.
    static Result<QString> rename(const QString& file, const QString& name);

  private:
    QString path_;
};

/// True when the file begins as a recording does.
bool looksLikeRecording(const QString& file);

/// Reads a recording on a thread of its own, events in the order of run time, so that the window stays
/// responsive. When they don't fit in memory, some messages are left out and counted in an EventsDropped.
/// The destructor cancels, within a few blocks of the file.
class RecordingLoader final : public QObject {
    Q_OBJECT
  public:
    explicit RecordingLoader(std::size_t mostEvents = kMostEventsInMemory, QObject* parent = nullptr)
        : QObject(parent), mostEvents_(mostEvents) {}
    /// Cancels the recording that is being read; no call waits for its thread.
    void load(const QString& file);
    /// Cancels; no signal follows.
    void cancel() { job_.cancel(); }

  Q_SIGNALS:
    /// The receiver may move the events away, as no other one needs them. Of a damaged file, `cut` says why
    /// reading ended early.
    void loaded(const QString& file, const std::shared_ptr<rondo::Recording>& recording);
    void failed(const QString& file, const QString& why);

  private:
    const std::size_t mostEvents_;
    SideJob job_{SideJob::Order::Overlapping};
};

/// Stable order by run time; the first event of the run stays first and its end last, whatever their stamps.
/// Needs 16 bytes an event beside the events.
void sortByTime(std::vector<Event>& events);

}  // namespace rondo::ui
