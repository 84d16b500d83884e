#include "ui/kit/child_process.h"

#include <QDeadlineTimer>
#include <QTimer>
#include <cstring>
#include <utility>

namespace rondo::ui {

ChildProcess::ChildProcess(QObject* parent, std::chrono::milliseconds gracePeriod)
    : QObject(parent), gracePeriod_(gracePeriod) {}

ChildProcess::~ChildProcess() {
    if (running()) detach()->closeWriteChannel();
    const QDeadlineTimer deadline(gracePeriod_);
    for (QProcess* process : findChildren<QProcess*>()) {
        if (process->waitForFinished(static_cast<int>(deadline.remainingTime()))) continue;
        process->kill();
        process->waitForFinished();
    }
}

void ChildProcess::start(const QString& program, const QStringList& arguments,
                         std::shared_ptr<QTemporaryDir> temporaryFolder) {
    cancel();
    errorOutput_.clear();
    process_ = new QProcess(this);
    if (temporaryFolder) {
        QProcessEnvironment environment = QProcessEnvironment::systemEnvironment();
        environment.insert(QStringLiteral("TMPDIR"), temporaryFolder->path());
        process_->setProcessEnvironment(environment);
    }
    // Unlike the connections below, this one stays after detach().
    connect(process_, &QProcess::stateChanged, process_,
            [process = process_, folder = std::move(temporaryFolder)](QProcess::ProcessState state) mutable {
                if (state != QProcess::NotRunning) return;
                folder.reset();
                process->deleteLater();
            });
    connect(process_, &QProcess::readyReadStandardOutput, this,
            [this] { Q_EMIT outputReceived(process_->readAllStandardOutput()); });
    connect(process_, &QProcess::readyReadStandardError, this, &ChildProcess::readErrorOutput);
    connect(process_, &QProcess::finished, this, &ChildProcess::onFinished);
    connect(process_, &QProcess::errorOccurred, this, [this](QProcess::ProcessError error) {
        if (error == QProcess::FailedToStart) report({Exit::Kind::FailedToStart, 0, process_->errorString()});
    });
    process_->start(program, arguments);
}

void ChildProcess::request(const QString& program, const QStringList& arguments,
                           std::shared_ptr<QTemporaryDir> temporaryFolder) {
    start(program, arguments, std::move(temporaryFolder));
    request_.set(running());
}

void ChildProcess::write(const QByteArray& bytes) {
    if (running()) process_->write(bytes);
}

void ChildProcess::kill() {
    if (running()) process_->kill();
}

void ChildProcess::cancel() {
    if (running()) detach()->kill();
}

void ChildProcess::release(std::chrono::milliseconds timeout) {
    if (!running()) return;
    QProcess* process = detach();
    process->closeWriteChannel();
    QTimer::singleShot(timeout, process, &QProcess::kill);
}

QString ChildProcess::lastErrorLine() const {
    return QString::fromUtf8(errorOutput_).trimmed().section(u'\n', -1);
}

/// Stops listening to the current process, and returns it.
QProcess* ChildProcess::detach() {
    process_->disconnect(this);
    request_.set(false);
    return std::exchange(process_, nullptr);
}

void ChildProcess::readErrorOutput() {
    const QByteArray bytes = process_->readAllStandardError();
    errorOutput_ = (errorOutput_ + bytes).right(kMaxErrorBytes);
    Q_EMIT errorOutputReceived(bytes);
}

void ChildProcess::onFinished(int code, QProcess::ExitStatus status) {
    if (status == QProcess::NormalExit)
        return report({Exit::Kind::Exited, code, tr("exit code %1").arg(code)});
    const QString name = QString::fromLocal8Bit(strsignal(code)).toLower();
    report({Exit::Kind::Crashed, code, tr("signal %1, %2").arg(code).arg(name)});
}

void ChildProcess::report(const Exit& exit) {
    detach()->deleteLater();  // without a program, QProcess fails without changing its state
    Q_EMIT finished(exit);
}

}  // namespace rondo::ui
