#include "ui/pages/course/lesson_guide.h"

#include <QCryptographicHash>
#include <QDir>
#include <QFileInfo>
#include <algorithm>
#include <utility>

#include "engine/base/typed_input.h"
#include "engine/stored/stored_lessons.h"
#include "ui/pages/course/editor/lecture_dialogs.h"
#include "ui/pages/course/lesson_column.h"
#include "ui/pages/course/lesson_header.h"
#include "ui/pages/course/lesson_panel.h"
#include "ui/pages/course/lesson_screen.h"
#include "ui/pages/course/student_worksheets.h"
#include "ui/run/settings/presets.h"
#include "ui/views/panels/message_bar.h"

namespace rondo::ui {

namespace {

const char* const kOpenLesson = "lesson";

/// Replaces the folder `to`, which is removed even if `from` does not exist.
void moveRunsFolder(const QString& from, const QString& to) {
    if (from.isEmpty() || to.isEmpty()) return;
    QDir(to).removeRecursively();
    QDir().rename(from, to);
}

void rememberLecture(Session& session, const QString& file) {
    constexpr qsizetype kMaxLectures = 30;
    session.addRecent(file);
    session.keep(kLectureKey, file);
    QStringList files = QStringList(file) + session.texts(kLecturesKey);
    files.removeDuplicates();
    session.keep(kLecturesKey, files.mid(0, kMaxLectures));
}

}  // namespace

LessonGuide::LessonGuide(const Parts& parts)
    : parts_(parts),
      header_(new LessonHeader(&parts.window)),
      named_(tr("Ask with &names")),
      edit_(tr("&Edit this lesson")),
      editor_(parts.resources + QStringLiteral("/runs")) {
    header_->hide();
    named_.setCheckable(true);
    connect(&named_, &QAction::toggled, this, [this](bool on) {
        followClass();
        const auto question = screen_ ? player_->question() : std::nullopt;
        if (question && question->poll && question->poll->named != on)
            screen_->column().showHint(
                tr("This question already has votes. The change applies to the next "
                   "question, or when you ask again."));
    });
    edit_.setCheckable(true);
    edit_.setEnabled(false);
    connect(&edit_, &QAction::triggered, this, [this](bool on) {
        if (!read(parts_.session.text(kOpenLesson), on)) return edit_.setChecked(edits_);
        Q_EMIT opened();
    });
    // Queued, because it deletes the widget that has made the edit.
    connect(&editor_, &LectureEditor::restructured, this, &LessonGuide::showEdited, Qt::QueuedConnection);
    connect(&editor_, &LectureEditor::retyped, this, [this](int page) {
        player_->retype(page, editor_.lecture().lesson().pages[static_cast<std::size_t>(page)]);
    });
    connect(&editor_, &LectureEditor::undoFailed, this,
            [this](const QString& why) { parts_.messages.show(Severity::Warning, why); });
    connect(header_, &LessonHeader::preparationWanted, this, [this] { player_->prepare(); });
    connect(header_, &LessonHeader::presentationWanted, this, &LessonGuide::presentationWanted);
    connect(header_, &LessonHeader::exportWanted, this, [this] { Q_EMIT exportWanted(editor_.file()); });
    connect(header_, &LessonHeader::saveAsWanted, this, &LessonGuide::saveLectureAs);
    connect(header_, &LessonHeader::reloadWanted, this, [this] { reopenLecture(editor_.reload()); });
    connect(&editor_, &LectureEditor::refused, this, [this] {
        if (editor_.lecture().isOutdated()) header_->setUnsaved(true);
    });
    connect(header_, &LessonHeader::listWanted, this, &LessonGuide::close);
    connect(&header_->progress(), &PageProgress::pageChosen, this, [this](int page) { player_->goTo(page); });
    connect(&parts_.room.store(), &RoomStore::roomChanged, this, &LessonGuide::followClass);
    connect(&parts_.room, &RoomKeeper::respondentsChanged, this, &LessonGuide::followClass);
    connect(&parts_.room, &RoomKeeper::voted, this, [this](const Vote& vote) {
        if (player_) player_->count(vote);
    });
}

LessonGuide::~LessonGuide() {
    delete screen_;
}

LessonScreen* LessonGuide::screen() const {
    return screen_;
}

void LessonGuide::open(const QString& lesson) {
    QString file = QFileInfo(lesson).isFile() ? QFileInfo(lesson).absoluteFilePath() : QString();
    if (file.isEmpty())
        for (const LessonEntry& one : findLessons(parts_.resources + QStringLiteral("/lessons")))
            if (sameName(one.name.toStdString(), lesson.toStdString())) file = one.file;
    if (file.isEmpty())
        return parts_.messages.show(Severity::Error, tr("There is no lesson \"%1\".").arg(lesson));
    if (!read(file)) return;
    Q_EMIT opened();
    if (edits_ || !player_->progress().finished) return;
    undoOffer_ = tr("You have completed this lesson. Your answers are saved.");
    parts_.messages.offer(
        undoOffer_, tr("Restart lesson"), [this] { restart(); }, Severity::Information);
}

void LessonGuide::restore() {
    if (const QString file = parts_.session.text(kOpenLesson); QFileInfo::exists(file) && read(file))
        Q_EMIT opened();
}

bool LessonGuide::isOwnFile(const QString& file) const {
    return QFileInfo(file).dir() != QDir(parts_.resources + QStringLiteral("/lessons"));
}

bool LessonGuide::read(const QString& file, std::optional<bool> edits) {
    auto lesson = readLesson(file.toStdString(), (parts_.resources + QStringLiteral("/runs")).toStdString());
    if (editor_.isUnsaved() && file == editor_.file()) lesson = editor_.lecture().lesson();
    QString problem = lesson ? QString() : QString::fromStdString(lesson.error());
    if (lesson && !edits) edits = lesson->isLecture() && lesson->group.empty() && isOwnFile(file);
    if (lesson && *edits) problem = editor_.open(file);
    if (!problem.isEmpty()) {
        parts_.messages.show(Severity::Error, problem);
        return false;
    }
    edits_ = *edits;
    play(std::move(lesson).value(), file);
    return true;
}

void LessonGuide::showEdited(int page) {
    const bool hadFocus = screen_ && screen_->isAncestorOf(parts_.window.focusWidget());
    edits_ = true;
    const Lesson& lesson = editor_.lecture().lesson();
    play(lesson, editor_.file(), std::min(page, static_cast<int>(lesson.pages.size()) - 1));
    if (hadFocus) screen_->takeFocus();
}

void LessonGuide::saveLectureAs() {
    const QString file = askForLectureFile(parts_.window, parts_.session);
    if (!file.isEmpty()) reopenLecture(editor_.saveAs(file));
}

void LessonGuide::reopenLecture(const QString& problem) {
    problem.isEmpty() ? showEdited(player_->progress().page) : parts_.messages.show(Severity::Error, problem);
}

void LessonGuide::followSaving() {
    header_->setUnsaved(edits_ && editor_.isUnsaved());
    QString problem;
    if (editor_.isUnsaved())
        problem = tr("Your words are not saved, and stay here until you choose Save as… or Reload. %1")
                      .arg(QString::fromStdString(textOf(editor_.lecture().whyUnsaved())));
    if (problem == saveProblem_) return;
    parts_.messages.withdraw(std::exchange(saveProblem_, problem));
    if (!problem.isEmpty()) parts_.messages.show(Severity::Warning, problem);
}

void LessonGuide::play(Lesson lesson, const QString& file, std::optional<int> page) {
    behindDemo_.reset();
    blankAnswers_ = blankAnswers(lesson, isBuiltInLesson(file.toStdString(), parts_.resources.toStdString()));
    const bool isEditable = !lesson.isConverted() && isOwnFile(file);
    // Other people's files can have the same name as each other, or as a lesson of the course.
    if (isEditable)
        lesson.name += "-" + QCryptographicHash::hash(QFileInfo(file).canonicalFilePath().toUtf8(),
                                                      QCryptographicHash::Sha256)
                                 .toHex()
                                 .left(8)
                                 .toStdString();
    LessonProgress progress =
        LessonProgress::from(parts_.session.text(progressKeyOf(lesson.name, lesson.format).c_str()));
    progress.page = page.value_or(progress.page);
    makePlayer(std::move(lesson), std::move(progress));
    parts_.session.keep(kOpenLesson, file);
    if (edits_) rememberLecture(parts_.session, file);
    edit_.setEnabled(isEditable);
    edit_.setChecked(edits_);
    show();
}

QString LessonGuide::runsFolder(const Lesson& lesson) const {
    if (!parts_.session.keeps()) return {};
    return QDir(parts_.folder).filePath(QString::fromStdString(runsFolderNameOf(lesson.name, lesson.format)));
}

void LessonGuide::makePlayer(Lesson lesson, LessonProgress progress) {
    parts_.messages.withdraw(std::exchange(undoOffer_, {}));
    delete screen_;
    beforePresentation_.reset();
    const LessonPlayer::Parts parts{parts_.controller, parts_.store, parts_.engine,
                                    parts_.resources + QStringLiteral("/runs"), runsFolder(lesson)};
    const std::unique_ptr<LessonPlayer> earlier =
        std::exchange(player_, std::make_unique<LessonPlayer>(parts, std::move(lesson), std::move(progress)));
    if (earlier) earlier->disconnect(this);
    if (earlier) player_->results().takeEventsFrom(earlier->results());
    connect(player_.get(), &LessonPlayer::changed, this, &LessonGuide::keep);
    connect(player_.get(), &LessonPlayer::starting, this, &LessonGuide::starting);
    connect(player_.get(), &LessonPlayer::problem, this,
            [this](const QString& text) { parts_.messages.show(Severity::Warning, text); });
    // Queued, because it deletes the player.
    connect(player_.get(), &LessonPlayer::finished, this, &LessonGuide::finish, Qt::QueuedConnection);
}

void LessonGuide::show() {
    const std::vector<LessonEntry> course = findLessons(parts_.resources + QStringLiteral("/lessons"));
    const auto here = std::ranges::find_if(course, [this](const LessonEntry& one) {
        return QFileInfo(one.file) == QFileInfo(parts_.session.text(kOpenLesson));
    });
    const LessonEntry next = course.end() - here > 1 ? here[1] : LessonEntry();
    header_->setLesson(here == course.end() ? 0 : static_cast<int>(here - course.begin()) + 1,
                       QString::fromStdString(player_->lesson().title), edits_);
    QStringList questions, files;
    for (const Preset& example : findPresets(parts_.resources + QStringLiteral("/runs"))) {
        if (here == course.end() || example.lesson != here->name || !example.partOf.isEmpty()) continue;
        questions << QString::fromStdString(example.question.text);
        files << example.file;
    }
    screen_ = new LessonScreen(
        {*player_, parts_.store, parts_.glossary, next.title,
         [this](const LessonView& view) { return makePanel(view); }, questions, edits_ ? &editor_ : nullptr},
        &parts_.window);
    screen_->stage().inviteTo(parts_.room.store());
    LessonColumn* column = &screen_->column();
    connect(screen_, &LessonScreen::labWanted, this, [this] {
        if (edits_ && std::ranges::contains(player_->lesson().runs, true, [this](const LessonRun& run) {
                return run.page == player_->progress().page && !run.recording.empty();
            }))
            Q_EMIT pageInLabWanted();
        else if (const Experiment settings = player_->labSettings(); settings.cluster())
            Q_EMIT clusterWanted(settings.cluster()->spec);
        else
            Q_EMIT labWanted(settings.run().spec());
    });
    connect(screen_, &LessonScreen::presentationFinished, this, &LessonGuide::presentationFinished);
    connect(screen_, &LessonScreen::refused, this,
            [this](const QString& why) { parts_.messages.show(Severity::Warning, why); });
    connect(&screen_->stage(), &LessonStage::askAgainWanted, this, &LessonGuide::askAgain);
    connect(column, &LessonColumn::termChosen, this, &LessonGuide::termChosen);
    connect(column, &LessonColumn::worksheetWanted, this, &LessonGuide::saveWorksheet);
    connect(column, &LessonColumn::answersWanted, this, &LessonGuide::saveAnswers);
    const auto openNext = [this, file = next.file] {
        finish();
        open(file);
    };
    connect(column, &LessonColumn::nextLessonWanted, this, openNext, Qt::QueuedConnection);
    connect(
        column, &LessonColumn::exampleWanted, this,
        [this, files](int index) { Q_EMIT exampleWanted(files[index]); }, Qt::QueuedConnection);
    followClass();
    Q_EMIT screenReplaced();
}

void LessonGuide::beginPresentation(bool fromStart) {
    if (fromStart) {
        beforePresentation_ = player_->progress();
        restoresAnswers_ = !edits_ && parts_.room.store().state() == RoomStore::State::Closed;
        player_->startAfresh();
    }
    screen_->setMode(LessonMode::Presenting);
}

void LessonGuide::endPresentation() {
    if (!screen_) return;
    screen_->setMode(edits_ ? LessonMode::Editing : LessonMode::Studying);
    const std::optional<LessonProgress> before = std::exchange(beforePresentation_, std::nullopt);
    if (!before) return;
    const auto restore = [this, before] { player_->restore(*before); };
    if (restoresAnswers_) return restore();
    const auto hasAnswers = [](const LessonProgress::Answer& answer) {
        return !answer.given.isEmpty() || (answer.asked && !answer.asked->votes.empty());
    };
    if (std::ranges::any_of(before->answers, hasAnswers))
        offerUndo(tr("The presentation has replaced the earlier answers."), restore);
}

void LessonGuide::presentDemo(Lesson lesson, int page) {
    if (!behindDemo_) behindDemo_ = {std::move(player_), isOpen(), std::exchange(edits_, false)};
    makePlayer(std::move(lesson), {.page = page});
    show();
    screen_->setMode(LessonMode::Presenting);
}

void LessonGuide::endDemo() {
    std::optional<SetAside> earlier = std::exchange(behindDemo_, std::nullopt);
    if (!earlier) return;
    delete screen_;
    player_ = std::move(earlier->player);
    edits_ = earlier->edits;
    parts_.room.showPoll({});
    earlier->isOpen ? show() : Q_EMIT closed();
}

StageView* LessonGuide::makePanel(const LessonView& view) {
    auto* panel = new LessonPanel({parts_.controller, parts_.store, parts_.focus, parts_.room},
                                  LessonPanel::earlierRuns(*player_, view));
    connect(panel, &LessonPanel::trainingWanted, this, [this](const RunSpec& spec) {
        Q_EMIT starting();
        parts_.controller.run(spec);
    });
    return panel;
}

void LessonGuide::keep() {
    const Lesson& lesson = player_->lesson();
    const LessonProgress& lasting =
        beforePresentation_ && restoresAnswers_ ? *beforePresentation_ : player_->progress();
    if (!behindDemo_) parts_.session.keep(progressKeyOf(lesson.name, lesson.format).c_str(), lasting.text());
    if (!screen_) return;
    const auto [repeatable, others] = player_->unprepared();
    header_->setUnprepared(static_cast<int>(repeatable.size()), others, isRunning());
    followSaving();
    header_->progress().setPage(player_->progress().page, static_cast<int>(lesson.pages.size()));
    parts_.room.showPoll(player_->poll());
}

LessonProgress LessonGuide::progressOf(const LessonEntry& lesson) const {
    return LessonProgress::from(
        parts_.session.text(progressKeyOf(lesson.name.toStdString(), lesson.format).c_str()));
}

void LessonGuide::close() {
    if (screen_) closeWith(player_->progress());
}

void LessonGuide::finish() {
    LessonProgress progress = player_->progress();
    progress.finished = true;
    progress.page = 0;
    closeWith(std::move(progress));
}

void LessonGuide::closeWith(LessonProgress progress) {
    makePlayer(player_->lesson(), std::move(progress));  // an idle one, for the worksheet and for late votes
    keep();
    parts_.room.showPoll({});
    parts_.session.keep(kOpenLesson, QString());
    edit_.setEnabled(false);
    edit_.setChecked(false);
    Q_EMIT closed();
}

void LessonGuide::restart() {
    if (!screen_) return;
    const QString runs = runsFolder(player_->lesson());
    const QString aside = runs.isEmpty() ? QString() : runs + QStringLiteral(".before-restart");
    const LessonProgress before = player_->progress();
    moveRunsFolder(runs, aside);
    makePlayer(player_->lesson(), {.student = before.student});
    show();
    Q_EMIT opened();
    offerUndo(tr("The lesson was restarted and your answers were cleared."), [this, runs, aside, before] {
        moveRunsFolder(aside, runs);
        makePlayer(player_->lesson(), before);
        show();
        Q_EMIT opened();
    });
}

/// The offer ends with the player.
void LessonGuide::offerUndo(const QString& text, std::function<void()> undo) {
    parts_.messages.withdraw(std::exchange(undoOffer_, text));
    parts_.messages.offer(text, tr("Undo"), std::move(undo), Severity::Information);
}

void LessonGuide::followClass() {
    if (!screen_) return;
    const bool hosted = parts_.room.store().state() != RoomStore::State::Closed;
    screen_->stage().setRespondents(hosted ? parts_.room.respondents() : kNone);
    player_->setClass(hosted, named_.isChecked());
}

void LessonGuide::askAgain() {
    offerUndo(tr("The question was reopened and its answers were cleared."),
              [this, before = player_->progress()] { player_->restore(before); });
    player_->askAgain();
}

bool LessonGuide::isRunning() const {
    using enum LessonPlayer::Step;
    return player_ && (player_->step() == Running || player_->step() == Inject);
}

bool LessonGuide::expectsFailure() const {
    return isRunning() && failedOnPurpose(parts_.store);
}

void LessonGuide::saveAnswers() {
    const WorksheetSource source{player_->lesson(), player_->progress(), player_->results()};
    if (const auto name =
            WorksheetSaver{parts_.window, parts_.session, parts_.messages}.saveAnswers(source, blankAnswers_))
        player_->setStudent(*name);
}

void LessonGuide::saveWorksheet() {
    const WorksheetSource source{player_->lesson(), player_->progress(), player_->results(),
                                 runsFolder(player_->lesson()),
                                 [this](const LessonView& view) { return makePanel(view); }};
    if (const auto name = WorksheetSaver{parts_.window, parts_.session, parts_.messages}.save(source))
        player_->setStudent(*name);
}

}  // namespace rondo::ui
