#include "ui/pages/course/learn_menu.h"

#include <QApplication>

#include "ui/kit/controls.h"
#include "ui/pages/course/glossary_window.h"
#include "ui/pages/course/lesson_guide.h"
#include "ui/pages/course/player/lesson_list.h"
#include "ui/pages/course/word_finder.h"

namespace rondo::ui {

LearnMenu::LearnMenu(LessonGuide& lessons, const Glossary& glossary, QString folder, QWidget* window)
    : QMenu(tr("&Learn"), window),
      lessons_(lessons),
      folder_(std::move(folder)),
      words_(new GlossaryWindow(glossary, window)) {
    setToolTipsVisible(true);
    addAction(tr("&Home"), this, &LearnMenu::homeWanted)->setToolTip(tr("Choose a lesson or an example"));
    addSeparator();
    lessonsEnd_ = addSeparator();
    back_ = windowAction(*window, tr("Focus the &lesson"), {QKeySequence(Qt::CTRL | Qt::Key_L)},
                         tr("Move the keyboard focus back to the lesson, where Return continues"));
    back_->setEnabled(false);
    addAction(back_);
    restart_ = addAction(tr("&Restart lesson"), &lessons_, &LessonGuide::restart);
    addAction(lessons_.editAction());
    worksheet_ = addAction(tr("Save wor&ksheet…"), &lessons_, &LessonGuide::saveWorksheet);
    worksheet_->setToolTip(tr("Save your predictions, results and explanations from the latest lesson"));
    answers_ = addAction(tr("Save &answers for grading…"), &lessons_, &LessonGuide::saveAnswers);
    answers_->setToolTip(
        tr("Save your answers from the latest lesson as a file that your teacher can grade"));
    QAction* terms = windowAction(*window, tr("&Glossary"), {Qt::Key_F1},
                                  tr("Explain the setting or panel that has the focus"));
    addAction(terms);
    connect(back_, &QAction::triggered, this, &LearnMenu::lessonWanted);
    for (const auto change : {&LessonGuide::screenReplaced, &LessonGuide::closed})
        connect(&lessons_, change, this, [this] { back_->setEnabled(lessons_.isOpen()); });
    connect(this, &QMenu::aboutToShow, this, &LearnMenu::refresh);
    connect(terms, &QAction::triggered, this, &LearnMenu::explain);
    connect(words_, &GlossaryWindow::lessonWanted, &lessons_, &LessonGuide::open);
}

void LearnMenu::showTerm(const QString& name) {
    words_->explain(name);
}

/// The lessons are read when the menu first opens, to keep the program's start fast.
void LearnMenu::addLessons() {
    for (const LessonEntry& lesson : findLessons(folder_)) {
        auto* entry = new QAction(tr("%1 (%2 min)").arg(lesson.title).arg(lesson.minutes), this);
        entry->setToolTip(plainTip(tr("You will learn %1").arg(lesson.learn)));
        entry->setCheckable(true);
        connect(this, &QMenu::aboutToShow, entry,
                [this, entry, lesson] { entry->setChecked(lessons_.progressOf(lesson).finished); });
        entry->setChecked(lessons_.progressOf(lesson).finished);
        connect(entry, &QAction::triggered, this, [this, file = lesson.file] { lessons_.open(file); });
        lessonEntries_ << entry;
    }
    insertActions(lessonsEnd_, lessonEntries_);
}

/// Doesn't rebuild the menu: QMenu::clear() would disconnect the actions that stay in the window.
void LearnMenu::refresh() {
    if (lessonEntries_.isEmpty()) addLessons();
    restart_->setEnabled(lessons_.isOpen());
    for (QAction* save : {worksheet_, answers_}) save->setEnabled(lessons_.player() != nullptr);
}

/// Looks for a term in the focused widget, then in its ancestors.
void LearnMenu::explain() {
    QString word;
    for (const QWidget* one = QApplication::focusWidget(); one && word.isEmpty(); one = one->parentWidget())
        word = wordAt(*one);
    words_->explain(word);
}

}  // namespace rondo::ui
