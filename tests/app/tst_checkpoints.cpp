// Checkpoints of rondo-cli: of runs that are stopped and killed, and broken ones.
#include <signal.h>

#include <QJsonDocument>
#include <QJsonObject>
#include <QProcess>
#include <QTest>

#include "engine/training/checkpoint/checkpoint.h"
#include "tests/support/exhaustive.h"
#include "tests/support/programs/programs.h"
#include "tests/support/test_main.h"

namespace tst_checkpoints {

using namespace rondo;
using namespace rondo::test;

namespace {

const QString kRate = "optimizer.learning_rate=0.10000000000000003";  // every digit has to survive

QStringList ring(int steps, const QStringList& more = {}) {
    return QStringList{"run",
                       kRuns + "welcome.json",
                       "--json",
                       "--set",
                       "data.train=400",
                       "--set",
                       "data.test=100",
                       "--set",
                       kRate,
                       "--set",
                       "optimizer.momentum=0.9",
                       "--set",
                       "evaluate_every=10",
                       "--set",
                       "stop={\"steps\":" + QString::number(steps) + "}"} +
           more;
}

std::int64_t stepsIn(const QString& file) {
    const auto checkpoint = readCheckpoint(file.toStdString());
    return checkpoint ? checkpoint->stepsDone : -1;
}

}  // namespace

class TestCheckpoints : public QObject {
    Q_OBJECT
    QTemporaryDir folder_;
    QString at(const char* name) const { return folder_.filePath(name); }

