#include "ui/pages/lab/brancher.h"

#include <algorithm>
#include <utility>

#include "engine/training/checkpoint/resume.h"
#include "ui/kit/controls.h"
#include "ui/kit/number_text.h"
#include "ui/kit/themed.h"
#include "ui/pages/lab/branch_sheet.h"
#include "ui/pages/lab/panel_tabs.h"
#include "ui/pages/lab/run_starter.h"
#include "ui/run/store/run_forks.h"
#include "ui/run/store/run_verdict.h"
#include "ui/views/curves/curve_plot.h"
#include "ui/views/curves/run_family.h"
#include "ui/views/panels/message_bar.h"
#include "ui/views/timeline/timeline_view.h"

namespace rondo::ui {

Brancher::Brancher(const Parts& parts)
    : QObject(&parts.window),
      parts_(parts),
      action_(windowAction(parts.window, tr("Branch from here…"), {Qt::CTRL | Qt::Key_B})),
      contextAction_(new QAction(action_->text(), this)) {
    connect(action_, &QAction::triggered, this, [this] { open(stepHere()); });
    connect(contextAction_, &QAction::triggered, this,
            [this] { open(contextStep_ > 0 ? contextStep_ : stepHere()); });
    auto& curves = parts_.panels.get<CurvePlot>();
    curves.setBranchAction(*action_);
    for (QWidget* view : std::initializer_list<QWidget*>{&curves, &parts_.panels.get<TimelineView>()}) {
        view->addAction(contextAction_);
        view->installEventFilter(this);
    }
    parts_.lab.installEventFilter(this);

    const RunController& controller = parts_.controller;
    connect(&controller, &RunController::stateChanged, this, &Brancher::refresh);
    connect(&controller, &RunController::runEnded, this, &Brancher::onRunEnded);
    connect(&controller.store(), &RunStore::changed, this, [this](const RunStore::Changes& changes) {
        if (changes.reset) close();
        if (changes.reset && !killMessage_.isEmpty())
            parts_.messages.withdraw(std::exchange(killMessage_, {}));
        if (changes.has<RunStarted>()) onBranchStarted();
        if (changes.reset || changes.state || changes.has<StepCompleted>()) refresh();
    });
    connect(&parts_.document, &SettingsDocument::changed, this, [this] {
        if (sheet_ && !sheet_->isHidden()) sheet_->setForm(parts_.document.validSpec());
    });
    connect(&parts_.focus, &Focus::selectionChanged, this, [this] {
        if (sheet_ && !sheet_->isHidden() && parts_.focus.step()) sheet_->setStep(*parts_.focus.step() + 1);
    });
    refresh();
}

bool Brancher::eventFilter(QObject* watched, QEvent* event) {
    // The time cursor is gone once the menu has the mouse.
    if (event->type() == QEvent::ContextMenu && action_->isEnabled()) contextStep_ = stepHere();
    if (event->type() == QEvent::Resize) place();
    if (watched == &parts_.lab && (event->type() == QEvent::Show || event->type() == QEvent::Hide)) refresh();
    return false;
}

QString Brancher::whyImpossible() const {
    const RunController& controller = parts_.controller;
    const RunStore& store = controller.store();
    if (!parts_.lab.isVisible()) return tr("Open the Lab to branch from its run.");
    if (controller.source() == RunController::Source::Watch)
        return tr("Only the host of a class can branch from its runs.");
    if (const std::string why = store.hasRun() ? whyNoBranch(store.spec()) : ""; !why.empty())
        return tr("This run cannot be branched: %1.").arg(QString::fromStdString(why));
    if (store.steps().empty()) return tr("Run at least one step, or open a recording, to branch from it.");
    if (controller.recordingFile().isEmpty()) return tr("A branch needs a recording, and this run has none.");
    if (!parts_.starter.mayBegin() && controller.state() != RunController::State::Paused)
        return tr("Pause the run to branch from it.");
    return {};
}

void Brancher::refresh() {
    const QString why = whyImpossible();
    for (QAction* action : {action_, contextAction_}) {
        action->setEnabled(why.isEmpty());
        action->setToolTip(
            why.isEmpty()
                ? tr("Continue from the time cursor with other settings, and compare both futures (Ctrl+B)")
                : plainTip(why));
    }
    if (!why.isEmpty()) close();
    // Queued, so that all views have seen the parent's end before the store is cleared.
    if (requested_) QMetaObject::invokeMethod(this, &Brancher::startWhenParentIsOver, Qt::QueuedConnection);
}

int Brancher::stepHere() const {
    const RunStore& store = parts_.controller.store();
    const auto& steps = store.steps();
    const Focus& focus = parts_.focus;
    const auto index = focus.cursor() ? stepIndexAt(steps, *focus.cursor())
                       : focus.step() ? indexOfStep(steps, *focus.step())
                                      : std::nullopt;
    if (index) return steps[*index].step + 1;
    if (!store.over()) return steps.back().step + 1;
    const int step =
        isBranch(store) ? store.all<RunBranched>().back().step : steps[(steps.size() - 1) / 2].step + 1;
    return std::clamp(step, steps.front().step + 1, std::max(steps.front().step, steps.back().step) + 1);
}

void Brancher::open(int step) {
    if (!sheet_) {
        sheet_ = new BranchSheet(&parts_.lab);
        applyTheme(*sheet_);
        connect(sheet_, &BranchSheet::stepChanged, this, [this](int to) { parts_.focus.selectStep(to - 1); });
        connect(sheet_, &BranchSheet::runWanted, this, [this] {
            parts_.panels.feature(QStringLiteral("curves"));
            request(sheet_->choice());
        });
        connect(sheet_, &BranchSheet::closeWanted, this, &Brancher::close);
        connect(sheet_, &BranchSheet::resized, this, &Brancher::place);
    }
    if (!sheet_->isHidden()) return sheet_->setStep(step);
    const RunStore& store = parts_.controller.store();
    const int first = store.steps().front().step + 1, last = std::max(first, store.steps().back().step + 1);
    sheet_->open({lineageOf(store), first, last, store.started()->plannedSteps}, step,
                 parts_.document.validSpec());
    sheet_->raise();
}

void Brancher::close() {
    if (!sheet_ || sheet_->isHidden()) return;
    if (sheet_->isAncestorOf(parts_.window.focusWidget())) parts_.panels.get<CurvePlot>().setFocus();
    sheet_->hide();
    parts_.focus.selectStep({});
}

/// Beside the curves, so that both they and the form stay visible.
void Brancher::place() {
    if (!sheet_ || sheet_->isHidden()) return;
    const QWidget &lab = parts_.lab, &curves = parts_.panels.get<CurvePlot>();
    const int gap = themeOf(parts_.lab).space(3), right = lab.width() - sheet_->width() - gap;
    const QPoint corner = curves.isVisible() ? curves.mapTo(&lab, QPoint()) : QPoint(0, gap);
    const int left = corner.x() > lab.width() / 2 ? corner.x() - sheet_->width() - gap : right;
    sheet_->move(std::max(0, left), std::max(0, std::min(corner.y(), lab.height() - sheet_->height() - gap)));
}

bool Brancher::explainKill() {
    const RunStore& store = parts_.controller.store();
    const std::vector<std::int64_t> killed = fatallyKilledWorkers(store);
    if (killed.empty()) return false;
    BranchChoice choice{store.steps().empty() ? 0 : store.steps().back().step + 1, store.spec(), killed};
    for (const FaultHappened& fault : store.faults())
        if (fault.kind == FaultKind::Kill) choice.step = std::min<std::int64_t>(choice.step, fault.step);
    const bool one = killed.size() == 1;
    const QString who =
        one ? tr("Worker %1").arg(store.places().numbers().numberOf(static_cast<int>(killed.front())))
            : tr("%1 workers").arg(killed.size());
    killMessage_ = (one ? tr("%1 was killed, so the others cannot finish step %2.")
                        : tr("%1 were killed, so the others cannot finish step %2."))
                       .arg(who, countText(choice.step + 1));

    const auto survivors = branchSettings(store.spec(), choice);
    const std::string obstacle = survivors ? whyNoBranch(store.spec()) : survivors.problems().front().what;
    if (!obstacle.empty())
        killMessage_ += u' ' + tr("The run cannot resume: %1.").arg(QString::fromStdString(obstacle));
    if (obstacle.empty() && choice.step > 0 && !parts_.controller.recordingFile().isEmpty())
        parts_.messages.offer(
            killMessage_, tr("Continue without %1").arg(who.toLower()), [this, choice] { request(choice); },
            Severity::Error);
    else
        parts_.messages.show(Severity::Error, killMessage_);
    return true;
}

void Brancher::request(const BranchChoice& choice) {
    requested_ = choice;
    parentFile_ = parts_.controller.recordingFile();
    close();
    // A paused run ends here, and a replay shows the rest of its recording.
    if (parts_.controller.busy()) parts_.controller.stop();
    startWhenParentIsOver();
}

void Brancher::startWhenParentIsOver() {
    RunController& controller = parts_.controller;
    if (!requested_) return;
    if (controller.recordingFile() != parentFile_) {
        requested_.reset();
        return parentFile_.clear();
    }
    if (controller.busy() || !controller.store().over()) return;
    keepShownRun();
    const BranchChoice choice = *std::exchange(requested_, {});
    awaitsBranch_ = true;
    parts_.starter.runBranch(parentFile_, choice);
}

void Brancher::onBranchStarted() {
    if (!std::exchange(awaitsBranch_, false) || !parts_.controller.store().hasRun() || parentFile_.isEmpty())
        return;
    RunSpec spec = parts_.controller.store().spec();
    spec.name = parts_.document.validSpec().name;
    // A form that holds another experiment is left as it is.
    const bool sameExperiment = resumeProblems({.spec = spec}, parts_.document.validSpec()).empty();
    if (sameExperiment && spec != parts_.document.validSpec()) parts_.document.changeTo(spec, "workers");
}

void Brancher::onRunEnded() {
    if (parentFile_.isEmpty() || requested_) return;
    onBranchStarted();  // if all events arrive in one batch, the controller reports the end first
    const QString parent = std::exchange(parentFile_, {});
    // RunSeries keeps a branch that has run, like any run for a comparison.
    if (!parts_.controller.store().hasRun()) parts_.controller.openRecording(parent);
}

void Brancher::keepShownRun() {
    if (parts_.kept.keep(parts_.controller.store()) != KeptRuns::Answer::Full) return;
    parts_.messages.show(Severity::Warning,
                         tr("No more runs can be kept for comparison. Remove some in the Compare tab."));
}

}  // namespace rondo::ui
