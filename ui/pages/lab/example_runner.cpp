#include "ui/pages/lab/example_runner.h"

#include <QFile>
#include <QUndoStack>
#include <utility>

#include "ui/pages/lab/example_answers.h"
#include "ui/pages/lab/leftover_run.h"
#include "ui/pages/lab/run_series.h"
#include "ui/run/form/question_page.h"
#include "ui/views/inference/curious_panel.h"
#include "ui/views/panels/preset_hint.h"

namespace rondo::ui {

ExampleRunner::ExampleRunner(const Parts& parts, QObject* parent) : QObject(parent), parts_(parts) {
    const RunController& controller = parts_.controller;
    connect(&parts_.page, &QuestionPage::controlReleased, this, &ExampleRunner::bringUp);
    connect(&parts_.answers, &ExampleAnswers::changed, this, [this] {
        if (parts_.answers.count() > 1) parts_.page.explain();
    });
    const auto bringUpKnown = [this] {
        if (parts_.page.isVisible() && !parts_.controller.busy() && !recordingToRecall().isEmpty()) bringUp();
    };
    connect(&parts_.answers, &ExampleAnswers::addedInBackground, this, bringUpKnown);
    // An edit replaces or extends the last command, whereas Undo and Redo only move the index.
    const QUndoStack& edits = parts_.document.undoStack();
    connect(&edits, &QUndoStack::indexChanged, this,
            [this, &edits, bringUpKnown, last = std::pair<int, const QUndoCommand*>()](int index) mutable {
                const auto before = std::exchange(last, {index, edits.command(edits.count() - 1)});
                if (before.first != index && before.second == last.second)
                    QMetaObject::invokeMethod(this, bringUpKnown, Qt::QueuedConnection);
            });
    connect(&parts_.inversion, &CuriousPanel::reconstructed, this, [this](const RunSpec& spec, double error) {
        RunOutcome outcome{spec, {}};
        outcome.metrics[Metric::ReconstructionError] = error;
        if (parts_.kept.question().measures(Metric::ReconstructionError)) parts_.answers.add({outcome});
    });
    connect(&controller, &RunController::runEnded, this, &ExampleRunner::onRunEnded);
    connect(&controller, &RunController::stateChanged, this, [this, &controller] {
        wasPaced_ |= controller.simulating() &&
                     (controller.speed() > 0 || controller.state() == RunController::State::Paused);
    });
    connect(&parts_.hint, &PresetHint::noteChanged, this, &ExampleRunner::showCaption);
    connect(&parts_.starter, &RunStarter::starting, this, [this] { hasStartedRun_ = true; });
    connect(&controller, &RunController::stateChanged, this, &ExampleRunner::showNextStep);
    connect(&parts_.document, &SettingsDocument::changed, this, &ExampleRunner::showNextStep);
    showNextStep();
}

void ExampleRunner::reset() {
    wasSlow_ = pending_ = owesBaseline_ = hasStartedRun_ = false;
    parts_.answers.reset();
    showNextStep();
}

void ExampleRunner::showNextStep() {
    using Source = RunController::Source;
    const RunController& controller = parts_.controller;
    // A simulated run of the earlier settings is about to be cleared, and a lesson starts its runs itself.
    const bool isLeftOver = !hasStartedRun_ && !controller.simulating();
    const bool isOfLesson =
        controller.store().hasRun() && controller.store().spec().name != parts_.starter.latest().name;
    parts_.hint.setForNextRun(controller.watching() ||
                              (controller.source() == Source::Live && (isLeftOver || isOfLesson)));
    if (controller.source() == Source::Replay)
        parts_.hint.setFallback(tr("This is a recording. Press P to replay it, or Run to start a new run."));
    else if (controller.source() == Source::Live)
        parts_.hint.setFallback(tr("Change a setting and run again to compare the two runs."));
    else if (parts_.document.validSpec().runOn == RunOn::Virtual)
        parts_.hint.setFallback(tr("Until you press Run, all numbers are predictions."));
    else
        parts_.hint.setFallback(tr("Press Run to start the run with these settings."));
}

bool ExampleRunner::runsAtOnce() const {
    return parts_.document.validSpec().runOn == RunOn::Virtual && !wasSlow_ && !parts_.starter.usesPhones() &&
           (parts_.starter.mayBegin() || parts_.controller.simulating());
}

void ExampleRunner::runBaseline() {
    if (!runsBaselines_ || parts_.kept.question().text.empty()) return;
    bringUp();
    owesBaseline_ = pending_;
}

bool ExampleRunner::isShown() const {
    const auto shown = parts_.answers.shownSpec();
    const bool isUnderWay =
        parts_.controller.busy() && parts_.controller.state() != RunController::State::Stopping;
    return shown && isSameRun(*shown, parts_.document.validSpec()) &&
           (isUnderWay || parts_.answers.current());
}

QString ExampleRunner::recordingToRecall() const {
    const ExampleAnswers::Result* known = parts_.answers.current();
    const bool canShow = parts_.starter.mayBegin() || parts_.controller.simulating();
    return known && canShow && QFile::exists(known->recording) ? known->recording : QString();
}

void ExampleRunner::bringUp() {
    if (!parts_.document.problems().empty()) return;
    if (parts_.kept.question().measures(Metric::ReconstructionError)) {
        parts_.answers.visit(parts_.document.validSpec());
        return parts_.inversion.attack();
    }
    if (isShown()) return parts_.answers.visit(parts_.document.validSpec());
    if ((!runsAtOnce() && recordingToRecall().isEmpty()) || std::exchange(pending_, true)) return;
    parts_.series.cancel();
    if (parts_.controller.simulating()) {
        parts_.kept.supersedeRun();
        // The first change needs the baseline to be compared with.
        if (parts_.answers.count() == 0 &&
            isSameRun(parts_.starter.latest(), parts_.kept.question().baseline) &&
            !isSameRun(parts_.starter.latest(), parts_.document.validSpec()))
            parts_.answers.runInBackground(parts_.starter.latest());
    }
    parts_.leftover.afterSimulation([this] {
        if (std::exchange(pending_, false) && parts_.starter.mayBegin() && parts_.document.problems().empty())
            start();
    });
}

void ExampleRunner::start() {
    const RunSpec& spec = parts_.document.validSpec();
    if (const RunSpec& baseline = parts_.kept.question().baseline;
        std::exchange(owesBaseline_, false) && !isSameRun(baseline, spec)) {
        parts_.answers.visit(baseline);
        parts_.answers.runInBackground(baseline);
    }
    // An example in slow motion is there to be watched, so it runs again.
    const bool isPaced = parts_.controller.speed() > 0 && parts_.hint.example().speed > 0;
    if (const QString recording = recordingToRecall(); !recording.isEmpty() && !isPaced) {
        parts_.controller.recall(recording);
        return parts_.answers.visit(spec);
    }
    if (!runsAtOnce()) return;
    parts_.starter.runAtOnce();
    if (isPaced) parts_.answers.runInBackground(spec);
}

/// The time of a run that the user has slowed down or paused says nothing about its cost.
void ExampleRunner::onRunEnded() {
    const RunStore& store = parts_.controller.store();
    const auto& report = store.result();
    const bool isOwn =
        report && store.state() == RunState::Finished && store.spec() == parts_.starter.latest();
    if (!std::exchange(wasPaced_, false) && isOwn) wasSlow_ = report->wallSeconds > patience_;
    showCaption();
}

void ExampleRunner::showCaption() {
    const QString note = parts_.hint.note();
    if (parts_.kept.question().measures(Metric::ReconstructionError) ||
        (runsAtOnce() && (note.isEmpty() || note == parts_.starter.note())))
        return parts_.page.setCaption({});
    parts_.page.setCaption(!note.isEmpty() ? note
                           : wasSlow_ ? tr("The last run was slow, so a change waits until you press Run.")
                                      : tr("Press Run after a change."));
}

}  // namespace rondo::ui
