#pragma once

#include <unistd.h>

#include <QJsonArray>
#include <QJsonDocument>
#include <QJsonObject>
#include <QProcess>
#include <QProcessEnvironment>
#include <QString>
#include <QTemporaryDir>
#include <QTest>

#include "tests/support/places.h"

namespace rondo::test {

inline const QString kCli = buildPath("app/rondo-cli");
inline const QString kRuns = sourcePath("resources/runs/");

/// Has the process that QProcess starts next go on as rondo-trainer with these arguments. Set in test
/// programs that are linked with its commands (forked_trainer.cpp).
inline void (*forkTrainer)(QProcess& process, const QStringList& arguments) = nullptr;

/// Starts rondo-cli. For commands that train it would hand over to rondo-trainer, which loads LibTorch for
/// 0.8 s of a core; a test program that has loaded it already is forked instead.
inline void startCli(QProcess& process, const QStringList& arguments) {
    static const QStringList training{"run", "host", "worker", "engine", "profile"};
    // A library can only be preloaded into a program that is executed.
    const bool executes = process.processEnvironment().contains(QStringLiteral("LD_PRELOAD"));
    if (forkTrainer && !executes && training.contains(arguments.value(0))) forkTrainer(process, arguments);
    process.start(kCli, arguments);
}

/// The output of a program and its exit code.
struct Outcome {
    int code = -1;
    QString out, err;
    QJsonObject json() const { return QJsonDocument::fromJson(out.toUtf8()).object(); }
};

inline Outcome outcomeOf(QProcess& process) {
    Outcome outcome;
    if (!process.waitForFinished(600'000)) return outcome;  // only for a program that hangs
    outcome.code = process.exitStatus() == QProcess::NormalExit ? process.exitCode() : -process.exitCode();
    outcome.out = QString::fromUtf8(process.readAllStandardOutput());
    outcome.err = QString::fromUtf8(process.readAllStandardError());
    return outcome;
}
inline Outcome call(const QStringList& arguments) {
    QProcess process;
    startCli(process, arguments);
    return outcomeOf(process);
}
/// Never forked: both programs as they are installed.
inline Outcome execute(const QStringList& arguments) {
    QProcess process;
    process.start(kCli, arguments);
    return outcomeOf(process);
}

/// rondo-cli beside the test.
struct Program : QProcess {
    explicit Program(const QStringList& arguments, const QString& folder = {},
                     const QProcessEnvironment& environment = QProcessEnvironment::systemEnvironment()) {
        if (!folder.isEmpty()) setWorkingDirectory(folder);
        setProcessEnvironment(environment);
        startCli(*this, arguments);
    }
    ~Program() override {
        kill();
        waitForFinished();
    }
    QString line() {
        while (!canReadLine() && waitForReadyRead(60'000)) {
        }
        return QString::fromUtf8(readLine()).trimmed();
    }
    int code() {
        if (state() != NotRunning && !waitForFinished(120'000)) return -1;
        return exitStatus() == NormalExit ? exitCode() : -1;
    }
    QJsonObject json() { return QJsonDocument::fromJson(readAllStandardOutput()).object(); }
};

/// A run that has paused after `steps` steps, and waits for a signal. It must not be --quiet.
struct PausedProgram : Program {
    bool hasPaused = false;
    QString errors;
    PausedProgram(const QStringList& arguments, int steps, const QString& folder = {})
        : Program(arguments, folder, pausingAfter(steps)) {
        setReadChannel(StandardError);
        while (!hasPaused && waitForReadyRead(120'000))
            hasPaused = (errors += QString::fromUtf8(readAll())).split('\n').contains("paused");
    }
    static QProcessEnvironment pausingAfter(int steps) {
        QProcessEnvironment environment = QProcessEnvironment::systemEnvironment();
        environment.insert("RONDO_PAUSE_AT", QString::number(steps));
        return environment;
    }
};

/// A host that waits for its workers, and how to join it.
struct HostProgram : Program {
    QString url, code6;  ///< the code as it is shown, of an encrypted host a longer one
    explicit HostProgram(const QStringList& settings, const QStringList& more = {},
                         const QString& folder = {}, const QString& listen = "127.0.0.1:0")
        : Program(QStringList{"host", kRuns + "welcome.json", "--listen", listen} + settings + more, folder) {
        const QStringList words = line().split(' ');
        const auto after = [&](const QString& option) {
            const auto place = words.indexOf(option);
            return place < 0 ? QString() : words.value(place + 1);
        };
        url = after("--join");
        code6 = after("--code");
    }
    QStringList joining(const QString& name) const {
        QStringList arguments{"worker", "--join", url, "--code", code6, "--name", name};
        if (url.startsWith("ws:")) arguments << "--plain";
        return arguments;
    }
};

/// Child processes as /proc lists them; none for a process that has ended.
inline QList<qint64> childrenOf(qint64 process) {
    QList<qint64> children;
    for (const QString& task : QDir(QString("/proc/%1/task").arg(process)).entryList(QDir::Dirs)) {
        QFile file(QString("/proc/%1/task/%2/children").arg(process).arg(task));
        if (!file.open(QIODevice::ReadOnly)) continue;
        for (const QByteArray& child : file.readAll().split(' '))
            if (child.trimmed().toLongLong() > 0) children << child.trimmed().toLongLong();
    }
    return children;
}

inline QJsonObject jsonIn(const QString& file) {
    QFile report(file);
    return report.open(QIODevice::ReadOnly) ? QJsonDocument::fromJson(report.readAll()).object()
                                            : QJsonObject();
}

/// Arguments of a run of 20 steps.
inline QStringList quick(const QStringList& more = {}) {
    return QStringList{"run",   kRuns + "welcome.json", "--set", "data.train=400",   "--set", "data.test=100",
                       "--set", "stop.steps=20",        "--set", "evaluate_every=10"} +
           more;
}

/// Arguments of a run of 12 steps that prints its report.
inline QStringList smallRun(const QString& algorithm, const QString& hiddenLayers, const QStringList& more) {
    return QStringList{"run",   kRuns + "welcome.json",
                       "--set", "data.train=600",
                       "--set", "data.test=100",
                       "--set", "stop={\"steps\":12}",
                       "--set", "evaluate_every=4",
                       "--set", R"(model={"kind":"mlp","hidden":[)" + hiddenLayers + "]}",
                       "--set", "algorithm=" + algorithm,
                       "--json"} +
           more;
}

/// One algorithm for each kind of work that a rank may have.
inline void algorithmRows() {
    QTest::addColumn<QString>("algorithm");
    QTest::newRow("ring") << R"({"kind":"all_reduce"})";
    QTest::newRow("two servers") << R"({"kind":"parameter_server","servers":2})";
    QTest::newRow("gossip") << R"({"kind":"gossip"})";
    QTest::newRow("federated") << R"({"kind":"federated","clients":10,"fraction":0.5})";
    QTest::newRow("pipeline") << R"({"kind":"pipeline","schedule":"1f1b","micro_batches":4})";
}

/// Reports of the same run over Gloo and on threads: Gloo's own all-reduce adds in another order.
inline void compareUpToRounding(const QJsonObject& gloo, const QJsonObject& threads) {
    const double norm = threads["weights_l2"].toDouble();
    QVERIFY(std::abs(gloo["weights_l2"].toDouble() - norm) < 1e-5 * norm);
    QCOMPARE(gloo["traffic"].toObject()["payload_bytes"], threads["traffic"].toObject()["payload_bytes"]);
    QCOMPARE(gloo["history"].toArray().size(), threads["history"].toArray().size());
}

/// Environment of a window without a display, with its settings and data in that folder.
inline QProcessEnvironment headlessIn(const QTemporaryDir& folder) {
    auto environment = QProcessEnvironment::systemEnvironment();
    environment.insert("XDG_CONFIG_HOME", folder.filePath("config"));
    environment.insert("XDG_DATA_HOME", folder.filePath("data"));
    environment.insert("QT_QPA_PLATFORM", "offscreen");
    return environment;
}

}  // namespace rondo::test
