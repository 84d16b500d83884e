#include "ui/window/lab_modes.h"

#include <QPushButton>

#include "ui/pages/classroom/hosted_class.h"
#include "ui/pages/lab/accuracy_explainer.h"
#include "ui/pages/lab/answer_view.h"
#include "ui/pages/lab/comparison.h"
#include "ui/pages/lab/example_answers.h"
#include "ui/pages/lab/example_runner.h"
#include "ui/pages/lab/ticked_runs_check.h"
#include "ui/pages/study/study_lab.h"
#include "ui/run/form/setup_form.h"
#include "ui/run/store/outside_facts.h"
#include "ui/views/comparison/remedy_button.h"
#include "ui/views/inference/curious_panel.h"
#include "ui/views/panels/comparison_panel.h"
#include "ui/views/panels/message_bar.h"
#include "ui/views/panels/preset_hint.h"
#include "ui/views/schedules/schedule_board.h"
#include "ui/views/topology/topology_view.h"
#include "ui/window/frame.h"
#include "ui/window/settings_files.h"

namespace rondo::ui {

LabModes::LabModes(Parts parts)
    : QObject(&parts.lab),
      parts_(std::move(parts)),
      pair_(new RunPair(parts_.lab, parts_.kept, parts_.controller.recordings(), parts_.focus,
                        parts_.messages)),
      outside_(
          new OutsideLab({parts_.lab, parts_.panels.table(), *parts_.transport.actions().stop,
                          parts_.controller, parts_.store, parts_.focus, parts_.messages, parts_.program})),
      study_(new StudyLab({parts_.lab, parts_.document, parts_.session, parts_.messages, parts_.program,
                           [this](const RunSpec& spec) { return parts_.files.openTemplate(spec); }})),
      answers_(new ExampleAnswers({parts_.form.questionPage(), parts_.document, parts_.controller,
                                   parts_.starter, parts_.kept, parts_.program},
                                  this)),
      explainer_(new AccuracyExplainer(parts_.store, parts_.focus, parts_.program, this)),
      check_(new TickedRunsCheck(parts_.kept, parts_.program, this)),
      strip_(new VerdictStrip({parts_.lab, parts_.hint, parts_.panels.get<TopologyView>(), parts_.comparison,
                               *pair_, parts_.kept, *answers_, parts_.starter, parts_.document, parts_.store,
                               parts_.focus, explainer_->action()})),
      runner_(new ExampleRunner(
          {parts_.form.questionPage(), parts_.hint, parts_.document, parts_.controller, parts_.starter,
           parts_.series, parts_.leftover, parts_.kept, *answers_, parts_.panels.get<CuriousPanel>()},
          this)),
      modes_{outside_, study_, pair_} {
    connect(&parts_.files, &SettingsFiles::baselineWanted, runner_, &ExampleRunner::runBaseline);
    connect(&parts_.starter, &RunStarter::starting, this,
            [this](bool /*forComparison*/, bool byUser) { showLiveRun(byUser); });
    connectAnswer();
    connectExplainer();
    connectFairCheck();
    connectStudy();
    connect(answers_, &ExampleAnswers::failed, this,
            [this](const QString& why) { parts_.messages.show(Severity::Error, why); });
    connect(strip_, &VerdictStrip::agreementChanged, this, [this](FormAgreement agreement) {
        parts_.panels.setOutdated(agreement == FormAgreement::ResultsFaded);
        parts_.transport.setAgreement(agreement);
    });
    connectTransitions();
    for (const LabMode* mode : modes_) connect(mode, &LabMode::changed, this, &LabModes::refresh);
    connect(&parts_.controller, &RunController::stateChanged, this, [this] {
        if (!parts_.controller.busy() && parts_.store.ended()) parts_.lab.foldTabsAfterRun();
        refresh();
    });
    connect(&parts_.panels.get<ComparisonPanel>(), &ComparisonPanel::sideBySideWanted, pair_,
            &RunPair::showKept);
    connect(outside_, &OutsideLab::pairWanted, pair_, &RunPair::showFiles);
    connect(&strip_->button(), &RemedyButton::whatIfChosen, outside_, &OutsideLab::showWhatIf);
    connect(outside_, &OutsideLab::shown, this, &LabModes::onOutsideShown);
}

void LabModes::connectAnswer() {
    AnswerView& view = parts_.panels.get<AnswerView>();
    view.setSource([this] {
        if (explainer_->isShown()) return explainer_->figure();
        if (check_->isShown()) return check_->figure();
        return parts_.lab.isCompact() ? figureOfDemo(parts_.document.example(), answers_->grid())
                                      : figureOfRuns(parts_.kept, parts_.focus.liarsHidden());
    });
    const auto onResults = [this, &view] {
        view.invalidate();
        refresh();
    };
    // Queued, because a refresh may itself change what is compared.
    connect(answers_, &ExampleAnswers::changed, this, onResults, Qt::QueuedConnection);
    connect(&parts_.kept, &KeptRuns::changed, this, onResults, Qt::QueuedConnection);
    connect(&parts_.lab, &LabPage::compactChanged, this, onResults, Qt::QueuedConnection);
    connect(&parts_.panels, &PanelTabs::featureChanged, this, &LabModes::refresh, Qt::QueuedConnection);

    const auto showChart = [this, &view] {
        explainer_->hide();
        check_->hide();
        view.invalidate();
        refresh();
        if (parts_.panels.offersAnswer()) parts_.panels.feature(QStringLiteral("answer"));
        refresh();
    };
    connect(answers_, &ExampleAnswers::chartCompleted, this, [this, showChart] {
        if (parts_.lab.isCompact()) showChart();
    });
    connect(&parts_.panels.get<ComparisonPanel>(), &ComparisonPanel::chartWanted, this, showChart);
    connect(&parts_.lab, &LabPage::presentingChanged, this, &LabModes::refresh);
}

void LabModes::showAnswerCard() {
    pair_->leave();
    study_->leave();
    parts_.frame.showPlace(Place::Lab);
    parts_.panels.feature(QStringLiteral("answer"));
    refresh();
}

void LabModes::onBackgroundTraining() {
    parts_.transport.setTrainsInBackground(explainer_->isTraining() || check_->checker().isRunning());
    parts_.panels.get<AnswerView>().invalidate();
    refresh();
}

void LabModes::connectFairCheck() {
    FairChecker& checker = check_->checker();
    connect(&parts_.panels.get<ComparisonPanel>(), &ComparisonPanel::fairCheckWanted, this, [this] {
        if (const QString why = check_->start(); !why.isEmpty())
            return parts_.messages.show(Severity::Warning, why);
        explainer_->hide();
        showAnswerCard();
    });
    // Queued, because the check also ends while the kept runs change.
    connect(&checker, &FairChecker::changed, this, &LabModes::onBackgroundTraining, Qt::QueuedConnection);
    connect(&checker, &FairChecker::failed, this,
            [this](const QString& why) { parts_.messages.show(Severity::Error, why); });
    connect(parts_.transport.actions().stop, &QAction::triggered, &checker, &FairChecker::stop);
    connect(&parts_.starter, &RunStarter::starting, &checker, &FairChecker::stop);
}

void LabModes::connectStudy() {
    connect(study_, &StudyLab::shown, this, [this] {
        parts_.frame.showPlace(Place::Lab);
        pair_->leave();
        outside_->leave();
        parts_.form.showQuestion(false);  // its controls would start single runs
    });
    connect(parts_.transport.actions().stop, &QAction::triggered, study_, [this] {
        if (study_->isActive()) study_->stop();
    });
    // The form belongs to the study, so only a single run or another experiment takes its place.
    connect(&parts_.starter, &RunStarter::starting, study_, &StudyLab::leave);
    connect(&parts_.files, &SettingsFiles::recordingChosen, study_, &StudyLab::leave);
    connect(&parts_.panels, &PanelTabs::placeWanted, study_, &StudyLab::leave);
}

void LabModes::connectExplainer() {
    AnswerView& view = parts_.panels.get<AnswerView>();
    connect(explainer_, &AccuracyExplainer::changed, this, &LabModes::onBackgroundTraining);
    connect(explainer_, &AccuracyExplainer::wanted, this, &LabModes::showAnswerCard);
    connect(explainer_, &AccuracyExplainer::failed, this,
            [this](const QString& why) { parts_.messages.show(Severity::Error, why); });
    connect(parts_.transport.actions().stop, &QAction::triggered, explainer_, &AccuracyExplainer::stop);
    connect(&view, &AnswerView::rowUsed, this, [this](std::size_t row) {
        if (const auto remedy = explainer_->remedyIn(row))
            parts_.comparison.runRemedy(*remedy, VerdictKind::Learning);
    });
}

void LabModes::connectTransitions() {
    connect(&parts_.files, &SettingsFiles::replaced, this, &LabModes::onReplaced);
    connect(&parts_.files, &SettingsFiles::takenFromRun, this, &LabModes::resetPanels);
    connect(&parts_.files, &SettingsFiles::recordingChosen, this, [this] {
        parts_.frame.showPlace(Place::Lab);
        parts_.messages.dismissAll();
        parts_.transport.setNextSpeed(0);
    });
    connect(&parts_.document, &SettingsDocument::exampleChanged, this, &LabModes::showDemo);
    connect(outside_, &OutsideLab::opening, this, &LabModes::beginExperiment);
    // Whatever concerns the form's settings brings it back.
    connect(&parts_.form, &SetupForm::settingWanted, this, &LabModes::returnToForm);
    connect(&parts_.starter, &RunStarter::starting, this, &LabModes::returnToForm);
    connect(&parts_.document, &SettingsDocument::changed, this,
            [this, name = parts_.document.loadedName()]() mutable {
                returnToForm();
                // Undo and a recording can also bring in the settings of another experiment.
                if (std::exchange(name, parts_.document.loadedName()) == parts_.document.loadedName()) return;
                parts_.kept.forgetPrevious();
                if (parts_.controller.source() == RunController::Source::Live) parts_.controller.clear();
            });
    // Whatever concerns the single run ends a pair.
    connect(&parts_.panels, &PanelTabs::placeWanted, pair_, &RunPair::leave);
    connect(outside_, &OutsideLab::covering, pair_, &RunPair::leave);
    connect(&parts_.store, &RunStore::changed, this, [this](const RunStore::Changes& changes) {
        if (!changes.reset) return;
        parts_.focus.clear();  // the next run may not have that worker or moment
        pair_->leave();
        refresh();
    });
}

void LabModes::returnToForm() {
    pair_->leave();
    outside_->leave();
    refresh();
}

void LabModes::beginExperiment(const QString& name) {
    parts_.frame.showPlace(Place::Lab);
    pair_->leave();
    study_->leave();
    runner_->reset();
    parts_.transport.setNextSpeed(0);
    parts_.series.cancel();
    parts_.kept.startExperiment(name);
    parts_.panels.reset();
}

void LabModes::onReplaced() {
    RunController& controller = parts_.controller;
    outside_->leave();
    controller.clear();  // the results on screen belong to the old settings
    if (parts_.starter.mayBegin() || controller.simulating()) parts_.messages.dismissAll();
    if (controller.busy() && controller.source() == RunController::Source::Live)
        parts_.leftover.leave(parts_.liveRunName());
    beginExperiment(parts_.document.hasAutomaticName() ? tr("New experiment") : parts_.document.name());
    resetPanels();
    const Preset& demo = parts_.document.example();
    if (!demo.isDemo()) return;
    parts_.transport.setNextSpeed(demo.speed);
    parts_.panels.feature(demo.picture);
    parts_.panels.show(demo.show);
    parts_.lab.foldTabs();
    if (!demo.field.isEmpty() && parts_.lab.showsForm()) parts_.form.pointOut(demo.field);
}

void LabModes::resetPanels() {
    parts_.form.showTop();
    parts_.panels.reset();
    if (const SampleShape& shape = parts_.document.resolved().data().shape;
        shape.isInPlane() && !shape.isRegression())
        parts_.panels.feature(QStringLiteral("data"));
}

void LabModes::showDemo(bool isReplaced) {
    hidesDemo_ = outside_->isActive();
    const Preset demo = hidesDemo_ ? Preset() : parts_.document.example();
    parts_.kept.setQuestion(demo.problems.empty() ? demo.question : ExampleQuestion());
    parts_.form.setExample(demo, isReplaced);
    parts_.panels.get<ScheduleBoard>().setGoals(demo.goals);
    parts_.panels.get<TopologyView>().setGoals(demo.goals);
    parts_.hint.set(demo);
    if (isReplaced) runner_->reset();
}

/// The chart has nothing to show of a run until it has ended. It stays for a run that a control has
/// started, and makes room for the other cards meanwhile.
void LabModes::showLiveRun(bool byUser) {
    if (byUser) parts_.panels.leaveAnswer();
    if (byUser && !parts_.lab.isPresenting()) parts_.panels.leaveStage();
    if (byUser) parts_.lab.unfoldTabsForRun();
}

void LabModes::onOutsideShown() {
    const OutsideReport& details = *outsideReportOf(parts_.store);
    strip_->button().offerWhatIfs(outside_->canReplay() ? details : OutsideReport());
    if (parts_.frame.place() != Place::Lab) return;
    const bool hasTraceback = details.problem && details.problem->kind == MistakeKind::Exception;
    parts_.panels.show({hasTraceback ? "output" : "timeline"});
    parts_.transport.bar().runButton()->setFocus();
}

void LabModes::describeForm(LabLook& look) const {
    const Preset& demo = parts_.hint.example();
    // The class matters more than an example's hint only if the run needs its machines.
    const bool classFirst = parts_.document.validSpec().runOn == RunOn::Lab || !demo.isDemo();
    look.note = (parts_.starter.note() + ' ' + (classFirst ? parts_.hosted.note() : QString())).trimmed();
    const bool showsAnswer = parts_.panels.featured().place == PanelPlace::Answer;
    look.cards.fillsStage =
        (showsAnswer && !parts_.controller.busy()) || parts_.panels.featured().place == PanelPlace::Stage;
    look.tabs.offersAnswer = parts_.lab.isCompact() ? answers_->hasChart() : parts_.kept.tickedCount() > 1;
    look.tabs.offersAnswer |= explainer_->isShown() || check_->isShown();
    look.tabs.explains = explainer_->isShown();
    if (!demo.isDemo()) return;
    look.cards.offersDerivation = demo.formula && (!parts_.lab.isCompact() || answers_->comparesRuns());
    // A user's demo rarely lists panels, and one about speed needs the timeline.
    const bool hasTabs =
        !demo.show.isEmpty() || (demo.question.isAboutSpeed() &&
                                 (demo.picture.isEmpty() || panelNameFor(demo.picture) == u"topology"));
    look.tabs.feature = demo.picture;
    look.tabs.subject = demo.show;
    look.tabs.plots = demo.plots;
    look.cards.showsSamples = demo.samples;
    look.cards.foldsTabs = !hasTabs;
    // Without the tabs, the picture is large enough beside all four plots of a question about learning.
    look.cards.widensCurves = !hasTabs && !demo.question.isAboutSpeed() && demo.plots.isEmpty() &&
                              panelNameFor(demo.picture) != u"curves";
    look.cards.hasCurves = !demo.question.measures(Metric::ReconstructionError) || parts_.store.hasRun();
}

void LabModes::refresh() {
    if (hidesDemo_ != outside_->isActive()) showDemo(true);
    LabLook look;
    describeForm(look);
    for (const LabMode* mode : modes_)
        if (mode->isActive()) mode->describe(look);
    parts_.files.setOtherTitle(look.title);
    parts_.hint.setNote(look.note);
    parts_.panels.choose(look.tabs);
    parts_.lab.arrange(look.cards);
    parts_.transport.setOutside(look.transport);
    strip_->setLeavesAnswerToChart(parts_.panels.featured().place == PanelPlace::Answer);
    strip_->setStandsInForPicture(look.stripStandsInForPicture);

    const bool next = serves(parts_.document.validSpec());
    parts_.panels.showServing(parts_.store.hasRun() ? serves(parts_.store.spec()) : next);
    if (std::exchange(nextServes_, next) != next && next) parts_.panels.show({QStringLiteral("serving")});
}

}  // namespace rondo::ui
