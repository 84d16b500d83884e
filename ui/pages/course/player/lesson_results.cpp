#include "ui/pages/course/player/lesson_results.h"

#include <QDir>
#include <QFile>
#include <boost/json/serialize.hpp>

#include "engine/base/atomic_file.h"
#include "engine/lessons/lecture/lecture_paths.h"
#include "engine/lessons/lesson_settings.h"
#include "engine/lessons/page_recording.h"
#include "engine/lessons/stored_run.h"
#include "ui/kit/save_file.h"
#include "ui/run/sources/recordings.h"

namespace rondo::ui {

LessonResults::LessonResults(const Lesson& lesson, const std::string& presets, QString folder,
                             QObject* parent)
    : QObject(parent), folder_(std::move(folder)) {
    for (const LessonRun& one : lesson.runs) {
        declare(one.name, *experimentOf(one, presets));
        Run& run = runs_.at(one.name);
        run.placeInLecture = QString::fromStdString(one.recording);
        if (const auto recorded = readPageRecording(one.recording)) {
            run.finished = true;
            run.recording = run.placeInLecture;
            reports_.set(one.name, run.settings.metrics(recorded->report));
        }
        run.stored = !folder_.isEmpty() && one.recording.empty();
        const auto report = run.stored ? storedReport(folder_.toStdString(), one.name) : std::nullopt;
        // Answers to a converted lesson may have changed settings, and no recordings.
        const QString recording = QString::fromStdString(recordingFileOf(folder_.toStdString(), one.name));
        const bool recorded = run.stored && QFile::exists(recording);
        if (!report || ((recorded || !lesson.isConverted()) && !run.settings.made(*report, one.probe)))
            continue;
        run.finished = true;
        run.recording = recorded ? recording : QString();
        reports_.set(one.name, run.settings.metrics(*report));
    }
}

void LessonResults::takeEventsFrom(const LessonResults& earlier) {
    for (auto& [name, run] : runs_) {
        const auto read = earlier.runs_.find(name);
        if (run.recording.isEmpty() || read == earlier.runs_.end()) continue;
        if (read->second.recording != run.recording || !read->second.store->hasRun()) continue;
        run.store = read->second.store;
        run.requested = true;
    }
}

void LessonResults::declare(const std::string& run, const Experiment& settings) {
    if (runs_.try_emplace(run, Run{.settings = settings}).second) reports_.set(run, settings.metrics());
}

bool LessonResults::finished(const std::string& run) const {
    const auto found = runs_.find(run);
    return found != runs_.end() && found->second.finished;
}

bool LessonResults::lacksRecording(const std::string& run) const {
    return finished(run) && runs_.at(run).recording.isEmpty() && !settings(run).cluster();
}

std::shared_ptr<const RunStore> LessonResults::store(const std::string& name) {
    Run& run = runs_.at(name);
    if (!run.recording.isEmpty() && !std::exchange(run.requested, true)) {
        waiting_.push_back(name);
        if (waiting_.size() == 1) readNext();
    }
    return run.store;
}

void LessonResults::readNext() {
    const auto events = std::make_shared<std::vector<Event>>();
    const auto read = [events, file = runs_.at(waiting_.front()).recording.toStdString()] {
        auto recording = readRecording(file);
        if (!recording) return recording.problems();
        if (recording->cut) return Problems{*recording->cut};
        *events = std::move(recording.value().events);
        sortByTime(*events);
        return Problems();
    };
    reader_.start(read, [this, events](const QString& problem) {
        Run& run = runs_.at(waiting_.front());
        waiting_.pop_front();
        if (problem.isEmpty())
            run.store->apply(*events);
        else
            run.recording.clear();
        if (!waiting_.empty()) readNext();
        Q_EMIT loaded();
    });
}

/// A damaged recording is kept under another name.
QString LessonResults::putIntoLecture(Run& run) {
    QDir().mkpath(QFileInfo(run.placeInLecture).path());
    if (QFile::exists(run.placeInLecture))
        QFile::rename(run.placeInLecture,
                      QString::fromStdString(newFileName(run.placeInLecture.toStdString(), ".damaged")));
    const Problems problems =
        copyWithoutAbsolutePaths(run.recording.toStdString(), run.placeInLecture.toStdString());
    if (!problems.empty()) return QString::fromStdString(textOf(problems));
    run.recording = run.placeInLecture;
    return {};
}

QString LessonResults::add(const std::string& name, const boost::json::value& report,
                           const QString& recording) {
    Run& run = runs_.at(name);
    run.finished = true;
    run.requested = false;
    run.recording = recording;
    reports_.set(name, run.settings.metrics(report));
    if (!run.placeInLecture.isEmpty() && preparesLecture_) return putIntoLecture(run);
    if (!run.stored) return {};
    const std::string folder = folder_.toStdString();
    const QString copy = QString::fromStdString(recordingFileOf(folder, name));
    QDir().mkpath(folder_);  // if this fails, saving says why
    QFile::remove(copy);
    if (!recording.isEmpty() && QFile::copy(recording, copy)) run.recording = copy;
    return saveFile(QString::fromStdString(reportFileOf(folder, name)),
                    QByteArray::fromStdString(boost::json::serialize(report)));
}

}  // namespace rondo::ui
