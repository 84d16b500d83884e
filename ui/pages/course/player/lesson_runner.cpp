#include "ui/pages/course/player/lesson_runner.h"

#include <algorithm>
#include <boost/json/object.hpp>

#include "engine/base/json/read_json.h"

namespace rondo::ui {

bool failedOnPurpose(const RunStore& run) {
    if (run.state() != RunState::Failed || !run.result()) return false;
    return !run.faults().empty() || run.result()->signs.diverged || run.result()->deadlocked;
}

LessonRunner::LessonRunner(RunController& controller, const RunStore& live, QString engine, QObject* parent)
    : QObject(parent), controller_(controller), live_(live), probe_(controller, std::move(engine)) {
    // Queued, so that everything else that watches the controller sees this run end before the next begins.
    connect(&controller_, &RunController::runEnded, this, &LessonRunner::onRunEnded, Qt::QueuedConnection);
    connect(&probe_, &ProbeRunner::failed, this, &LessonRunner::giveUp);
    connect(&probe_, &ProbeRunner::finished, this, [this](const boost::json::value& result) {
        report_.as_object()[jobs_.front().probe] = result;
        finish();
    });
}

QString LessonRunner::start(std::vector<Job> jobs) {
    const bool trains = std::ranges::any_of(jobs, [](const Job& job) { return !job.settings.cluster(); });
    if (trains && controller_.watching())
        return tr("You are watching a class. Leave it to make your own runs.");
    if (!jobs_.empty() ||
        (trains && controller_.busy() && controller_.source() == RunController::Source::Live))
        return tr("Another run is in progress. Wait for it, or stop it in the Lab.");
    jobs_.assign(jobs.begin(), jobs.end());
    startFirst();
    return {};
}

void LessonRunner::startFirst() {
    if (!jobs_.empty() && jobs_.front().settings.cluster()) {
        if (const auto simulated = jobs_.front().settings.simulated(); !simulated)
            return giveUp(QString::fromStdString(simulated.error()));
        report_ = jobs_.front().settings.metrics();
        recording_.clear();
        return finish();
    }
    if (!jobs_.empty()) {
        Q_EMIT starting();
        training_ = true;
        endsEarly_ = false;
        controller_.run(jobs_.front().settings.run().spec());
    }
    Q_EMIT changed();
}

void LessonRunner::cancel() {
    if (jobs_.empty()) return;
    jobs_.clear();
    probe_.cancel();
    if (std::exchange(training_, false)) controller_.stop();
    Q_EMIT changed();
}

void LessonRunner::finishEarly() {
    endsEarly_ = true;
    if (training_) controller_.stop();
}

void LessonRunner::onRunEnded() {
    if (controller_.busy() || !std::exchange(training_, false)) return;
    if (live_.state() == RunState::Stopped && !endsEarly_)
        return giveUp(tr("The run was stopped before it finished."));
    report_ = readJson(live_.report().toStdString()).value;
    if (!live_.hasRun() || !report_.is_object()) return giveUp(tr("The run ended without a result."));
    if (live_.state() == RunState::Failed && !failedOnPurpose(live_))
        return giveUp(tr("The run failed, so it does not count. Try running it again."));
    recording_ = controller_.recordingFile();
    if (jobs_.front().probe.empty()) return finish();
    probe_.start(jobs_.front().probe, jobs_.front().settings.run().spec());
}

void LessonRunner::finish() {
    const std::string name = jobs_.front().name;
    jobs_.pop_front();
    Q_EMIT finished(name, report_, recording_);
    startFirst();
}

void LessonRunner::giveUp(const QString& why) {
    jobs_.clear();
    Q_EMIT failed(why);
    Q_EMIT changed();
}

}  // namespace rondo::ui
