#pragma once

#include <QObject>
#include <deque>
#include <map>
#include <memory>

#include "engine/lessons/experiment.h"
#include "engine/lessons/lesson.h"
#include "ui/kit/side_job.h"
#include "ui/run/store/run_store.h"

namespace rondo::ui {

/// The runs of one lesson: their settings, and the metrics and events of those that have finished. They are
/// stored in a folder (engine/lessons/stored_run.h), so that every page can show its own run, also after a
/// restart. A lecture's runs are in its own folder instead (engine/lessons/page_recording.h). Thread: GUI
/// only.
class LessonResults final : public QObject {
    Q_OBJECT
  public:
    /// Reads the reports in `folder`, and ignores those whose settings the lesson no longer has. If `folder`
    /// is empty, nothing is stored. The lesson must come from readLesson().
    LessonResults(const Lesson& lesson, const std::string& presets, QString folder,
                  QObject* parent = nullptr);

    /// Shares the events of the recordings that `earlier` has read already.
    void takeEventsFrom(const LessonResults& earlier);
    /// From now on, add() writes nothing into a lecture's folder.
    void leaveLectureUnchanged() { preparesLecture_ = false; }

    /// Adds a run that is not in the lesson's file. Its result lasts only as long as this object.
    void declare(const std::string& run, const Experiment& settings);
    const Experiment& settings(const std::string& run) const { return runs_.at(run).settings; }
    bool finished(const std::string& run) const;
    /// The metrics of every run. An unfinished run has only those that follow from its settings.
    const RunReports& reports() const { return reports_; }

    /// The events of a run. The store is empty if the run has no recording, and while that is being read.
    /// The first call starts reading it, and loaded() follows.
    std::shared_ptr<const RunStore> store(const std::string& run);
    bool loading() const { return !waiting_.empty(); }
    /// True if the run has finished but its recording is missing or unreadable. A cluster needs none.
    bool lacksRecording(const std::string& run) const;

    /// Keeps a finished run and a copy of its recording. Returns why that failed, or an empty string.
    QString add(const std::string& run, const boost::json::value& report, const QString& recording);

  Q_SIGNALS:
    void loaded();

  private:
    struct Run {
        Experiment settings;
        bool stored = false, finished = false, requested = false;
        QString recording;
        QString placeInLecture;  ///< where its recording belongs, if the lesson names one
        std::shared_ptr<RunStore> store = std::make_shared<RunStore>();
    };
    void readNext();
    static QString putIntoLecture(Run& run);

    const QString folder_;
    std::map<std::string, Run> runs_;
    RunReports reports_;
    std::deque<std::string> waiting_;  ///< the first one is being read
    bool preparesLecture_ = true;
    SideJob reader_;
};

}  // namespace rondo::ui
