#pragma once

#include <QByteArray>
#include <QObject>
#include <QProcess>
#include <QStringList>
#include <QTemporaryDir>
#include <chrono>
#include <memory>

#include "ui/kit/pending_work.h"

namespace rondo::ui {

/// Runs one child process at a time, and owns every process that it has started until that process has ended.
///
/// - Thread: GUI only. Only the destructor waits. A slot may call any function, but must not destroy this
///   object. A slot that receives output must not run an event loop.
/// - End: after start(), `finished` is emitted exactly once and after all output, whether the process exits,
///   crashes or fails to start. A failure to start may be reported before start() returns.
/// - Cancellation: after cancel(), release() or another start(), the previous process causes no more signals.
/// - Destruction: closes the standard input of all remaining processes, gives them the grace period to exit,
///   then kills them and waits until they are gone. It emits no signal.
class ChildProcess final : public QObject {
    Q_OBJECT
  public:
    struct Exit {
        enum class Kind { Exited, Crashed, FailedToStart };
        Kind kind = Kind::Exited;
        int code = 0;         ///< the exit code, or the number of the signal after a crash
        QString description;  ///< "exit code 3", "signal 9, killed", or why the process failed to start

        bool succeeded() const { return kind == Kind::Exited && code == 0; }
    };
    static constexpr qsizetype kMaxErrorBytes = 4096;

    explicit ChildProcess(QObject* parent = nullptr, std::chrono::milliseconds gracePeriod = {});
    ~ChildProcess() override;

    /// Cancels the previous process. If there is a `temporaryFolder`, it becomes the child's TMPDIR and is
    /// kept until the child can no longer write into it.
    void start(const QString& program, const QStringList& arguments,
               std::shared_ptr<QTemporaryDir> temporaryFolder = {});
    /// The same for a command that the user waits for, such as an export. It is PendingWork while it runs.
    void request(const QString& program, const QStringList& arguments,
                 std::shared_ptr<QTemporaryDir> temporaryFolder = {});
    void setGracePeriod(std::chrono::milliseconds period) { gracePeriod_ = period; }
    /// Writes to the standard input. Does nothing unless running().
    void write(const QByteArray& bytes);
    /// Kills the process; `finished` follows.
    void kill();
    /// Kills the process; no signal follows.
    void cancel();
    /// Closes the standard input, and kills the process unless it exits within `timeout`; no signal follows.
    void release(std::chrono::milliseconds timeout);

    /// True if `finished` is still going to be emitted.
    bool running() const { return process_ != nullptr; }
    qint64 pid() const { return process_ ? process_->processId() : 0; }
    /// The last kMaxErrorBytes of the standard error. They stay available until the next start().
    const QByteArray& errorOutput() const { return errorOutput_; }
    /// The last line of errorOutput() that is not blank.
    QString lastErrorLine() const;

  Q_SIGNALS:
    void outputReceived(const QByteArray& bytes);
    void errorOutputReceived(const QByteArray& bytes);
    void finished(const rondo::ui::ChildProcess::Exit& exit);

  private:
    QProcess* detach();
    void readErrorOutput();
    void onFinished(int code, QProcess::ExitStatus status);
    void report(const Exit& exit);

    std::chrono::milliseconds gracePeriod_;
    QProcess* process_ = nullptr;  ///< the current one; earlier ones stay child objects until they have ended
    QByteArray errorOutput_;
    PendingWork request_{"child process"};
};

}  // namespace rondo::ui
