#pragma once

#include <QDialog>
#include <QPointer>
#include <vector>

#include "ui/kit/child_process.h"
#include "ui/views/classroom/room_store.h"

namespace rondo::ui {

/// Starts workers on listed machines through `rondo-cli start-workers`, asks the user for SSH's logins, and
/// keeps the machines' states in the RoomStore. The workers leave with the class. Thread: GUI only.
class WorkerStarter final : public QObject {
    Q_OBJECT
  public:
    WorkerStarter(RoomStore& room, QWidget& window);

    /// These machines come first from now on. Others stay if they are running, and are dropped if they have
    /// failed.
    void start(std::vector<ListedHost> hosts);
    void retry(const ListedHost& host);
    void stop(const ListedHost& host);
    /// For machines that are started from now on. Empty for plain ssh.
    void setSshCommand(const QString& command) { ssh_ = command; }

  Q_SIGNALS:
    /// Workers are to be started, but no class is open yet.
    void classWanted();

  private:
    void onRoomChanged();
    void launchPending();
    void send(const LaunchRequest& request);
    void readStatus(const QByteArray& bytes);
    void ask(const LaunchStatus& question);
    void withdrawQuestion();
    void onLauncherExited(const ChildProcess::Exit& exit);

    RoomStore& room_;
    QWidget& window_;
    QString ssh_;
    QPointer<QDialog> question_;
    ChildProcess launcher_;
    std::string launchedCode_;
    QByteArray unread_;
    std::vector<ListedHost> pending_;  ///< until the class is open
};

}  // namespace rondo::ui
