#pragma once

#include <QDialog>
#include <QPointer>
#include <vector>

#include "engine/training/messages/host_list.h"
#include "engine/training/messages/launch_status.h"
#include "ui/kit/child_process.h"
#include "ui/kit/themed.h"
#include "ui/pages/session.h"
#include "ui/views/classroom/room_store.h"

class QLabel;
class QLineEdit;
class QPlainTextEdit;
class QTableWidget;

namespace rondo::ui {

/// Takes a list of machines, starts workers on them through `rondo-cli start-workers`, and shows a row for
/// each. The workers stay when the dialog is closed, and leave with the class. Thread: GUI only.
class StartWorkersDialog final : public Themed<QDialog> {
    Q_OBJECT
  public:
    StartWorkersDialog(const RoomStore& room, Session& session, QWidget* parent);

  Q_SIGNALS:
    /// Workers are to be started, but no class is open yet.
    void classWanted();

  protected:
    void themeChanged() override;

  private:
    struct Row {
        ListedHost host;
        LaunchStatus status;
    };
    void startListed();
    void start(const std::vector<ListedHost>& hosts);
    void onRoomChanged();
    void launchPending();
    void send(const LaunchRequest& request);
    void readStatus(const QByteArray& bytes);
    void ask(const LaunchStatus& question);
    void endAll(LaunchStatus::Kind kind, const QString& why);
    void showStatus(const LaunchStatus& status);
    void showProblem(const QString& text);

    const RoomStore& room_;
    Session& session_;
    QPlainTextEdit* list_;
    QLineEdit* ssh_;
    QLabel *problem_, *summary_;
    QTableWidget* table_;
    QPointer<QDialog> question_;
    ChildProcess launcher_;
    std::string launchedCode_;
    QByteArray unread_;
    std::vector<Row> rows_;
    std::vector<ListedHost> pending_;  ///< until the class is open
};

}  // namespace rondo::ui
