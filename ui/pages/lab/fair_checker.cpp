#include "ui/pages/lab/fair_checker.h"

#include <algorithm>

#include "engine/results/example_question.h"
#include "ui/run/sources/background_runs.h"

namespace rondo::ui {

FairChecker::FairChecker(const QString& program, QObject* parent)
    : QObject(parent), trainer_(new BackgroundRuns(program, this)) {
    connect(trainer_, &BackgroundRuns::finished, this,
            [this](const RunOrder& order, const RunOutcome& outcome) {
                results_.add(order.purpose, outcome);
                ++runsDone_;
                if (trainer_->isRunning()) return Q_EMIT changed();
                runNext();
            });
    connect(trainer_, &BackgroundRuns::failed, this, [this](const RunOrder& /*order*/, const QString& why) {
        trainer_->cancel();
        Q_EMIT changed();
        Q_EMIT failed(tr("The fair check could not run an alternative. %1").arg(why));
    });
}

void FairChecker::start(std::vector<RunSpec> alternatives, std::vector<Metric> measure,
                        const std::vector<RunOutcome>& known) {
    trainer_->cancel();
    alternatives_ = std::move(alternatives);
    measure_ = std::move(measure);
    for (const RunOutcome& outcome : known) results_.add(RunPurpose::Result, outcome);
    runsDone_ = 0;
    runNext();
}

void FairChecker::runNext() {
    check_ = checkFairly(alternatives_, {measure_}, results_);
    runsInAll_ = runsDone_ + check_.runsLeft;
    const bool isComplete = check_.missing.empty();
    for (const RunOrder& order : check_.missing) trainer_->start(order);
    Q_EMIT changed();
    if (isComplete) Q_EMIT completed();
}

void FairChecker::stop() {
    if (!isRunning()) return;
    trainer_->cancel();
    Q_EMIT changed();
}

void FairChecker::forget() {
    trainer_->cancel();
    alternatives_.clear();
    results_ = {};
    check_ = {};
}

bool FairChecker::isRunning() const {
    return trainer_->isRunning();
}

bool FairChecker::isAbout(const std::vector<RunSpec>& alternatives) const {
    return !alternatives.empty() && std::ranges::equal(alternatives_, alternatives, isSameRun);
}

QString FairChecker::progress() const {
    return tr("%1 of about %2").arg(runsDone_ + 1).arg(runsInAll_);
}

}  // namespace rondo::ui
