#include "ui/pages/lab/transport.h"

#include <QMenu>
#include <QMessageBox>
#include <QPushButton>
#include <QStatusBar>
#include <algorithm>

#include "ui/kit/controls.h"
#include "ui/kit/themed.h"
#include "ui/pages/lab/run_series.h"
#include "ui/pages/lab/run_status.h"
#include "ui/pages/run_name.h"
#include "ui/pages/speed_button.h"

namespace rondo::ui {

namespace {
constexpr double kReplaySeconds = 4;  ///< how long a short run is played at least
}

Transport::Transport(QMainWindow& window, RunController& controller, const RunStore& store,
                     SettingsDocument& document, const RunSeries& series)
    : QObject(&window),
      window_(window),
      controller_(controller),
      store_(store),
      document_(document),
      series_(series),
      actions_{
          windowAction(window, tr("Run"), {Qt::Key_Space}), windowAction(window, tr("Step"), {Qt::Key_N}),
          windowAction(window, tr("Stop"), {Qt::Key_Period | Qt::CTRL}),
          windowAction(window, tr("Reset"), {Qt::Key_R}), windowAction(window, tr("Replay"), {Qt::Key_P})},
      bar_(new TopBar(actions_, &window)) {
    // A key that is held down repeats, which is of use for steps only.
    for (QAction* one : {actions_.run, actions_.stop, actions_.reset, actions_.replay})
        one->setAutoRepeat(false);
    connect(actions_.run, &QAction::triggered, this, &Transport::runOrPause);
    connect(actions_.step, &QAction::triggered, this, &Transport::stepWanted);
    connect(actions_.stop, &QAction::triggered, &controller_, &RunController::stop);
    connect(actions_.reset, &QAction::triggered, this, &Transport::reset);
    connect(actions_.replay, &QAction::triggered, this, &Transport::replay);
    connect(bar_->speedButton(), &SpeedButton::speedChanged, this, &Transport::onSpeedChosen);
    connect(bar_->speedButton()->menu(), &QMenu::triggered, this, [this] { nextSpeed_ = 0; });
    connect(bar_->runName(), &RunName::renamed, &document_, &SettingsDocument::rename);
    connect(&controller_, &RunController::stateChanged, this, &Transport::refresh);
    connect(&controller_, &RunController::runEnded, this, &Transport::refresh);
    connect(&store_, &RunStore::changed, this, &Transport::onStore);
    connect(&document_, &SettingsDocument::changed, this, &Transport::refresh);
    connect(&series_, &RunSeries::ended, this, &Transport::refresh);
    onThemeChange(*bar_, this, [this] { refresh(); });
}

void Transport::setLeftoverRun(const QString& name) {
    leftoverRun_ = name;
    refreshName();
}

void Transport::setOutside(const std::optional<Outside>& outside) {
    if (std::exchange(outside_, outside) != outside) refresh();
}

void Transport::setTrainsInBackground(bool on) {
    if (std::exchange(trainsInBackground_, on) != on) refresh();
}

void Transport::setAgreement(FormAgreement agreement) {
    agreement_ = agreement;
    refreshStatus();
    refreshName();
}

void Transport::restrictToOutside() {
    const auto& [run, step, stop, reset, again] = actions_;
    run->setEnabled(!outside_->busy);
    if (outside_->hasFile) run->setToolTip(tr("Run the script or read the trace again (Space)"));
    stop->setEnabled(outside_->busy);
    stop->setToolTip(tr("Stop (Ctrl+.)"));
    step->setEnabled(false);
    reset->setEnabled(false);
    again->setEnabled(!outside_->busy);
    again->setToolTip(tr("Play this run (P)"));
    bar_->speedButton()->setAvailable(false, outside_->busy
                                                 ? tr("This runs at its own speed")
                                                 : tr("Use the timeline to move through a script or trace"));
}

void Transport::setNextSpeed(double factor) {
    nextSpeed_ = factor;
    if (!speedInUse_) bar_->speedButton()->setSpeed(factor);
}

void Transport::speedUp() {
    constexpr double kSecondsForTheRest = 10;
    // The simulation runs one step ahead of the picture.
    const auto& steps = store_.steps();
    if (steps.size() < 2 || nextSpeed_ <= 0 || controller_.speed() != nextSpeed_ ||
        !controller_.simulating() || !store_.hasRun() || store_.state() != RunState::Running)
        return;
    const auto stepsLeft = static_cast<double>(store_.started()->plannedSteps - steps.back().step - 1);
    const double secondsLeft = stepsLeft * (steps.back().seconds - steps.back().begin);
    bar_->speedButton()->setSpeed(std::max(nextSpeed_, secondsLeft / kSecondsForTheRest));
}

void Transport::onStore(const RunStore::Changes& changes) {
    if (changes.has<StepCompleted>()) speedUp();
    if (changes.reset || changes.state)
        refresh();
    else if (changes.has<StepCompleted, ServingMeasured>())
        refreshStatus();
}

void Transport::refresh() {
    refreshSpeed();
    refreshActions();
    refreshTips();
    refreshStatus();
    refreshName();
    if (outside_) restrictToOutside();
    if (actions_.run->isEnabled() && bar_->runButton()->isVisible() && !window_.focusWidget())
        bar_->runButton()->setFocus();
}

void Transport::refreshStatus() {
    if (outside_ && outside_->busy) {
        const bool isLive = store_.result() && !store_.over() && store_.result()->steps > 0;
        return bar_->setStatus({isLive ? tr("Live · step %L1").arg(store_.result()->steps) : tr("Running")});
    }
    if (agreement_ == FormAgreement::ResultsFaded && !controller_.busy())
        return bar_->setStatus({tr("Not run yet")});
    bar_->setStatus(runStatus(controller_, store_, series_.text()));
}

/// The form's settings name the run, unless the picture shows another one.
void Transport::refreshName() {
    if (outside_) return bar_->runName()->setName(outside_->name, false);
    if (!leftoverRun_.isEmpty()) return bar_->runName()->setName(leftoverRun_, false);
    const bool lesson = lessonRun_ && controller_.source() == RunController::Source::Live;
    const bool foreign = store_.hasRun() && (lesson || controller_.watching() || series_.underWay() ||
                                             agreement_ == FormAgreement::ShowsOtherRun);
    bar_->runName()->setName(foreign ? QString::fromStdString(store_.spec().name) : document_.name(),
                             !foreign);
}

void Transport::runOrPause() {
    using State = RunController::State;
    const bool replay = controller_.source() == RunController::Source::Replay;
    switch (controller_.state()) {
        case State::Idle:
            Q_EMIT runWanted();
            return;
        case State::Paused:
            return replay ? this->replay() : controller_.resume();
        case State::Preparing:
            return controller_.willPause() ? controller_.resume() : controller_.pause();
        case State::Running:
            return controller_.pause();
        case State::Stopping:
            return;
    }
}

void Transport::replay() {
    if (outside_) return Q_EMIT playWanted();
    if (bar_->speedButton()->speed() <= 0) {
        // At "max" the replay would be over at once.
        const double seconds = std::max(controller_.replaySeconds(), store_.duration());
        if (speedOfRecording_.second > 0 && speedOfRecording_.first == controller_.recordingFile())
            bar_->speedButton()->setSpeed(speedOfRecording_.second);
        else if (seconds > 0)
            bar_->speedButton()->setSpeed(std::min(1.0, seconds / kReplaySeconds));
    }
    controller_.replay();
}

/// R is pressed easily, so nothing may be lost by it.
void Transport::reset() {
    const bool replay = controller_.source() == RunController::Source::Replay;
    const bool recorded = !controller_.recordingFile().isEmpty();
    if (!replay && !recorded && !(store_.steps().empty() && store_.serving().empty())) {
        QMessageBox box(QMessageBox::Question, tr("Reset"),
                        tr("This run was not recorded. Clear it permanently?"), QMessageBox::Cancel,
                        &window_);
        const QPushButton* clear = box.addButton(tr("C&lear"), QMessageBox::AcceptRole);
        box.setDefaultButton(QMessageBox::Cancel);
        box.exec();
        if (box.clickedButton() != clear) return;
    }
    controller_.reset();
    if (!replay && recorded)
        window_.statusBar()->showMessage(tr("The run is saved under Runs (Ctrl+R)."), 8000);
}

void Transport::onSpeedChosen(double factor) {
    const bool replays = controller_.source() == RunController::Source::Replay && controller_.busy();
    if (replays && factor > 0) speedOfRecording_ = {controller_.recordingFile(), factor};
    controller_.setSpeed(factor);
}

void Transport::refreshSpeed() {
    const bool inUse = controller_.busy() || controller_.playing() || series_.underWay();
    if (std::exchange(speedInUse_, inUse) && !inUse) bar_->speedButton()->setSpeed(nextSpeed_);
    if (controller_.watching())
        return bar_->speedButton()->setAvailable(false, tr("The host of the class sets the speed"));
    const bool replay = controller_.source() == RunController::Source::Replay;
    const bool virtualNext = document_.validSpec().runOn == RunOn::Virtual;
    const bool works =
        replay || virtualNext || (controller_.busy() ? store_.virtualTime() : controller_.canReplay());
    bar_->speedButton()->setAvailable(
        works, works ? tr("The speed of simulated time or of a recording, until this run or replay ends")
                     : tr("Real workers run as fast as they can; simulated time and recordings can be slowed "
                          "down"));
}

void Transport::refreshActions() {
    using State = RunController::State;
    const State state = controller_.state();
    const bool replay = controller_.source() == RunController::Source::Replay;
    const bool watching = controller_.watching();
    const bool live = controller_.busy() && !replay && !watching;
    const bool moving = state == State::Running || state == State::Preparing;
    const bool held = state == State::Paused || controller_.willPause();
    const auto& [run, step, stop, reset, again] = actions_;
    const QString picture = moving && !held ? QStringLiteral("pause") : QStringLiteral("run");
    run->setText(held ? tr("Resume") : moving ? tr("Pause") : tr("Run"));
    run->setIcon(icon(picture, themeOf(*bar_).text));
    bar_->runButton()->setIcon(icon(picture, themeOf(*bar_).accentText));  // on a ground of another colour
    run->setEnabled(state != State::Stopping && !watching);
    step->setEnabled(state != State::Stopping && state != State::Preparing && !watching);
    stop->setEnabled(live || watching || trainsInBackground_ || (replay && controller_.busy()));
    stop->setText(state == State::Stopping && live ? tr("Kill") : tr("Stop"));
    reset->setEnabled(!live && !watching && (store_.hasRun() || store_.ended() || replay));
    again->setEnabled(controller_.canReplay() && !(replay && moving));
}

void Transport::refreshTips() {
    using State = RunController::State;
    const State state = controller_.state();
    const bool replay = controller_.source() == RunController::Source::Replay;
    const bool watching = controller_.watching();
    const auto& [run, step, stop, reset, again] = actions_;
    stop->setToolTip(watching ? tr("Stop watching the class; its run continues (Ctrl+.)")
                     : replay ? tr("End the replay and show the whole recording (Ctrl+.)")
                     : state == State::Stopping
                         ? tr("Kill the training process without waiting for a report (Ctrl+.)")
                         : tr("Stop the run and keep its results (Ctrl+.)"));
    if (watching) {
        const QString why =
            tr("You are watching a class, and only its host controls the runs. "
               "Stop watching first (Ctrl+.)");
        for (QAction* one : {run, step, reset, again}) one->setToolTip(why);
        return;
    }
    const bool moving = state == State::Running || state == State::Preparing;
    run->setToolTip(state == State::Paused || controller_.willPause() ? tr("Resume (Space)")
                    : moving                                          ? tr("Pause (Space)")
                    : serves(document_.validSpec()) ? tr("Serve requests with these settings (Space)")
                                                    : tr("Train with these settings (Space)"));
    step->setToolTip(tr("Run one step, then pause (N)"));
    reset->setToolTip(tr("Rewind a recording, or clear a finished run (R)"));
    again->setToolTip(tr("Replay this run at the chosen speed (P)"));
}

}  // namespace rondo::ui
