#include "ui/pages/home/course_page.h"

#include <QDateTime>
#include <QFileInfo>
#include <QGridLayout>
#include <QProgressBar>
#include <QVBoxLayout>
#include <algorithm>

#include "engine/outside/exercise/exercise.h"
#include "ui/kit/widgets.h"
#include "ui/pages/home/card_contents.h"
#include "ui/pages/home/card_grid.h"
#include "ui/pages/home/page_layout.h"

namespace rondo::ui {

CoursePage::CoursePage(const QString& resources, ProgressOf progressOf, QWidget* parent)
    : Themed(parent), resources_(resources), course_(resources, std::move(progressOf)) {
    QVBoxLayout* column = makePageBody(*this, tr("Course"));
    QLabel* lead = styledLabel(
        tr("%1. In each lesson you predict a result, run the experiment and compare.").arg(course_.summary()),
        TextStyle::Body, widget());
    lead->setProperty("muted", true);
    lead->setWordWrap(true);
    completed_ = styledLabel({}, TextStyle::Title, widget());
    bar_ = new QProgressBar(widget());
    bar_->setAccessibleName(tr("Completed lessons"));
    bar_->setTextVisible(false);
    bar_->setRange(0, std::max(1, static_cast<int>(course_.lessons().size())));

    auto* head = new QGridLayout;
    head->addWidget(styledLabel(tr("Course"), TextStyle::Display, widget()), 0, 0);
    head->addWidget(lead, 1, 0);
    head->addWidget(completed_, 0, 1, Qt::AlignBottom);
    head->addWidget(bar_, 1, 1);
    head->setColumnStretch(0, 1);
    column->addWidget(lectureList_ = new QWidget(widget()));
    column->addLayout(head);
    column->addSpacing(kCardRadius);

    lessons_ = new CardGrid(tr("Lessons"), 5, widget());
    for (std::size_t i = 0; i < course_.lessons().size(); ++i)
        lessons_->add(fullLessonContent(course_, i, resources_));
    connect(lessons_, &CardGrid::chosen, this,
            [this](std::size_t index) { Q_EMIT lessonChosen(course_.lessons()[index].file); });
    column->addWidget(lessons_);
    addExercises(*column);
    column->addStretch(1);
    applyTheme(*this);
}

void CoursePage::addExercises(QVBoxLayout& column) {
    exercises_ = new CardGrid(tr("Programming exercises"), 5, widget());
    for (const Exercise& exercise : builtInExercises()) {
        exerciseNames_ << QString::fromStdString(exercise.name);
        exercises_->add(
            {QString::fromStdString(exercise.title),
             QString::fromStdString(exercise.summary),
             {},
             Card::LessonRow{.number = static_cast<int>(exerciseNames_.size()), .isExercise = true}});
    }
    connect(exercises_, &CardGrid::chosen, this, [this](std::size_t index) {
        Q_EMIT exerciseChosen(exerciseNames_[static_cast<qsizetype>(index)]);
    });
    QLabel* lead = styledLabel(
        tr("Write each algorithm with torch.distributed. Rondo checks its values, bytes, rounds and time."),
        TextStyle::Caption, widget());
    lead->setWordWrap(true);
    column.addSpacing(2 * kCardRadius);
    column.addWidget(styledLabel(tr("Programming exercises"), TextStyle::Heading, widget()));
    column.addWidget(lead);
    column.addWidget(exercises_);
}

void CoursePage::listLectures() {
    QStringList files = lectures_ ? lectures_() : QStringList();
    files.removeIf([](const QString& file) { return !QFileInfo(file).isFile(); });
    // One of its cards may be in the middle of the click that led here.
    auto* list = new QWidget(widget());
    delete lectureList_->parentWidget()->layout()->replaceWidget(lectureList_, list);
    lectureList_->hide();
    std::exchange(lectureList_, list)->deleteLater();
    auto* cards = new CardGrid(tr("Your lectures"), 5, list);
    for (const QString& file : files) {
        const QFileInfo info(file);
        cards->add({info.completeBaseName(),
                    tr("Edited on %1").arg(info.lastModified().date().toString(Qt::ISODate))});
    }
    connect(cards, &CardGrid::chosen, this,
            [this, files](std::size_t index) { Q_EMIT lessonChosen(files[static_cast<qsizetype>(index)]); });
    auto* column = new QVBoxLayout(list);
    column->setContentsMargins(0, 0, 0, 2 * kCardRadius);
    column->addWidget(styledLabel(tr("Your lectures"), TextStyle::Heading, list));
    column->addWidget(cards);
    list->setVisible(!files.isEmpty());
}

void CoursePage::themeChanged() {
    bar_->setFixedWidth(theme().space(52));
    fitPageBody(*this, theme());
}

void CoursePage::showEvent(QShowEvent* event) {
    QScrollArea::showEvent(event);
    course_.refresh();
    listLectures();
    for (std::size_t i = 0; i < course_.lessons().size(); ++i)
        lessons_->card(i).setContent(fullLessonContent(course_, i, resources_));
    const QStringList solved = solved_ ? solved_() : QStringList();
    for (int i = 0; i < exerciseNames_.size(); ++i) {
        Card& card = exercises_->card(static_cast<std::size_t>(i));
        Card::Content content = card.content();
        const bool isSolved = solved.contains(exerciseNames_[i]);
        content.lesson = {.number = i + 1,
                          .finished = isSolved,
                          .note = isSolved ? tr("Solved") : QString(),
                          .isExercise = true};
        card.setContent(content);
    }
    completed_->setText(
        tr("%1 of %2 lessons completed").arg(course_.finishedCount()).arg(course_.lessons().size()));
    bar_->setValue(course_.finishedCount());
}

void CoursePage::resizeEvent(QResizeEvent* event) {
    fitPageBody(*this, theme());
    QScrollArea::resizeEvent(event);
}

}  // namespace rondo::ui
