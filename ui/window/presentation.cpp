#include "ui/window/presentation.h"

#include <QMenuBar>
#include <QScopedValueRollback>

#include "ui/pages/course/lesson_guide.h"
#include "ui/pages/lab/lab_page.h"
#include "ui/views/panels/message_bar.h"
#include "ui/window/demo_presenter.h"
#include "ui/window/main_window.h"

namespace rondo::ui {

Presentation::Presentation(MainWindow& window, LabPage& lab, DemoPresenter& demo)
    : QObject(&window),
      window_(window),
      lab_(lab),
      demo_(demo),
      present_(windowAction(
          window, tr("Prese&nt"), {Qt::Key_F5},
          tr("Show the Lab's picture or the lesson in full screen, and step through it with Page Down"))),
      resume_(windowAction(window, tr("Present from this page"), {QKeySequence(Qt::SHIFT | Qt::Key_F5)})),
      leave_(windowAction(window, tr("End the presentation"), {Qt::Key_Escape})) {
    present_->setCheckable(true);
    leave_->setEnabled(false);
    connect(present_, &QAction::toggled, this, &Presentation::show);
    connect(resume_, &QAction::triggered, this, [this] {
        resumes_ = true;
        present_->toggle();
        resumes_ = false;
    });
    connect(leave_, &QAction::triggered, this, &Presentation::end);
    connect(&demo_, &DemoPresenter::labWanted, this, [this] {
        leaveDemo();
        presentLab(true);
    });
}

void Presentation::end() {
    present_->setChecked(false);
}

void Presentation::followPlace() {
    if (!isMoving_ && !demo_.isSwitching()) end();
    const bool isOffered =
        window_.place() == Place::Lab || (window_.place() == Place::Course && window_.inLesson());
    for (QAction* action : {present_, resume_}) action->setEnabled(isOffered);
}

void Presentation::show(bool on) {
    if (on) {
        showsLesson_ = window_.place() == Place::Course;
        themeBefore_ = themeOf(window_).name;
        stateBefore_ = window_.windowState();
    }
    leave_->setEnabled(on);
    window_.menuBar()->setMaximumHeight(on ? 0 : QWIDGETSIZE_MAX);  // hidden menus would lose their shortcuts
    window_.topBar().setVisible(!on);
    window_.setTheme(on ? Theme::projector() : Theme::byName(themeBefore_));
    window_.setWindowState(on ? stateBefore_ | Qt::WindowFullScreen : stateBefore_);
    if (on) window_.messages().dismissAll();
    if (showsLesson_)
        return on ? window_.lessons().beginPresentation(!resumes_) : window_.lessons().endPresentation();
    if (demo_.isActive()) return leaveDemo();
    if (!on || resumes_ || !demo_.begin()) return presentLab(on);
    const QScopedValueRollback moving(isMoving_, true);
    window_.showPlace(Place::Course);
}

void Presentation::leaveDemo() {
    const QScopedValueRollback moving(isMoving_, true);
    if (window_.place() == Place::Course) window_.showPlace(Place::Lab);
    demo_.end();
}

void Presentation::presentLab(bool on) {
    lab_.setPresenting(on);
    if (on) lab_.setFocus();
}

}  // namespace rondo::ui
