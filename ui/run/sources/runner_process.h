#pragma once

#include <QObject>
#include <QTimer>
#include <functional>
#include <map>
#include <memory>

#include "engine/training/messages/runner_messages.h"
#include "ui/kit/child_process.h"

namespace rondo::ui {

/// The one `rondo-cli runner` that makes all runs in the background. It starts with the first order, and then
/// stays warm. If it crashes, the runs that it had begun fail, and a new process takes the others.
/// Thread: GUI only.
class RunnerProcess final : public QObject {
  public:
    /// Shared by all who hold it. `program` is rondo-cli.
    static std::shared_ptr<RunnerProcess> of(const QString& program);
    explicit RunnerProcess(QString program);
    ~RunnerProcess() override;

    /// `onReply` is called when the run begins and when it ends, but never during this call.
    std::int64_t start(RunOrder order, std::function<void(const RunnerReply&)> onReply);
    /// No reply follows, and the run's recording is removed.
    void cancel(std::int64_t id);

  private:
    struct Order {
        RunOrder order;
        std::function<void(const RunnerReply&)> onReply;  ///< empty once it is cancelled
        bool isSent = false, hasBegun = false;
    };
    void send();
    void read(const QByteArray& bytes);
    void take(const RunnerReply& reply);
    void onExit(const ChildProcess::Exit& exit);
    void endIfStuck();

    const QString program_;
    std::map<std::int64_t, Order> orders_;
    std::int64_t nextId_ = 0;
    QByteArray unread_;
    QTimer sendSoon_, patience_;
    std::unique_ptr<ChildProcess> process_ = std::make_unique<ChildProcess>();
};

}  // namespace rondo::ui
