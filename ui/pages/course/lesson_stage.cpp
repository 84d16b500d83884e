#include "ui/pages/course/lesson_stage.h"

#include <QBoxLayout>
#include <QProgressBar>
#include <QStackedLayout>
#include <algorithm>
#include <utility>

#include "ui/kit/replay_bar.h"
#include "ui/kit/segmented_control.h"
#include "ui/kit/widgets.h"
#include "ui/pages/course/curve_sketch.h"
#include "ui/pages/course/outcome_card.h"
#include "ui/pages/course/page_narration.h"
#include "ui/pages/course/pictures/picture_row.h"
#include "ui/pages/course/poll_chart.h"
#include "ui/pages/course/question_edit.h"
#include "ui/pages/course/trial_controls.h"
#include "ui/pages/course/views/code_view.h"
#include "ui/pages/course/views/stage_views.h"
#include "ui/views/classroom/vote_invitation.h"
#include "ui/views/panels/fitting_label.h"

namespace rondo::ui {

namespace {

/// How much of a run is done, in percent.
int percentDone(const RunStore& store) {
    if (!store.started()) return 0;
    const bool serving = serves(store.spec());
    const qint64 planned = serving ? store.spec().requests.count : store.started()->plannedSteps;
    const qint64 done = serving                 ? store.serving().answered()
                        : store.steps().empty() ? 0
                                                : store.steps().back().step + 1;
    return planned > 0 ? static_cast<int>(std::min<qint64>(100, 100 * done / planned)) : 0;
}

/// Empty if the page has no question.
LessonProgress::Answer answerOnPage(const LessonPlayer& player) {
    const auto& question = player.page().question;
    return player.progress().answers.value(question ? QString::fromStdString(question->name) : QString());
}

/// The only run of the previous page, if that page shows it in the same way; otherwise empty.
std::string runNarratedBefore(const LessonPlayer& player) {
    if (player.progress().page == 0) return {};
    const auto& before = player.lesson().pages[static_cast<std::size_t>(player.progress().page - 1)].view;
    const bool isAlike = before && before->runs.size() == 1 && before->kind == player.page().view->kind;
    return isAlike ? before->runs.front() : std::string();
}

/// The widget may be in the middle of the click that led here.
void discardFromStage(QWidget* widget) {
    if (!widget) return;
    widget->setParent(nullptr);
    widget->deleteLater();
}

}  // namespace

LessonStage::LessonStage(LessonPlayer& player, const RunStore& live, ViewMaker makeView, QWidget* parent)
    : Themed(parent),
      player_(player),
      live_(live),
      makeView_(std::move(makeView)),
      card_(new QVBoxLayout(this)),
      stack_(new QStackedLayout),
      problem_(styledLabel({}, TextStyle::Caption, this)) {
    setSurface(*this, Surface::Card);
    setSizePolicy(QSizePolicy::Ignored, QSizePolicy::Ignored);
    problem_->setObjectName(QStringLiteral("trialProblem"));
    problem_->setWordWrap(true);
    card_->addWidget(problem_);
    card_->addLayout(stack_, 1);
    stack_->addWidget(chart_ = new PollChart(this));
    card_->addWidget(narration_ = new PageNarration(this));
    card_->addWidget(bar_ = makeBar());
    connect(&live_, &RunStore::changed, this, [this] { progress_->setValue(percentDone(live_)); });
}

QWidget* LessonStage::makeBar() {
    auto* bar = new QWidget(this);
    replay_ = new ReplayBar(bar);
    connect(replay_, &ReplayBar::moved, this, [this](double position) {
        if (view_) view_->setReplayPosition(position);
    });
    count_ = styledLabel({}, TextStyle::Heading, bar);
    count_->setObjectName(QStringLiteral("voteCount"));
    status_ = new FittingLabel(bar);
    status_->setProperty("textStyle", "caption");
    status_->setObjectName(QStringLiteral("stageStatus"));
    progress_ = new QProgressBar(bar);
    progress_->setAccessibleName(tr("Progress of the run"));
    progress_->setTextVisible(false);
    askAgain_ = styledButton(tr("Ask again"), ButtonStyle::Link, bar);
    askAgain_->setObjectName(QStringLiteral("askAgain"));
    askAgain_->setFocusPolicy(Qt::TabFocus);
    switch_ = new SegmentedControl(tr("Show"), {tr("Picture"), tr("Votes")}, bar);
    switch_->setObjectName(QStringLiteral("votesSwitch"));
    auto* row = new QHBoxLayout(bar);
    row->setContentsMargins(0, 0, 0, 0);
    row->setSpacing(12);
    row->addWidget(status_, 1);
    row->addWidget(progress_, 1);
    row->addWidget(replay_, 1);
    row->addStretch();
    row->addWidget(count_);
    row->addWidget(askAgain_);
    row->addWidget(switch_);
    connect(askAgain_, &QPushButton::clicked, this, &LessonStage::askAgainWanted);
    connect(switch_, &SegmentedControl::chosen, this, [this](int index) { showVotes(index == 1); });
    return bar;
}

void LessonStage::rebuild(const Theme& unscaled, LessonMode mode) {
    mode_ = mode;
    narration_->reset(view_);
    narration_->reset(nullptr);
    const int padding = theme().space(theme().sparse ? 2 : 3);
    card_->setContentsMargins(padding, padding, padding, theme().space(2));
    if (player_.page().isSlide()) card_->setContentsMargins({});
    card_->setSpacing(theme().space(1));
    bar_->setMinimumHeight(theme().space(theme().sparse ? 7 : 8));
    switch_->setFixedWidth(theme().space(36));

    question_ = nullptr;
    showsFiles_ = false;
    sceneKey_.clear();
    discardFromStage(std::exchange(controls_, nullptr));
    if (picture_ != view_) discardFromStage(picture_);
    const bool turned = std::exchange(page_, player_.progress().page) != player_.progress().page;
    if (turned) {
        replay_->reset(nullptr);
        delete std::exchange(view_, nullptr);
        if (const auto& view = player_.page().view) {
            view_ = makeStageView(view->kind);
            if (!view_ && makeView_) view_ = makeView_(*view);
            if (view_) stack_->addWidget(view_);
        }
    }
    if (view_) setTheme(*view_, unscaled);
    picture_ = makePicture();
    if (picture_ && picture_ != view_) stack_->addWidget(picture_);
    showVotes(turned ? player_.page().question && shownPoll() && shownPoll()->revealed
                     : switch_->current() == 1);
}

QWidget* LessonStage::makePicture() {
    const auto isCurve = [](const LessonOutcome& one) { return one.question.kind == Question::Kind::Curve; };
    std::optional<LessonOutcome> own = player_.question();
    if (own && isCurve(*own) && !own->poll && !answerOnPage(player_).settled()) {
        question_ = new QuestionEdit(own->question, this);
        applyTheme(*question_);
        return question_;
    }
    if (view_) return view_;
    if (const auto& code = player_.page().code) return new CodeView(*code, theme(), this);
    if (own && isCurve(*own)) {
        own->result.clear();  // a later page shows the outcome
        return makeOutcomeCurve(*own, theme(), this);
    }
    showsFiles_ = !player_.page().pictures.empty();
    if (showsFiles_) return new PictureRow(player_.lesson(), player_.page(), this);
    const std::vector<LessonOutcome> outcomes = player_.outcomes();
    const auto curve = std::ranges::find_if(outcomes, isCurve);
    return curve == outcomes.end() ? nullptr : makeOutcomeCurve(*curve, theme(), this);
}

void LessonStage::addControls() {
    controls_ = new TrialControls(player_, Qt::Horizontal, theme(), this);
    card_->addWidget(controls_);
    controls_->show();
}

/// It changes whenever the scene does. Votes and typed explanations leave it alone.
QString LessonStage::sceneKey() const {
    QString key = player_.running().first;
    const auto add = [&key](auto number) { key += u' ' + QString::number(static_cast<qint64>(number)); };
    add(player_.step());
    add(player_.running().second);
    add(player_.results().loading());
    for (const std::size_t stop : player_.trial().stops()) add(stop);
    for (const LessonRun& run : player_.lesson().runs) add(player_.results().finished(run.name));
    return key;
}

void LessonStage::refresh() {
    if (const QString key = sceneKey(); view_ && std::exchange(sceneKey_, key) != key) {
        replay_->reset([this] { return view_ ? view_->replaySeconds() : 0; });
        narration_->reset(view_, runNarratedBefore(player_));
        view_->setScene(player_.scene());
    }
    if (question_ && view_) showEarlierCurves();
    if (controls_) controls_->refresh();
    problem_->setText(player_.trial().problem());
    problem_->setVisible(!problem_->text().isEmpty());
    refreshBar();
}

bool LessonStage::isNarrated() const {
    return (mode_ == LessonMode::Presenting || printsStops_) && view_ && view_->showsMoments();
}

bool LessonStage::narrate(bool forwards) {
    if (!isNarrated() || stack_->currentWidget() != view_) return false;
    return (forwards && player_.results().loading()) || narration_->step(forwards);
}

/// The sketch takes the place of the view, so it shows the view's runs.
void LessonStage::showEarlierCurves() {
    SketchPlot::Named curves;
    for (const StageRun& run : view_->scene().runs)
        if (AnswerValues curve = measuredCurve(*run.store, *player_.page().question); !curve.empty())
            curves.emplace_back(run.label, std::move(curve));
    question_->sketch()->setEarlier(std::move(curves));
}

std::optional<Poll> LessonStage::shownPoll() const {
    if (const auto own = player_.question(); own && own->poll) {
        Poll poll = *own->poll;
        poll.outcome.clear();  // a later page shows the outcome
        poll.theory.reset();
        return poll;
    }
    for (const LessonOutcome& outcome : player_.outcomes())
        if (outcome.poll) return outcome.poll;
    return std::nullopt;
}

void LessonStage::refreshVotes() {
    const std::optional<Poll> poll = shownPoll();
    const LessonProgress::Answer answer = answerOnPage(player_);
    const int votes = answer.asked ? static_cast<int>(answer.asked->votes.size()) : 0;
    const bool voting = poll && !poll->revealed, hosted = respondents_ != kNone;
    const bool showsVotes = poll && (switch_->current() == 1 || !picture_);
    if (poll) {
        chart_->present(*poll);
        chart_->setCount(votes, std::max(0, respondents_));
    }
    stack_->setCurrentWidget(showsVotes || !picture_ ? chart_ : picture_);
    switch_->setVisible(poll && picture_);
    if (invitation_) invitation_->setWanted(voting);
    count_->setText(tr("%1 of %2\nhave voted").arg(votes).arg(std::max(votes, respondents_)));
    count_->setVisible(voting && !showsVotes);
    askAgain_->setVisible(hosted && (votes > 0 || answer.settled()));
    askAgain_->setText(answer.asked ? tr("Ask again") : tr("Ask the class"));
}

void LessonStage::refreshBar() {
    refreshVotes();
    const LessonPlayer::Step step = player_.step();
    const bool running = step == LessonPlayer::Step::Running || step == LessonPlayer::Step::Inject;
    const auto [run, following] = player_.running();
    status_->setWordings({following > 0 ? tr("Running: %1 (%2 more to go)").arg(run).arg(following)
                                        : tr("Running: %1").arg(run),
                          run, tr("Running")});
    status_->setVisible(running);
    progress_->setVisible(running);
    narration_->setVisible(isNarrated());
    const bool replays = view_ && view_->replaySeconds() > 0 && !isNarrated();
    replay_->setVisible(replays && stack_->currentWidget() == view_ && !running &&
                        step != LessonPlayer::Step::Vote);
    // While it may be needed, the bar keeps its room, so that the picture keeps its size.
    const LessonPage& page = player_.page();
    const bool offersRun = !page.controls.empty() && page.controls.front().needsRun;
    bar_->setVisible(mode_ != LessonMode::Printing &&
                     (running || replays || page.question || page.task || offersRun || shownPoll()));
}

void LessonStage::setRespondents(int present) {
    respondents_ = present;
    refreshBar();
}

void LessonStage::inviteTo(const RoomStore& room) {
    invitation_ = new VoteInvitation(room, Qt::Horizontal, bar_);
    static_cast<QHBoxLayout*>(bar_->layout())->insertWidget(0, invitation_);
}

void LessonStage::showVotes(bool on) {
    switch_->setCurrent(on ? 1 : 0);
    refreshBar();
}

}  // namespace rondo::ui
