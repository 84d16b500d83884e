#pragma once

#include <QObject>
#include <QTemporaryDir>
#include <memory>

#include "engine/results/answer.h"
#include "ui/kit/child_process.h"

namespace rondo::ui {

/// Trains one run at a time with `rondo-cli run`, apart from the run on the screen. Thread: GUI only.
class SweepTrainer final : public QObject {
    Q_OBJECT
  public:
    /// `engine` is rondo-cli.
    SweepTrainer(QString engine, QObject* parent);
    /// Cancels the previous run. One signal follows, possibly before this call returns.
    void start(const RunSpec& spec, const QString& recording = {});
    /// The same for gradient inversion, which measures only the reconstruction error.
    void attack(const RunSpec& spec);
    void cancel() { process_.cancel(); }
    bool running() const { return process_.running(); }

  Q_SIGNALS:
    /// Also for a run that failed with a report, whose `error` it has.
    void finished(const rondo::RunOutcome& outcome, const QString& error);
    void failed(const QString& why);

  private:
    void launch(const RunSpec& spec, const QString& command, const QStringList& options);
    void onExit(const ChildProcess::Exit& exit);

    const QString engine_;
    RunSpec spec_;
    bool attacks_ = false;
    QByteArray output_;
    ChildProcess process_{this};
};

}  // namespace rondo::ui
