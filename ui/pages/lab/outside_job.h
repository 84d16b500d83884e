#pragma once

#include <QFrame>

#include "ui/kit/child_process.h"

class QLabel;
class QPushButton;

namespace rondo::ui {

/// Runs the rondo-cli command that turns a script or trace into a recording, and shows its progress.
class OutsideJob final : public QFrame {
    Q_OBJECT
  public:
    OutsideJob(QString program, QWidget* parent);

    struct Command {
        QString title, recording;
        QStringList arguments;
        bool keepsPartialRun = false;  ///< a script does, so its button is Stop instead of Cancel
    };
    void start(const Command& command);
    /// `recorded` or `failed` follows.
    void stop();
    /// No signal follows.
    void cancel();
    bool running() const { return process_.running(); }

  Q_SIGNALS:
    void recorded(const QString& file);
    /// `why` is empty if the user cancelled.
    void failed(const QString& why);

  private:
    void onFinished(const ChildProcess::Exit& exit);

    const QString program_;
    Command command_;
    QLabel *title_, *progress_, *output_;
    QPushButton* stop_;
    ChildProcess process_;
};

}  // namespace rondo::ui
