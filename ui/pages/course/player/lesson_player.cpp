#include "ui/pages/course/player/lesson_player.h"

#include <algorithm>

#include "engine/lessons/lesson_check.h"
#include "engine/lessons/page_recording.h"
#include "engine/lessons/quoted_text.h"

namespace rondo::ui {

namespace {

void closeAnswer(LessonProgress::Answer& answer) {
    if (answer.asked && !answer.asked->votes.empty())
        answer.asked->poll.revealed = true;
    else
        answer = {.skipped = true};
}

}  // namespace

LessonPlayer::LessonPlayer(const Parts& parts, Lesson lesson, LessonProgress progress, QObject* parent)
    : QObject(parent),
      parts_(parts),
      lesson_(std::move(lesson)),
      progress_(std::move(progress)),
      results_(lesson_, parts.presets.toStdString(), parts.folder),
      runner_(parts.controller, parts.live, parts.engine) {
    if (progress_.page < 0 || progress_.page >= std::ssize(lesson_.pages)) progress_.page = 0;
    if (!lesson_.isConverted()) progress_.fitTo(lesson_);
    connect(&results_, &LessonResults::loaded, this, &LessonPlayer::update);
    connect(&runner_, &LessonRunner::changed, this, &LessonPlayer::update);
    connect(&runner_, &LessonRunner::starting, this, &LessonPlayer::starting);
    connect(&runner_, &LessonRunner::failed, this, &LessonPlayer::problem);
    connect(&runner_, &LessonRunner::finished, this,
            [this](const std::string& name, const boost::json::value& report, const QString& recording) {
                if (const LessonRun* run = lesson_.run(name); run && run->page != kNone) {
                    const auto& task = lesson_.pages[static_cast<std::size_t>(run->page)].task;
                    if (task && task->kind == LessonTask::Kind::Fault && run->page == progress_.page &&
                        awaits(task->kind))
                        return Q_EMIT problem(tr(
                            "The run ended before you injected the fault. Run it again, or skip this page."));
                    progress_.done.insert(run->page);
                }
                if (const QString why = results_.add(name, report, recording); !why.isEmpty())
                    Q_EMIT problem(tr("The run could not be saved with the lesson. %1").arg(why));
            });
    connect(&parts_.live, &RunStore::changed, this, &LessonPlayer::onLive);
    update();
}

LessonPlayer::~LessonPlayer() {
    runner_.disconnect(this);
    runner_.cancel();
}

LessonProgress::Answer LessonPlayer::answerTo(const LessonQuestion& question) const {
    return progress_.answers.value(QString::fromStdString(question.name));
}

bool LessonPlayer::awaits(LessonTask::Kind kind) const {
    return page().task && page().task->kind == kind && !progress_.done.contains(progress_.page);
}

/// A finished run whose recording is gone is made again if the page draws it.
std::vector<std::string> LessonPlayer::missingRuns() const {
    std::vector<std::string> missing;
    for (const std::string& run : page().needs) {
        if (const LessonRun& one = *lesson_.run(run);
            isUnprepared(one) && !whyNotRepeatable(one, results_.settings(run)).empty())
            continue;
        const bool drawn = page().view && std::ranges::count(page().view->runs, run) > 0;
        if (!results_.finished(run) || (drawn && results_.lacksRecording(run))) missing.push_back(run);
    }
    return missing;
}

bool LessonPlayer::isUnprepared(const LessonRun& run) const {
    return !run.recording.empty() && (!results_.finished(run.name) || results_.lacksRecording(run.name));
}

std::pair<std::vector<std::string>, int> LessonPlayer::unprepared() const {
    std::pair<std::vector<std::string>, int> runs;
    for (const LessonRun& run : lesson_.runs) {
        if (!isUnprepared(run)) continue;
        if (whyNotRepeatable(run, results_.settings(run.name)).empty())
            runs.first.push_back(run.name);
        else
            ++runs.second;
    }
    return runs;
}

QStringList LessonPlayer::obstacles() const {
    QStringList sentences;
    for (const std::string& name : page().needs)
        if (const LessonRun& run = *lesson_.run(name); isUnprepared(run) && runner_.remaining() == 0)
            sentences << QString::fromStdString(missingRecordingText(run, results_.settings(name)));
    return sentences;
}

/// Later runs, and those of an unanswered question, would give the answer away.
std::vector<std::string> LessonPlayer::hiddenRuns() const {
    std::vector<std::string> hidden;
    for (const LessonRun& run : lesson_.runs)
        if (run.page > progress_.page || (run.page == progress_.page && awaitsAnswer()))
            hidden.push_back(run.name);
    return hidden;
}

LessonPlayer::Step LessonPlayer::step() const {
    if (runner_.remaining() > 0)
        return awaits(LessonTask::Kind::Fault) && runner_.current() == page().run ? Step::Inject
                                                                                  : Step::Running;
    // The question may quote earlier runs, so those come first.
    const auto earlier = [this](const std::string& run) { return lesson_.run(run)->page < progress_.page; };
    const std::vector<std::string> missing = missingRuns();
    if (!lesson_.isConverted() && std::ranges::any_of(missing, earlier)) return Step::Run;
    if (awaitsAnswer()) return answerTo(*page().question).asked ? Step::Vote : Step::Predict;
    if (awaits(LessonTask::Kind::Setting)) return Step::Apply;
    if (!missing.empty()) return Step::Run;
    return progress_.page + 1 < std::ssize(lesson_.pages) ? Step::Next : Step::Finish;
}

void LessonPlayer::advance() {
    switch (step()) {
        case Step::Predict:
            return;
        case Step::Vote:
            return reveal();
        case Step::Apply:
            progress_.done.insert(progress_.page);
            return update();
        case Step::Run: {
            std::vector<std::string> runs = missingRuns();
            const std::vector<std::string> hidden = hiddenRuns();
            std::erase_if(runs, [&](const std::string& run) { return std::ranges::count(hidden, run) > 0; });
            closeEarlierQuestions();
            return start(runs);
        }
        case Step::Inject:
            return inject();
        case Step::Running:
            // A run that the student has broken on purpose may last for long, and counts as it is.
            if (page().task && page().task->kind == LessonTask::Kind::Fault &&
                runner_.current() == page().run)
                return runner_.finishEarly();
            return runner_.cancel();
        case Step::Next:
            return goTo(progress_.page + 1);
        case Step::Finish:
            progress_.finished = true;
            update();
            Q_EMIT finished();
    }
}

/// Before its revealing page, a question has no result and cannot have been skipped. On that page, it is
/// closed.
void LessonPlayer::followRevealingPages() {
    for (const LessonPage& one : lesson_.pages) {
        if (!one.question || !one.question->revealedOn) continue;
        LessonProgress::Answer& answer = progress_.answers[QString::fromStdString(one.question->name)];
        if (progress_.page >= *one.question->revealedOn) {
            if (!answer.settled()) closeAnswer(answer);
            continue;
        }
        answer = {.given = answer.given, .asked = answer.asked};
        if (!answer.asked) continue;
        answer.asked->poll.outcome.clear();
        answer.asked->poll.theory.reset();
    }
}

/// A student who has jumped ahead is about to see their results.
void LessonPlayer::closeEarlierQuestions() {
    for (int index = 0; index < progress_.page; ++index) {
        const auto& question = lesson_.pages[static_cast<std::size_t>(index)].question;
        if (!question || question->revealedOn || answerTo(*question).settled() ||
            std::ranges::count(page().needs, question->run) == 0)
            continue;
        closeAnswer(progress_.answers[QString::fromStdString(question->name)]);
    }
}

void LessonPlayer::start(const std::vector<std::string>& runs) {
    std::vector<LessonRunner::Job> jobs;
    jobs.reserve(runs.size());
    for (const std::string& name : runs) {
        const LessonRun* run = lesson_.run(name);
        jobs.push_back({name, run ? run->probe : trial().probe(), results_.settings(name)});
    }
    if (const QString why = runner_.start(std::move(jobs)); !why.isEmpty()) Q_EMIT problem(why);
}

void LessonPlayer::inject() {
    const auto kinds = namesOf(FaultKind{});
    FaultSpec fault{
        .kind = static_cast<FaultKind>(std::ranges::find(kinds, page().task->value) - kinds.begin()),
        .worker = results_.settings(page().run).run().spec().workers - 1};
    if (fault.kind == FaultKind::CutLink || fault.kind == FaultKind::DegradeLink) fault.peer = 0;
    if (fault.kind == FaultKind::Pause || fault.kind == FaultKind::CutLink ||
        fault.kind == FaultKind::Restart)
        fault.forSeconds = 2;
    parts_.controller.injectFault(fault);
}

void LessonPlayer::onLive(const RunStore::Changes& changes) {
    if (step() != Step::Inject || !changes.has<FaultHappened>()) return;
    const auto asked = [this](const FaultHappened& fault) {
        return nameOf(fault.kind) == page().task->value;
    };
    if (std::ranges::none_of(parts_.live.faults(), asked)) return;
    progress_.done.insert(progress_.page);
    update();
}

void LessonPlayer::goTo(int page) {
    page = std::clamp(page, 0, static_cast<int>(lesson_.pages.size()) - 1);
    if (std::exchange(progress_.page, page) == page) return;
    update();
}

void LessonPlayer::answer(const AnswerValues& values) {
    if (step() != Step::Predict || !whyNoAnswer(*page().question, values).empty()) return;
    progress_.answers[QString::fromStdString(page().question->name)].setValues(*page().question, values);
    update();
}

void LessonPlayer::skip() {
    if (!awaitsAnswer() || page().question->revealedOn) return goTo(progress_.page + 1);
    progress_.answers[QString::fromStdString(page().question->name)] = {.skipped = true};
    update();
}

void LessonPlayer::explain(const QString& text) {
    progress_.sentences[progress_.page] = text;
    Q_EMIT changed();
}

void LessonPlayer::setStudent(const QString& name) {
    progress_.student = name;
    Q_EMIT changed();
}

void LessonPlayer::startAfresh() {
    progress_.answers.clear();
    progress_.page = 0;
    for (auto& [page, trial] : trials_) trial.reset();
    update();
}

void LessonPlayer::retype(int page, const LessonPage& typed) {
    LessonPage& own = lesson_.pages.at(static_cast<std::size_t>(page));
    own.title = typed.title;
    own.text = typed.text;
    own.textLines = typed.textLines;
    update();
}

RunReports LessonPlayer::reports() const {
    return reportsAt(lesson_, page().run, results_.reports());
}

QString LessonPlayer::markdown(const std::string& text) const {
    return QString::fromStdString(quotedMarkdown(text, reports()));
}

QString LessonPlayer::plain(const std::string& text) const {
    return QString::fromStdString(quotedText(text, reports()));
}

std::optional<LessonOutcome> LessonPlayer::question() const {
    if (!page().question) return std::nullopt;
    return outcomeOf(lesson_, *page().question, answerTo(*page().question), results_);
}

std::vector<LessonOutcome> LessonPlayer::outcomes() const {
    std::vector<LessonOutcome> all;
    all.reserve(page().outcomes.size());
    for (const std::string& name : page().outcomes) {
        const LessonQuestion& question = *lesson_.question(name);
        all.push_back(outcomeOf(lesson_, question, answerTo(question), results_));
    }
    return all;
}

StageScene LessonPlayer::scene() {
    StageScene scene = sceneOf(lesson_, page(), results_, hiddenRuns());
    trial().applyTo(scene);
    const bool ownRun = runner_.remaining() > 0 && runner_.current() == trial().ownRun();
    const std::vector<std::string> hidden = hiddenRuns();
    for (StageRun& run : scene.runs) {
        const bool live =
            ownRun ? !run.changes.isEmpty() : run.name == runner_.current() && run.changes.isEmpty();
        if (!live || std::ranges::count(hidden, run.name) > 0) continue;
        run.state = StageRun::State::Running;
        run.store = std::shared_ptr<const RunStore>(std::shared_ptr<void>(), &parts_.live);
    }
    fillTexts(scene, page());
    return scene;
}

std::pair<QString, int> LessonPlayer::running() const {
    if (runner_.remaining() == 0) return {};
    return {QString::fromStdString(results_.settings(runner_.current()).name()),
            static_cast<int>(runner_.remaining()) - 1};
}

const Experiment& LessonPlayer::labSettings() {
    const std::string& run = !page().controls.empty() ? page().controls.front().runs.back()
                             : page().view            ? page().view->runs.back()
                                                      : page().run;
    const Experiment* changed = trial().settingsOf(run);
    return changed ? *changed : results_.settings(run);
}

LessonTrial& LessonPlayer::trialOf(int page) {
    return trials_
        .try_emplace(page, lesson_, lesson_.pages[static_cast<std::size_t>(page)], results_,
                     parts_.presets.toStdString())
        .first->second;
}

void LessonPlayer::setControl(std::size_t control, std::size_t stop) {
    trialOf(progress_.page).set(control, stop);
    Q_EMIT changed();
}

void LessonPlayer::resetControls() {
    trialOf(progress_.page).reset();
    Q_EMIT changed();
}

bool LessonPlayer::offersOwnRun() {
    const std::string run = trial().ownRun();
    return !run.empty() && !results_.finished(run) && runner_.remaining() == 0;
}

void LessonPlayer::makeOwnRun() {
    if (offersOwnRun()) start({trial().ownRun()});
}

void LessonPlayer::setClass(bool hosted, bool askWithNames) {
    hosted_ = hosted;
    askWithNames_ = askWithNames;
    update();
}

/// A poll without votes follows the class's settings. One that has votes stays as it is.
void LessonPlayer::updatePoll() {
    if (!page().question) return;
    LessonProgress::Answer& answer = progress_.answers[QString::fromStdString(page().question->name)];
    if (answer.settled() || (answer.asked && !answer.asked->votes.empty())) return;
    if (!hosted_) return answer.asked.reset();
    const PollRecord fresh =
        newPoll(plain(page().text.empty() ? page().title : page().text),
                offeredQuestion(lesson_, *page().question, results_.reports()), askWithNames_);
    const auto asksTheSame = [&](const Poll& poll) {
        return poll.named == askWithNames_ && poll.context == fresh.poll.context &&
               poll.question == fresh.poll.question;
    };
    if (!answer.asked || !asksTheSame(answer.asked->poll)) answer.asked = fresh;
}

void LessonPlayer::count(const Vote& vote) {
    // The vote may have been on its way when the teacher turned the page.
    for (LessonProgress::Answer& answer : progress_.answers)
        if (answer.asked && answer.asked->count(vote) && !votesArrived_.isActive())
            return votesArrived_.start();
}

void LessonPlayer::reveal() {
    if (step() != Step::Vote) return;
    progress_.answers[QString::fromStdString(page().question->name)].asked->poll.revealed = true;
    update();
}

void LessonPlayer::askAgain() {
    if (!page().question) return;
    progress_.answers.remove(QString::fromStdString(page().question->name));
    update();
}

void LessonPlayer::restore(LessonProgress progress) {
    progress.page = progress_.page;
    progress_ = std::move(progress);
    update();
}

void LessonPlayer::update() {
    followRevealingPages();
    updatePoll();
    for (int index = 0; index <= progress_.page; ++index) {
        const auto& question = lesson_.pages[static_cast<std::size_t>(index)].question;
        if (!question) continue;
        // Without a run of its own, the result must wait for the page that shows it.
        if (!question->awaitsRun && progress_.page < question->revealedOn.value_or(index + 1)) continue;
        if (const auto answer = progress_.answers.find(QString::fromStdString(question->name));
            answer != progress_.answers.end())
            recordResult(lesson_, *question, results_, *answer);
    }
    Q_EMIT changed();
}

}  // namespace rondo::ui
