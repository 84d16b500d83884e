#include "ui/pages/classroom/student_stage.h"

#include <QBoxLayout>
#include <QStackedWidget>

#include "ui/kit/segmented_control.h"
#include "ui/kit/widgets.h"
#include "ui/pages/course/poll_chart.h"
#include "ui/run/sources/playback.h"
#include "ui/run/sources/run_controller.h"
#include "ui/run/store/machine_names.h"
#include "ui/tr.h"
#include "ui/views/curves/curve_plot.h"
#include "ui/views/timeline/timeline_view.h"
#include "ui/views/topology/topology_view.h"

namespace rondo::ui {

namespace {

constexpr int kStudentRunTab = 0, kStudentVotesTab = 1;

QString classRunState(const RunStore& store) {
    if (store.interrupted()) return tr("No longer connected");
    if (store.state() == RunState::Failed) return tr("Failed");
    if (store.state() == RunState::Stopped) return tr("Stopped");
    if (store.over()) return tr("Finished");
    return store.state() == RunState::Paused ? tr("Paused") : tr("Live");
}

QString whyNoClassRun(const JoinProcess& watcher) {
    if (watcher.state() == JoinProcess::State::Joined) return tr("The host has not started a run yet");
    return watcher.away() ? tr("This window is not watching the class's runs")
                          : tr("Connecting to the class");
}

}  // namespace

StudentStage::StudentStage(const RunController& controller, QWidget* parent)
    : Themed(parent),
      controller_(controller),
      title_(styledLabel({}, TextStyle::Heading, this)),
      status_(styledLabel({}, TextStyle::Caption, this)),
      absence_(styledLabel({}, TextStyle::Metric)),
      switch_(new SegmentedControl(tr("What to show"), {tr("Class run"), tr("Votes")}, this)),
      pages_(new QStackedWidget(this)),
      votes_(new PollChart) {
    setObjectName(QStringLiteral("studentStage"));
    setAccessibleName(tr("The class's run"));
    setSurface(*this, Surface::Card);
    focus_.hideLiars(true);
    title_->setWordWrap(true);
    absence_->setWordWrap(true);
    absence_->setAlignment(Qt::AlignCenter);
    absence_->setProperty("muted", true);
    pages_->addWidget(absence_);
    pages_->addWidget(votes_);
    pages_->setSizePolicy(QSizePolicy::Ignored, QSizePolicy::Ignored);
    auto* head = new QHBoxLayout;
    head->addWidget(title_, 1);
    head->addWidget(status_);
    head->addWidget(switch_);
    auto* column = new QVBoxLayout(this);
    column->setContentsMargins(16, 12, 16, 12);
    column->addLayout(head);
    column->addWidget(pages_, 1);
    connect(switch_, &SegmentedControl::chosen, this, &StudentStage::refresh);
    connect(&controller, &RunController::stateChanged, this, &StudentStage::refresh);
    connect(&controller.store(), &RunStore::changed, this, &StudentStage::onStore);
    refresh();
}

StudentStage::~StudentStage() {
    delete run_;  // its views use `focus_`
}

void StudentStage::themeChanged() {
    switch_->setFixedWidth(theme().space(48));
}

void StudentStage::setOwnRank(std::optional<int> rank) {
    if (rank != ownRank_ && rank) focus_.selectRank(rank);
    ownRank_ = rank;
}

void StudentStage::showPoll(const PollState& state) {
    const Poll& poll = state.poll;
    if (poll.id != poll_.id || poll.revealed != poll_.revealed || poll.outcome != poll_.outcome)
        switch_->setCurrent(poll.revealed ? kStudentVotesTab : kStudentRunTab);
    poll_ = poll;
    votes_->present(poll, state.counted);
    refresh();
}

void StudentStage::makeRunViews() {
    const RunStore& store = controller_.store();
    run_ = new QWidget;
    topology_ = new TopologyView(store, focus_);
    curves_ = new CurvePlot(store, focus_);
    timeline_ = new TimelineView(store, focus_);
    new Playback(store, focus_, topology_);
    topology_->setInvites(false);
    timeline_->setInvites(false);
    auto* above = new QHBoxLayout;
    above->addWidget(topology_, 3);
    above->addWidget(curves_, 2);
    auto* column = new QVBoxLayout(run_);
    column->setContentsMargins(0, 0, 0, 0);
    column->addLayout(above, 5);
    column->addWidget(timeline_, 2);
    pages_->addWidget(run_);
}

void StudentStage::onStore(const RunStore::Changes& changes) {
    if (changes.reset) {
        focus_.clear();
        focus_.selectRank(ownRank_);
        // A run that follows the reveal comes to the front until it has given its result.
        if (poll_.outcome.empty()) switch_->setCurrent(kStudentRunTab);
    }
    if (changes.reset || changes.has<MemberChanged>())
        focus_.setMachines(latestMachines(controller_.store()));
    if (changes.reset || changes.state) refresh();
}

void StudentStage::refresh() {
    const RunStore& store = controller_.store();
    const bool hasRun = controller_.source() == RunController::Source::Watch && store.hasRun();
    if (hasRun && !run_) makeRunViews();
    if (hasRun) {
        curves_->setVisible(!serves(store.spec()));
        topology_->setPaused(store.state() == RunState::Paused);
    }
    const bool votes = poll_.revealed && switch_->current() == kStudentVotesTab;
    title_->setText(hasRun && !votes ? accessibleName() : QString());
    status_->setText(hasRun && !votes ? classRunState(store) : QString());
    absence_->setText(whyNoClassRun(controller_.watcher()));
    switch_->setVisible(poll_.revealed);
    pages_->setCurrentWidget(votes ? votes_ : hasRun ? run_ : absence_);
}

}  // namespace rondo::ui