    static QString sha(const Outcome& outcome) { return outcome.json()["weights_sha256"].toString(); }
    /// Starts the program and waits until it has written a checkpoint of that many steps.
    void startUntil(QProcess& process, const QStringList& arguments, const QString& file,
                    std::int64_t steps) {
        startCli(process, arguments);
        QTRY_VERIFY_WITH_TIMEOUT(stepsIn(file) >= steps, 60'000);
    }
    /// Whether a run that is resumed there ends with the weights of an uninterrupted one.
    void compareWithWhole(const QString& file) {
        const int end = static_cast<int>(stepsIn(file)) + 15;
        const Outcome whole = call(ring(end, {"--quiet"}));
        const Outcome resumed = call(ring(end, {"--quiet", "--resume", file}));
        QVERIFY2(resumed.code == 0, qPrintable(resumed.err));
        QCOMPARE(resumed.json()["steps"].toInt(), end);
        QCOMPARE(sha(resumed), sha(whole));
        QCOMPARE(resumed.json()["traffic"].toObject(), whole.json()["traffic"].toObject());
    }

  private Q_SLOTS:
    void killedRun_resumesFromItsLastCheckpoint() {
        const QString file = at("killed.safetensors");
        QProcess process;
        startUntil(process, ring(1'000'000, {"--checkpoint", file, "--checkpoint-every", "5"}), file, 10);
        if (QTest::currentTestFailed()) return;
        process.kill();
        QVERIFY(process.waitForFinished());
        QCOMPARE(QDir(folder_.path()).entryList({"killed*"}, QDir::Files), QStringList{"killed.safetensors"});
        QCOMPARE(stepsIn(file) % 5, 0);
        compareWithWhole(file);
    }

    void killedRunOverProcesses_resumesFromItsLastCheckpoint_data() {
        QTest::addColumn<QStringList>("settings");
        QTest::newRow("ring") << QStringList{};
        QTest::newRow("server") << QStringList{"--set", R"(algorithm={"kind":"parameter_server"})"};
        QTest::newRow("1f1b, adam") << QStringList{
            "--set", R"(algorithm={"kind":"pipeline","schedule":"1f1b","micro_batches":2})",
            "--set", R"(model={"kind":"mlp","hidden":[32,32,32]})",
            "--set", R"(optimizer={"kind":"adam"})"};
    }
    void killedRunOverProcesses_resumesFromItsLastCheckpoint() {
        SKIP_UNLESS_ROW("1f1b, adam");
        QFETCH(QStringList, settings);
        const QString file = at("processes.safetensors");
        QFile::remove(file);
        const auto run = [&](int steps, const QStringList& more) {
            QStringList arguments = ring(steps, {"--quiet"});
            if (settings.contains(R"(optimizer={"kind":"adam"})")) {
                const auto momentum = arguments.indexOf("optimizer.momentum=0.9");
                arguments.remove(momentum - 1, 2);
            }
            return arguments + settings + more;
        };
        QProcess process;
        startUntil(
            process,
            run(1'000'000, {"--set", "run_on=processes", "--checkpoint", file, "--checkpoint-every", "5"}),
            file, 10);
        if (QTest::currentTestFailed()) return;
        process.kill();
        QVERIFY(process.waitForFinished());
        QCOMPARE(stepsIn(file) % 5, 0);
        const int end = static_cast<int>(stepsIn(file)) + 15;
        const Outcome whole = call(run(end, {}));
        QVERIFY2(whole.code == 0, qPrintable(whole.err));
        const Outcome processes = call(run(end, {"--set", "run_on=processes", "--resume", file}));
        QVERIFY2(processes.code == 0, qPrintable(processes.err));
        QCOMPARE(processes.json()["steps"].toInt(), end);
        QCOMPARE(sha(processes), sha(whole));
        QCOMPARE(sha(call(run(end, {"--resume", file}))), sha(whole));
    }

    void killedStage_isReplacedFromTheLastCheckpoint() {
        SKIP_UNLESS_EXHAUSTIVE();
        const QString file = at("stage.safetensors");
        const QStringList stages{"--quiet",
                                 "--set",
                                 R"(algorithm={"kind":"pipeline","schedule":"1f1b","micro_batches":2})",
                                 "--set",
                                 R"(model={"kind":"mlp","hidden":[32,32,32]})",
                                 "--set",
                                 "evaluate_every=0"};
        QProcess process;
        startUntil(process,
                   ring(600, stages + QStringList{"--set", "run_on=processes", "--checkpoint", file,
                                                  "--checkpoint-every", "50"}),
                   file, 50);
        if (QTest::currentTestFailed()) return;
        const QList<qint64> forkServer = childrenOf(process.processId());
        QCOMPARE(forkServer.size(), 1);
        const QList<qint64> workers = childrenOf(forkServer.front());
        QCOMPARE(workers.size(), 4);
        ::kill(static_cast<pid_t>(workers[1]), SIGKILL);
        QVERIFY(process.waitForFinished(120'000));
        const QJsonObject report = QJsonDocument::fromJson(process.readAllStandardOutput()).object();
        QCOMPARE(report["error"].toString(), QString());
        QCOMPARE(report["steps"].toInt(), 600);
        QCOMPARE(report["weights_sha256"].toString(), sha(call(ring(600, stages))));
    }

    void runOverGloo_resumesWhereItEnded() {
        SKIP_UNLESS_EXHAUSTIVE();
        const QString file = at("gloo.safetensors");
        const QStringList gloo{"--quiet", "--set", "run_on=gloo"};
        QCOMPARE(call(ring(20, gloo + QStringList{"--checkpoint", file})).code, 0);
        QCOMPARE(stepsIn(file), 20);
        const Outcome whole = call(ring(35, gloo)),
                      resumed = call(ring(35, gloo + QStringList{"--resume", file}));
        QVERIFY2(resumed.code == 0, qPrintable(resumed.err));
        QCOMPARE(sha(resumed), sha(whole));
    }

    void host_savesAndResumesARun() {
        const QString file = at("host.safetensors");
        const QStringList settings{
            "--set", "workers=2", "--set", "data.train=400",         "--set", "data.test=100",
            "--set", kRate,       "--set", "optimizer.momentum=0.9", "--set", "evaluate_every=10"};
        const auto hosted = [&](int steps, const QStringList& more, QJsonObject& report) {
            const QString written = at("report.json");
            QFile::remove(written);
            HostProgram host(
                settings + QStringList{"--set", "stop={\"steps\":" + QString::number(steps) + "}"},
                QStringList{"--report", written} + more);
            Program first(host.joining("desk-1")), second(host.joining("desk-2"));
            QCOMPARE(host.code(), 0);
            report = jsonIn(written);
        };
        QJsonObject first, resumed;
        hosted(13, {"--checkpoint", file}, first);
        QCOMPARE(stepsIn(file), 13);
        hosted(30, {"--resume", file}, resumed);
        const Outcome whole = call(ring(30, {"--quiet", "--set", "workers=2"}));
        QCOMPARE(resumed["steps"].toInt(), 30);
        QCOMPARE(resumed["weights_sha256"].toString(), sha(whole));
    }

    void interruptedRun_savesAllItsSteps() {
        const QString file = at("interrupted.safetensors");
        QProcess process;
        startUntil(process, ring(1'000'000, {"--checkpoint", file, "--checkpoint-every", "10"}), file, 10);
        if (QTest::currentTestFailed()) return;
        ::kill(static_cast<pid_t>(process.processId()), SIGINT);
        QVERIFY(process.waitForFinished(60'000));
        const QJsonObject report = QJsonDocument::fromJson(process.readAllStandardOutput()).object();
        QCOMPARE(report["status"].toString(), "stopped");
        QCOMPARE(stepsIn(file), report["steps"].toInteger());
        compareWithWhole(file);
    }

    void brokenCheckpoint_isRefusedWithTheReason_data() {
        QTest::addColumn<QString>("how");
        QTest::addColumn<QString>("words");
        QTest::newRow("cut") << "cut"
                             << "byte";
        QTest::newRow("changed") << "changed"
                                 << "checksum does not match";
        QTest::newRow("foreign") << "foreign"
                                 << "bytes";
        QTest::newRow("empty") << "empty"
                               << "not a .safetensors file: it has only";
        QTest::newRow("missing") << "missing"
                                 << "no such file";
    }
    void brokenCheckpoint_isRefusedWithTheReason() {
        QFETCH(QString, how);
        QFETCH(QString, words);
        const QString good = at("good.safetensors"), bad = at("bad.safetensors");
        if (!QFile::exists(good)) QCOMPARE(call(ring(3, {"--quiet", "--checkpoint", good})).code, 0);
        QFile file(good);
        QVERIFY(file.open(QIODevice::ReadOnly));
        QByteArray bytes = file.readAll();
        if (how == "cut") bytes.truncate(bytes.size() / 2);
        if (how == "changed") bytes[bytes.size() - 1000] = static_cast<char>(bytes[bytes.size() - 1000] ^ 1);
        if (how == "foreign") bytes = QByteArray(5000, 'x');
        if (how == "empty") bytes.clear();
        QFile::remove(bad);
        if (how != "missing") {
            QFile out(bad);
            QVERIFY(out.open(QIODevice::WriteOnly));
            out.write(bytes);
        }
        const Outcome outcome = call(ring(10, {"--quiet", "--resume", bad}));
        QCOMPARE(outcome.code, 2);
        QVERIFY2(outcome.err.contains("bad.safetensors") && outcome.err.contains(words),
                 qPrintable(outcome.err));
    }

    void impossibleCheckpointOptions_areRefusedBeforeTheRun_data() {
        QTest::addColumn<QStringList>("more");
        QTest::addColumn<QString>("words");
        QTest::newRow("every without a file")
            << QStringList{"--checkpoint-every", "5"} << "5 steps needs --checkpoint FILE";
        QTest::newRow("no folder") << QStringList{"--checkpoint", "/no/such/folder/file"} << "--checkpoint";
        QTest::newRow("sweep") << QStringList{"--sweep", "seed=1,2", "--resume", "x"}
                               << "cannot be combined with --sweep";
        QTest::newRow("another model")
            << QStringList{"--set", R"(model={"kind":"logistic"})", "--resume", "GOOD"}
            << "as in the checkpoint";
        QTest::newRow("another seed") << QStringList{"--set", "seed=99", "--resume", "GOOD"} << "seed";
        QTest::newRow("another seed, processes")
            << QStringList{"--set", "run_on=processes", "--set", "seed=99", "--resume", "GOOD"} << "seed";
    }
    void impossibleCheckpointOptions_areRefusedBeforeTheRun() {
        QFETCH(QStringList, more);
        QFETCH(QString, words);
        const QString good = at("good.safetensors");
        if (!QFile::exists(good)) QCOMPARE(call(ring(3, {"--quiet", "--checkpoint", good})).code, 0);
        more.replaceInStrings("GOOD", good);
        const Outcome outcome = call(ring(10, QStringList{"--quiet"} + more));
        QCOMPARE(outcome.code, 2);
        QVERIFY2(outcome.err.contains(words), qPrintable(outcome.err));
        QCOMPARE(stepsIn(good), 3);
    }
};

RONDO_TEST(TestCheckpoints)

}  // namespace tst_checkpoints

#include "tst_checkpoints.moc"
