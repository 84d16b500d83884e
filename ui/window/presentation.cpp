#include "ui/window/presentation.h"

#include <QMenuBar>

#include "ui/pages/lab/lab_page.h"
#include "ui/window/main_window.h"

namespace rondo::ui {

Presentation::Presentation(MainWindow& window, LabPage& lab)
    : QObject(&window),
      window_(window),
      lab_(lab),
      present_(windowAction(window, tr("Prese&nt"),
                            {QKeySequence(Qt::Key_F5), QKeySequence(Qt::SHIFT | Qt::Key_F5)},
                            tr("Show the Lab's picture in full screen, and step through it with Page Down"))),
      leave_(windowAction(window, tr("End the presentation"), {Qt::Key_Escape})) {
    present_->setCheckable(true);
    leave_->setEnabled(false);
    connect(present_, &QAction::toggled, this, &Presentation::show);
    connect(leave_, &QAction::triggered, this, &Presentation::end);
}

void Presentation::end() {
    present_->setChecked(false);
}

void Presentation::show(bool on) {
    if (on) {
        themeBefore_ = themeOf(window_).name;
        stateBefore_ = window_.windowState();
    }
    leave_->setEnabled(on);
    window_.menuBar()->setMaximumHeight(on ? 0 : QWIDGETSIZE_MAX);  // hidden menus would lose their shortcuts
    window_.topBar().setVisible(!on);
    window_.setTheme(on ? Theme::projector() : Theme::byName(themeBefore_));
    window_.setWindowState(on ? stateBefore_ | Qt::WindowFullScreen : stateBefore_);
    lab_.setPresenting(on);
    if (on) lab_.setFocus();
}

}  // namespace rondo::ui
