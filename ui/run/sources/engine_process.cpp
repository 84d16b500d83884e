#include "ui/run/sources/engine_process.h"

#include <QCoreApplication>
#include <QDir>
#include <QFileInfo>
#include <csignal>

namespace rondo::ui {

namespace {

constexpr int kEarlyMs = 3000;
constexpr int kMostEarlyDeaths = 2;
/// The window is already hidden. A run has to finish its step, evaluate the model and save it.
constexpr std::chrono::milliseconds kTimeToQuit{1500}, kTimeToEndRun{60'000};

}  // namespace

EngineProcess::Program EngineProcess::besideThisProgram() {
    const QFileInfo self(QCoreApplication::applicationFilePath());
    return {self.dir().filePath(QStringLiteral("rondo-cli"))};
}

EngineProcess::EngineProcess(Program program, QObject* parent)
    : QObject(parent), program_(std::move(program)), process_(this, kTimeToQuit) {
    connect(&process_, &ChildProcess::outputReceived, this, &EngineProcess::received);
    connect(&process_, &ChildProcess::finished, this, &EngineProcess::onGone);
}

EngineProcess::~EngineProcess() {
    if (running()) send(Quit{});
}

void EngineProcess::setTraining(bool trains) {
    process_.setGracePeriod(trains ? kTimeToEndRun : kTimeToQuit);
}

void EngineProcess::start() {
    if (running()) return;
    age_.start();
    Q_EMIT streamBegins();
    process_.start(program_.file, program_.arguments);
}

void EngineProcess::send(const ControlCommand& command) {
    if (!running()) {
        earlyDeaths_ = 0;
        start();
    }
    process_.write(QByteArray::fromStdString(toLine(command) + "\n"));
}

QString EngineProcess::describeEnd(const ChildProcess::Exit& exit) const {
    const bool killed = exit.kind == ChildProcess::Exit::Kind::Crashed && exit.code == SIGKILL;
    const QString how =
        killed ? tr("signal 9, killed: Linux does this when memory runs out") : exit.description;
    QString words = tr("The training process ended (%1).").arg(how);
    const QString last = process_.lastErrorLine().left(300);
    if (!last.isEmpty()) words += QLatin1Char(' ') + tr("Its last output: %1").arg(last);
    return words;
}

void EngineProcess::onGone(const ChildProcess::Exit& exit) {
    earlyDeaths_ = age_.elapsed() < kEarlyMs ? earlyDeaths_ + 1 : 0;
    Q_EMIT ended(describeEnd(exit));
    if (earlyDeaths_ < kMostEarlyDeaths)
        QMetaObject::invokeMethod(this, &EngineProcess::start, Qt::QueuedConnection);
    else
        Q_EMIT gaveUp();
}

}  // namespace rondo::ui
