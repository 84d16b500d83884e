#pragma once

#include <QObject>
#include <functional>
#include <map>
#include <memory>

#include "engine/studies/run_order.h"

namespace rondo {
struct RunnerReply;
}

namespace rondo::ui {

class RunnerProcess;

/// One feature's runs, apart from the run on the screen. They share a process with those of all other
/// features, and end in any order. Thread: GUI only.
class BackgroundRuns final : public QObject {
    Q_OBJECT
  public:
    /// `program` is rondo-cli.
    BackgroundRuns(const QString& program, QObject* parent);
    ~BackgroundRuns() override;

    /// `finished` or `failed` follows after this call has returned. A recording gets its weights beside it,
    /// and is removed unless the run finishes.
    void start(RunOrder order);
    /// No signal follows for these runs.
    void cancel(const std::function<bool(const RunSpec&)>& isUnwanted = {});

    bool isRunning() const { return !orders_.empty(); }
    /// True if these settings are waiting or under way.
    bool has(const RunSpec& spec) const;
    bool hasBegun(const RunSpec& spec) const;
    /// Also true for the first run while none has begun, as when their process is starting.
    bool isUnderWay(const RunSpec& spec) const;

  Q_SIGNALS:
    void began();
    /// Also for a run that failed with a report, whose `error` it has.
    void finished(const rondo::RunOrder& order, const rondo::RunOutcome& outcome, const QString& error);
    void failed(const rondo::RunOrder& order, const QString& why);

  private:
    struct Started {
        RunOrder order;
        bool hasBegun = false;
    };
    void take(const RunnerReply& reply);

    const std::shared_ptr<RunnerProcess> runner_;
    std::map<std::int64_t, Started> orders_;
};

}  // namespace rondo::ui
