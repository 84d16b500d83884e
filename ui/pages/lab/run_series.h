#pragma once

#include <QObject>
#include <vector>

#include "ui/pages/lab/run_starter.h"
#include "ui/views/curves/kept_runs.h"

namespace rondo::ui {

/// Keeps runs for comparison, and starts runs whose only purpose this is: a baseline, or several one after
/// the other. Each of them is kept when it has ended. Thread: GUI only.
class RunSeries final : public QObject {
    Q_OBJECT
  public:
    RunSeries(RunStarter& starter, const RunController& controller, const RunStore& store, KeptRuns& kept,
              MessageBar& messages, QObject* parent);
    /// Keeps the run that is shown.
    void keep();
    /// Keeps the run that is shown, and trains the baseline of `spec`. False, with a message, when the
    /// baseline can't run.
    bool runBaselineOf(const ResolvedRun& compared);
    /// Trains them in this order, until one does not finish. False, with a message, when there is no room for
    /// all.
    bool run(std::vector<RunSpec> runs);
    /// Starts and keeps no further run. The current one continues.
    void cancel();
    bool underWay() const { return !runs_.empty(); }
    QString text() const;  ///< "2 of 8: "; empty outside of a series

  Q_SIGNALS:
    void kept(const QString& name);
    /// A series has ended.
    void ended();

  private:
    void runNext();
    void onRunEnded();

    RunStarter& starter_;
    const RunStore& store_;
    KeptRuns& kept_;
    MessageBar& messages_;
    std::vector<RunSpec> runs_;  ///< of the series under way
    std::size_t next_ = 0;
    bool keepsLatest_ = false;  ///< when it has ended
};

}  // namespace rondo::ui
