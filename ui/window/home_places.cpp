#include "ui/window/home_places.h"

#include <QKeyEvent>
#include <QLineEdit>
#include <QTabBar>
#include <utility>

#include "ui/pages/course/lesson_guide.h"
#include "ui/pages/home/course_page.h"
#include "ui/pages/home/home_page.h"
#include "ui/pages/session.h"
#include "ui/window/frame.h"

namespace rondo::ui {

HomePlaces::HomePlaces(Frame& frame, QLineEdit& search, const LessonGuide& lessons, const Session& session,
                       QString resources)
    : QObject(&frame),
      frame_(frame),
      search_(search),
      lessons_(lessons),
      session_(session),
      resources_(std::move(resources)) {
    frame_.setPage(Place::Home, [this] { return makeHome(); });
    frame_.setPage(Place::Course, [this] { return makeCourse(); });
    connect(&frame_, &Frame::placeChanged, this, &HomePlaces::onPlaceChanged);
    connect(&search_, &QLineEdit::textChanged, this, &HomePlaces::onQuery);
    connect(&search_, &QLineEdit::returnPressed, this, [this] {
        if (!search_.text().isEmpty()) home_->openFirstHit();
    });
    search_.installEventFilter(this);
}

QWidget* HomePlaces::makeHome() {
    home_ =
        new HomePage(resources_, [this](const LessonEntry& lesson) { return lessons_.progressOf(lesson); });
    connect(home_, &HomePage::firstRunWanted, this, &HomePlaces::firstRunWanted);
    connect(home_, &HomePage::newExperimentWanted, this, &HomePlaces::newExperimentWanted);
    connect(home_, &HomePage::newLectureWanted, this, &HomePlaces::newLectureWanted);
    connect(home_, &HomePage::presetChosen, this, &HomePlaces::presetChosen);
    connect(home_, &HomePage::lessonChosen, this, &HomePlaces::lessonChosen);
    connect(home_, &HomePage::recentChosen, this, &HomePlaces::fileChosen);
    connect(home_, &HomePage::termChosen, this, &HomePlaces::termChosen);
    connect(home_, &HomePage::exerciseChosen, this, &HomePlaces::exerciseChosen);
    connect(home_, &HomePage::sectionChosen, this, &HomePlaces::sectionChosen);
    connect(home_, &HomePage::classWanted, this, [this] { frame_.showPlace(Place::Class); });
    connect(home_, &HomePage::plannerWanted, this, [this] { frame_.showPlace(Place::Planner); });
    connect(home_, &HomePage::jobsWanted, this, [this] { frame_.showPlace(Place::Cluster); });
    connect(home_, &HomePage::courseWanted, this, [this] { frame_.showPlace(Place::Course); });
    connect(home_, &HomePage::searchSuggested, &search_, &QLineEdit::setText, Qt::QueuedConnection);
    return home_;
}

QWidget* HomePlaces::makeCourse() {
    course_ =
        new CoursePage(resources_, [this](const LessonEntry& lesson) { return lessons_.progressOf(lesson); });
    course_->setSolvedSource([this] { return session_.texts(kSolvedExercisesKey); });
    course_->setLectureSource([this] { return session_.texts(kLecturesKey); });
    connect(course_, &CoursePage::lessonChosen, this, &HomePlaces::lessonChosen);
    connect(course_, &CoursePage::exerciseChosen, this, &HomePlaces::exerciseChosen);
    return course_;
}

void HomePlaces::startSearch() {
    frame_.showPlace(Place::Home);
    search_.setFocus(Qt::ShortcutFocusReason);
    search_.selectAll();
}

void HomePlaces::onQuery(const QString& query) {
    if (!query.isEmpty()) frame_.showPlace(Place::Home);
    if (home_) home_->setSearch(query);
}

void HomePlaces::onPlaceChanged() {
    if (frame_.place() != Place::Home) {
        // Queued, because clearing the search deletes the result that may have just been clicked.
        QMetaObject::invokeMethod(
            this,
            [this] {
                if (frame_.place() != Place::Home) search_.clear();
            },
            Qt::QueuedConnection);
        return;
    }
    home_->setRecent(session_.recent());
    if (!search_.hasFocus() && !qobject_cast<QTabBar*>(frame_.focusWidget())) home_->focusFirst();
}

bool HomePlaces::eventFilter(QObject*, QEvent* event) {
    if (event->type() != QEvent::KeyPress || search_.text().isEmpty()) return false;
    const int key = static_cast<QKeyEvent*>(event)->key();
    if (key == Qt::Key_Down) home_->focusFirst();
    if (key == Qt::Key_Escape) search_.clear();
    return key == Qt::Key_Down || key == Qt::Key_Escape;
}

}  // namespace rondo::ui
