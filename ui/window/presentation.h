#pragma once

#include <QObject>

class QAction;

namespace rondo::ui {

class LabPage;
class MainWindow;

/// Gives the Lab the whole screen in the projector theme, and restores the window afterwards. Thread: GUI
/// only.
class Presentation final : public QObject {
    Q_OBJECT
  public:
    Presentation(MainWindow& window, LabPage& lab);
    /// It is checked during the presentation.
    QAction& action() const { return *present_; }
    void end();

  private:
    void show(bool on);

    MainWindow& window_;
    LabPage& lab_;
    QAction *present_, *leave_;
    QString themeBefore_;
    Qt::WindowStates stateBefore_;
};

}  // namespace rondo::ui
