#pragma once

#include <QDateTime>
#include <QFileInfo>
#include <QObject>
#include <memory>
#include <optional>
#include <vector>

#include "engine/events/event.h"
#include "engine/spec/run_spec.h"
#include "ui/kit/side_job.h"

namespace rondo::ui {

/// What the list of runs says of a recording. Everything below `read` comes from the file, and is empty where
/// the file doesn't have it.
struct RecordedRun {
    QString file;
    qint64 weightsBytes = 0;  ///< 0 if no weights lie beside it
    qint64 bytes = 0;         ///< with the weights
    qint64 written = 0;       ///< milliseconds since 1970

    bool read = false;
    QString problem;                      ///< why nothing could be read
    QString name;                         ///< in its settings
    std::shared_ptr<const RunSpec> spec;  ///< with the faults that the user injected
    QString algorithm;                    ///< how its ranks are connected, in words
    qint64 begun = 0;                     ///< milliseconds since 1970
    std::optional<RunState> end;          ///< how it ended
    bool over = false;                    ///< no program was still recording it
    std::optional<double> accuracy, r2, testLoss;
    std::optional<double> latencyMs;  ///< within which 95 % were answered, of a run that answers requests
    QString difference;  ///< from the settings of the run before it, in words; empty if there is none
    std::shared_ptr<const RunSpec> comparedWith;  ///< those settings

    explicit RecordedRun(const QFileInfo& info);
    /// The same file with the same contents.
    bool sameFile(const RecordedRun& other) const;
    QDateTime when() const;  ///< it began, else when its file was written
};

/// Reads the head and the end of recordings, on a thread of its own. Thread: GUI only.
class RunReader final : public QObject {
    Q_OBJECT
  public:
    using QObject::QObject;
    /// Takes all runs, newest first. It reads those that are not `read`, and compares each with the next.
    /// Cancels what is being read.
    void read(std::vector<RecordedRun> runs);
    bool busy() const { return job_.pending(); }

  Q_SIGNALS:
    /// Some have changed, in their order.
    void found(const std::shared_ptr<const std::vector<rondo::ui::RecordedRun>>& runs);
    void finished();

  private:
    SideJob job_;
};

}  // namespace rondo::ui
