#include "ui/pages/lab/fair_checker.h"

#include <algorithm>

#include "engine/results/example_question.h"
#include "ui/views/comparison/sweep_trainer.h"

namespace rondo::ui {

FairChecker::FairChecker(const QString& program, QObject* parent)
    : QObject(parent), trainer_(new SweepTrainer(program, this)) {
    connect(trainer_, &SweepTrainer::finished, this, [this](const RunOutcome& outcome) {
        results_.push_back(outcome);
        ++runsDone_;
        runNext();
    });
    connect(trainer_, &SweepTrainer::failed, this, [this](const QString& why) {
        Q_EMIT changed();
        Q_EMIT failed(tr("The fair check could not run an alternative. %1").arg(why));
    });
}

void FairChecker::start(std::vector<RunSpec> alternatives, std::vector<Metric> measure,
                        const std::vector<RunOutcome>& known) {
    trainer_->cancel();
    alternatives_ = std::move(alternatives);
    measure_ = std::move(measure);
    results_.insert(results_.begin(), known.begin(), known.end());
    runsDone_ = 0;
    runNext();
}

void FairChecker::runNext() {
    check_ = checkFairly(alternatives_, measure_, [this](const RunSpec& spec) {
        const auto found = std::ranges::find_if(
            results_, [&](const RunOutcome& result) { return isSameRun(result.spec, spec); });
        return found == results_.end() ? nullptr : &*found;
    });
    const bool isComplete = check_.missing.empty();
    if (!isComplete && std::ranges::count(measure_, Metric::ReconstructionError) > 0)
        trainer_->attack(check_.missing.front());
    else if (!isComplete)
        trainer_->start(check_.missing.front());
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
    results_.clear();
    check_ = {};
}

bool FairChecker::isRunning() const {
    return trainer_->running();
}

bool FairChecker::isAbout(const std::vector<RunSpec>& alternatives) const {
    return !alternatives.empty() && std::ranges::equal(alternatives_, alternatives, isSameRun);
}

QString FairChecker::progress() const {
    return tr("%1 of about %2").arg(runsDone_ + 1).arg(runsDone_ + check_.runsLeft);
}

}  // namespace rondo::ui
