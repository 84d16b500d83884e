#pragma once

#include <QByteArray>
#include <QElapsedTimer>
#include <QObject>
#include <QStringList>

#include "engine/training/messages/control_commands.h"
#include "ui/kit/child_process.h"

namespace rondo::ui {

/// The training process: `rondo-cli engine`, a child that loads LibTorch while the window is already open. It
/// is kept between runs and started again when it dies. No call here waits for it. Thread: GUI only.
class EngineProcess final : public QObject {
    Q_OBJECT
  public:
    struct Program {
        QString file;
        QStringList arguments{"engine"};
    };
    /// rondo-cli in the folder of this program.
    static Program besideThisProgram();

    explicit EngineProcess(Program program, QObject* parent = nullptr);
    ~EngineProcess() override;  ///< asks it to quit, and kills it when it doesn't

    /// Does nothing while it runs.
    void start();
    bool running() const { return process_.running(); }
    const QString& program() const { return program_.file; }
    qint64 pid() const { return process_.pid(); }
    /// Starts the process when needed.
    void send(const ControlCommand& command);
    /// While it trains, the destructor waits long enough for the run to save its weights.
    void setTraining(bool trains);
    /// Ends it at once; `ended` follows.
    void kill() { process_.kill(); }

  Q_SIGNALS:
    /// A new stream of events begins.
    void streamBegins();
    void received(const QByteArray& bytes);
    /// The process has ended. `why` is text for the user, with the last lines that it wrote on standard
    /// error.
    void ended(const QString& why);
    /// It died at once after several starts, and is not started again until the next send().
    void gaveUp();

  private:
    QString describeEnd(const ChildProcess::Exit& exit) const;
    void onGone(const ChildProcess::Exit& exit);

    Program program_;
    ChildProcess process_;
    QElapsedTimer age_;
    int earlyDeaths_ = 0;
};

}  // namespace rondo::ui
