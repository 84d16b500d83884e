#pragma once

#include <QObject>

class QAction;

namespace rondo::ui {

class DemoPresenter;
class LabPage;
class MainWindow;

/// Gives the Lab, its demo or the open lesson the whole screen in the projector theme, and restores the
/// window afterwards. Thread: GUI only.
class Presentation final : public QObject {
    Q_OBJECT
  public:
    Presentation(MainWindow& window, LabPage& lab, DemoPresenter& demo);
    /// It is checked during the presentation. A lesson begins with its first page.
    QAction& action() const { return *present_; }
    /// The same from the page that is shown. In the Lab, it presents the Lab itself instead of its demo.
    QAction& resumeAction() const { return *resume_; }
    void end();
    /// Ends the presentation, because the window shows something else now.
    void followPlace();

  private:
    void show(bool on);
    void leaveDemo();
    void presentLab(bool on);

    MainWindow& window_;
    LabPage& lab_;
    DemoPresenter& demo_;
    QAction *present_, *resume_, *leave_;
    bool showsLesson_ = false, resumes_ = false, isMoving_ = false;
    QString themeBefore_;
    Qt::WindowStates stateBefore_;
};

}  // namespace rondo::ui
