#pragma once

#include <QWidget>

#include "ui/pages/classroom/worker_starter.h"
#include "ui/pages/session.h"

class QLabel;
class QLineEdit;
class QPlainTextEdit;

namespace rondo::ui {

/// The list of machines on the Class page, with the SSH command and the button that starts their workers.
/// Thread: GUI only.
class MachineList final : public QWidget {
    Q_OBJECT
  public:
    MachineList(WorkerStarter& starter, Session& session, QWidget* parent);
    /// A sentence about where the class listens.
    void setListening(const QString& sentence);

  private:
    void startListed();

    WorkerStarter& starter_;
    Session& session_;
    QPlainTextEdit* list_;
    QLineEdit* ssh_;
    QLabel *problem_, *listening_;
};

}  // namespace rondo::ui
