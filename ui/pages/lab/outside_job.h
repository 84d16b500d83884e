#pragma once

#include <QFrame>

#include "ui/kit/child_process.h"
#include "ui/run/sources/event_pump.h"

class QLabel;
class QPushButton;

namespace rondo::ui {

/// Runs the rondo-cli command that turns a script or trace into a recording, and shows its progress. The
/// events of a real job go to the store while it runs.
class OutsideJob final : public QFrame {
    Q_OBJECT
  public:
    OutsideJob(QString program, RunStore& store, QWidget* parent);

    struct Command {
        QString title, recording;
        QStringList arguments;
        bool keepsPartialRun = false;  ///< a script does, so its button is Stop instead of Cancel
        bool streams = false;          ///< it writes events instead of lines of progress
    };
    void start(const Command& command);
    /// `recorded` or `failed` follows.
    void stop();
    /// No signal follows.
    void cancel();
    bool running() const { return process_.running(); }
    bool streaming() const { return running() && command_.streams; }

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
    EventPump pump_;
    ChildProcess process_;
};

}  // namespace rondo::ui
