#include "ui/window/lecture_builder.h"

#include <QFileInfo>
#include <QHBoxLayout>
#include <QMenu>
#include <QMessageBox>

#include "engine/lessons/view_kinds.h"
#include "ui/kit/widgets.h"
#include "ui/pages/course/editor/lecture_dialogs.h"
#include "ui/pages/course/lesson_guide.h"
#include "ui/pages/lab/example_answers.h"
#include "ui/views/curves/curve_plot.h"
#include "ui/views/panels/message_bar.h"
#include "ui/window/lab_modes.h"
#include "ui/window/settings_files.h"

namespace rondo::ui {

LectureBuilder::LectureBuilder(const Parts& parts)
    : QObject(&parts.window),
      parts_(parts),
      add_(windowAction(parts.window, tr("Add to lecture"), {QKeySequence(Qt::CTRL | Qt::Key_E)})),
      addToNew_(windowAction(parts.window, tr("Add to a new lecture…"))),
      addDemo_(
          windowAction(parts.window, tr("Add the whole example"), {},
                       tr("Append its question as a vote, a narrated step and its answer to the lecture"))),
      update_(windowAction(
          parts.window, tr("Update the page"), {},
          tr("Replace the run of the page that you have opened in the Lab by the one on the screen"))) {
    connect(add_, &QAction::triggered, this, [this] { request(Request::Add); });
    connect(addToNew_, &QAction::triggered, this, [this] { request(Request::AddToNew); });
    connect(addDemo_, &QAction::triggered, this, [this] { request(Request::AddDemo); });
    connect(update_, &QAction::triggered, this, [this] { request(Request::Update); });
    // Queued, so that the Lab has listed the run by then.
    const auto onState = [this] {
        if (viewToShow_ && !parts_.lab.controller.busy()) showViewOfPage();
        if (waiting_ && !mustWait(*waiting_)) carryOut(*std::exchange(waiting_, std::nullopt));
    };
    connect(&parts.lab.modes.answers(), &ExampleAnswers::changed, this, onState, Qt::QueuedConnection);
    connect(&parts.lab.document, &SettingsDocument::exampleChanged, this, &LectureBuilder::refresh);
    connect(&parts.lab.controller, &RunController::stateChanged, this, onState, Qt::QueuedConnection);
    connect(&parts.lab.document, &SettingsDocument::changed, this, [this] {
        if (std::exchange(waiting_, std::nullopt))
            parts_.messages.show(
                Severity::Warning,
                tr("The lecture is unchanged, because the settings changed before the run had finished."));
    });
    connect(&parts.files, &SettingsFiles::replaced, this, [this] {
        runInLab_.clear();
        refresh();
    });
    connect(&parts.lessons, &LessonGuide::pageInLabWanted, this, &LectureBuilder::openPageInLab);
    connect(&parts.lessons, &LessonGuide::screenReplaced, this, &LectureBuilder::refresh);
    refresh();
}

void LectureBuilder::fillMenu(QMenu& menu) {
    menu.addAction(tr("New lecture…"), this, &LectureBuilder::beginLecture);
    menu.addActions({add_, addDemo_, addToNew_, update_});
}

QWidget* LectureBuilder::makeButtons() {
    auto* buttons = new QWidget;
    auto* row = new QHBoxLayout(buttons);
    row->setContentsMargins({});
    for (QAction* action : {update_, add_}) {
        QPushButton* button = styledButton(action->text(), ButtonStyle::Link, buttons);
        button->setObjectName(QStringLiteral("lectureButton"));
        button->setFocusPolicy(Qt::NoFocus);  // the Learn menu has the same for the keyboard
        row->addWidget(button);
        connect(button, &QPushButton::clicked, action, &QAction::trigger);
        const auto follow = [button, action] {
            button->setVisible(action->isEnabled());
            button->setToolTip(action->toolTip());
        };
        connect(action, &QAction::changed, button, follow);
        follow();
    }
    QPushButton* more = styledButton(QStringLiteral("▾"), ButtonStyle::Link, buttons);
    more->setObjectName(QStringLiteral("lectureChoices"));
    more->setAccessibleName(tr("More ways to add to the lecture"));
    more->setToolTip(more->accessibleName());
    more->setFocusPolicy(Qt::NoFocus);
    row->addWidget(more);
    auto* menu = new QMenu(more);
    menu->addActions({addDemo_, addToNew_});
    connect(more, &QPushButton::clicked, menu,
            [more, menu] { menu->popup(more->mapToGlobal(more->rect().bottomLeft())); });
    connect(add_, &QAction::enabledChanged, more, &QWidget::setVisible);
    more->setVisible(add_->isEnabled());
    return buttons;
}

void LectureBuilder::setLabShown(bool on) {
    isLabShown_ = on;
    refresh();
}

int LectureBuilder::pageInLab() const {
    const LectureEditor& editor = parts_.lessons.editor();
    if (runInLab_.empty() || editor.file() != lectureInLab_) return kNone;
    const LessonRun* run = editor.lecture().lesson().run(runInLab_);
    return run ? run->page : kNone;
}

void LectureBuilder::refresh() {
    const QString lecture = QFileInfo(parts_.session.text(kLectureKey)).completeBaseName();
    add_->setToolTip(plainTip(lecture.isEmpty()
                                  ? tr("Begin a lecture with a page of what is on the screen (Ctrl+E)")
                                  : tr("Append what is on the screen to “%1” (Ctrl+E)").arg(lecture)));
    for (QAction* action : {add_, addToNew_}) action->setEnabled(isLabShown_);
    const Preset& example = parts_.lab.document.example();
    addDemo_->setEnabled(isLabShown_ && example.isDemo() && example.problems.empty());
    update_->setEnabled(isLabShown_ && pageInLab() != kNone);
}

bool LectureBuilder::mustWait(Request what) const {
    if (what == Request::AddDemo) return parts_.lab.modes.answers().isRunning();
    const RunController& controller = parts_.lab.controller;
    return controller.busy() && !controller.playing() && !parts_.lab.modes.pair().isActive();
}

void LectureBuilder::request(Request what) {
    if (what == Request::AddDemo) parts_.lab.modes.answers().runForPresentation();
    if (!mustWait(what)) return carryOut(what);
    waiting_ = what;
    parts_.messages.withdraw(report_);
    report_ = what == Request::AddDemo
                  ? tr("The lecture gets the example as soon as all its alternatives have run.")
                  : tr("The page gets this run as soon as it has finished.");
    parts_.messages.show(Severity::Information, report_);
}

bool LectureBuilder::openLecture(bool asksWhere) {
    LectureEditor& editor = parts_.lessons.editor();
    QString file = parts_.session.text(kLectureKey);
    if (asksWhere || !(QFileInfo(file).isFile() || editor.isUnsaved()))
        file = askForLectureFile(parts_.window, parts_.session);
    if (file.isEmpty()) return false;
    const bool isNew = !QFileInfo::exists(file) && !(editor.isUnsaved() && file == editor.file());
    const QString problem =
        isNew ? editor.create(file, QFileInfo(file).completeBaseName()) : editor.open(file);
    if (!problem.isEmpty()) parts_.messages.show(Severity::Error, problem);
    return problem.isEmpty();
}

void LectureBuilder::beginLecture() {
    if (!openLecture(true)) return;
    LectureEditor& editor = parts_.lessons.editor();
    if (!editor.lecture().lesson().pages.empty()) return parts_.lessons.open(editor.file());
    const QString problem = editor.addTextPage(0, QFileInfo(editor.file()).completeBaseName());
    if (!problem.isEmpty()) return parts_.messages.show(Severity::Error, problem);
    // Queued, because the guide opens the lecture in the same way.
    QMetaObject::invokeMethod(this, &LectureBuilder::lectureWanted, Qt::QueuedConnection);
}

bool LectureBuilder::confirmQuit() {
    const LectureEditor& editor = parts_.lessons.editor();
    if (!waiting_ && !editor.isUnsaved()) return true;
    const QString loss = waiting_ ? tr("A page of your lecture is waiting for its run. If you quit now, the "
                                       "lecture does not get it.")
                                  : tr("Your lecture has words that could not be saved. To keep them, choose "
                                       "Save as… in the lecture.");
    QMessageBox box(QMessageBox::Question, tr("Quit Rondo?"), loss, QMessageBox::NoButton, &parts_.window);
    const QPushButton* quit = box.addButton(tr("&Quit"), QMessageBox::DestructiveRole);
    box.setDefaultButton(box.addButton(QMessageBox::Cancel));
    box.exec();
    return box.clickedButton() == quit;
}

void LectureBuilder::addDemo() {
    const Result<DemoSubject> demo = demoInLab(parts_.lab);
    if (!demo) return parts_.messages.show(Severity::Warning, QString::fromStdString(demo.error()));
    if (!openLecture(false)) return;
    LectureEditor& editor = parts_.lessons.editor();
    const std::size_t first = editor.lecture().lesson().pages.size() + 1;
    if (const QString problem = editor.addDemo(*demo); !problem.isEmpty())
        return parts_.messages.show(Severity::Warning, problem);
    const Lesson& lesson = editor.lecture().lesson();
    announce({tr("Added pages %1 to %2 to “%3”.")
                  .arg(first)
                  .arg(lesson.pages.size())
                  .arg(QString::fromStdString(lesson.title))});
}

void LectureBuilder::announce(const QStringList& sentences) {
    parts_.session.keep(kLectureKey, parts_.lessons.editor().file());
    report_ = sentences.join(u' ');
    parts_.messages.offer(
        report_, tr("Show the page"), [this] { Q_EMIT lectureWanted(); }, Severity::Information);
}

void LectureBuilder::carryOut(Request what) {
    parts_.messages.withdraw(report_);
    if (what == Request::AddDemo) return addDemo();
    const Result<PageSubject> subject = subjectInLab(parts_.lab, what == Request::Update);
    if (!subject) return parts_.messages.show(Severity::Warning, QString::fromStdString(subject.error()));
    if (!openLecture(what == Request::AddToNew)) return;
    LectureEditor& editor = parts_.lessons.editor();
    const bool updates = what == Request::Update;
    const int page = updates ? pageInLab() : static_cast<int>(editor.lecture().lesson().pages.size());
    if (page == kNone)
        return parts_.messages.show(Severity::Warning, tr("That page is no longer in the lecture."));
    QStringList sentences;
    const QString problem =
        updates ? editor.updatePage(page, *subject, sentences) : editor.addPage(*subject, sentences);
    if (!problem.isEmpty()) return parts_.messages.show(Severity::Warning, problem);
    if (std::ranges::any_of(subject->runs, [](const PageSubject::Run& run) { return run.recording.empty(); }))
        sentences.prepend(tr("Its settings have not run yet, so press Prepare in the lecture."));
    sentences.prepend((updates ? tr("Updated page %1 of “%2”.") : tr("Added page %1 to “%2”."))
                          .arg(page + 1)
                          .arg(QString::fromStdString(editor.lecture().lesson().title)));
    announce(sentences);
}

/// The Lab gets the last run of the page. Its recording is shown unless it is missing or a control has moved.
void LectureBuilder::openPageInLab() {
    LessonPlayer& player = *parts_.lessons.player();
    const auto isOfPage = [&](const LessonRun& run) {
        return run.page == player.progress().page && !run.recording.empty();
    };
    const LessonRun run = std::ranges::find_last_if(player.lesson().runs, isOfPage).front();
    viewToShow_ = player.page().view;
    const bool hasRecording = player.results().finished(run.name) && !player.trial().changed();
    parts_.files.openTemplate(player.labSettings().run().spec());
    if (!isLabShown_) return viewToShow_.reset();  // the user chose to keep unsaved settings
    if (hasRecording)
        parts_.lab.controller.recall(QString::fromStdString(run.recording));
    else
        showViewOfPage();
    lectureInLab_ = parts_.lessons.editor().file();
    runInLab_ = run.name;
    refresh();
}

void LectureBuilder::showViewOfPage() {
    const std::optional<LessonView> view = std::exchange(viewToShow_, std::nullopt);
    if (!view) return;
    const QString kind = QString::fromStdString(view->kind == "panel" ? view->option("name") : view->kind);
    const QHash<QString, QString> otherNames{{"topology", "network"}, {"updates", "updateVectors"}};
    parts_.lab.panels.feature(view->kind == "panel" ? kind : otherNames.value(kind, kind));
    if (kind == u"curves") showCurvesOf(*view, parts_.lab.panels.get<CurvePlot>());
    if (kind == u"derivation") parts_.lab.page.showDerivation();
    if (const auto moment = momentOf(*view))
        parts_.lab.focus.setPlayhead(Playhead{*moment, Playhead::Mode::Held});
}

}  // namespace rondo::ui
