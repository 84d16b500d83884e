#pragma once

#include <QObject>

#include "ui/pages/classroom/worker_starter.h"
#include "ui/pages/session.h"
#include "ui/run/settings/settings_document.h"
#include "ui/views/classroom/room_keeper.h"

class QAction;
class QMenu;
class QPushButton;
class QWidget;

namespace rondo::ui {

class ClassPanel;
class MachineList;

/// The class that is open on this computer, as the menus, the menu bar and the Lab show it. Thread: GUI
/// only.
class HostedClass final : public QObject {
    Q_OBJECT
  public:
    HostedClass(QWidget& window, RoomKeeper& keeper, ClassPanel& panel, const SettingsDocument& document,
                Session& session);
    void fillMenu(QMenu& menu);
    /// The link in the menu bar with the class's code and machines. It is hidden while no class is open.
    QPushButton* roster() const { return roster_; }
    /// Opens the class if necessary, and invites its phones to train.
    QAction* phonesAction() const { return phones_; }
    /// For the Class page, which takes it over.
    QWidget* machineList() const;
    const RoomStore& room() const { return room_; }
    /// Says whether enough machines are ready for the settings; empty if the class doesn't matter to them.
    QString note() const;

  Q_SIGNALS:
    void panelWanted();
    /// The phones are about to be invited, so the Lab should have their experiment.
    void phonesWanted();

  private:
    void refresh();

    const RoomStore& room_;
    const SettingsDocument& document_;
    QAction *host_, *startWorkers_, *phones_, *showCode_, *copyLine_, *close_;
    QPushButton* roster_;
    WorkerStarter starter_;
    MachineList* machineList_;
};

}  // namespace rondo::ui
