#pragma once

#include <QObject>
#include <QTemporaryDir>
#include <memory>

#include "engine/results/report.h"
#include "ui/kit/child_process.h"

namespace rondo::ui {

/// Trains one run at a time with `rondo-cli run`, apart from the run on the screen. Thread: GUI only.
class SweepTrainer final : public QObject {
    Q_OBJECT
  public:
    /// `engine` is rondo-cli.
    SweepTrainer(QString engine, QObject* parent);
    /// Cancels the previous run. One signal follows, possibly before this call returns.
    void start(const RunSpec& spec);
    void cancel() { process_.cancel(); }
    bool running() const { return process_.running(); }

  Q_SIGNALS:
    void finished(const rondo::Report& report);
    void failed(const QString& why);

  private:
    void onExit(const ChildProcess::Exit& exit);

    const QString engine_;
    QByteArray output_;
    ChildProcess process_{this};
};

}  // namespace rondo::ui
