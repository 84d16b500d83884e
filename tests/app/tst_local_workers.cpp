// Workers that a run starts on this computer: how many there are, and how they end.
#include <signal.h>

#include <QJsonArray>
#include <QJsonDocument>
#include <QJsonObject>
#include <QProcess>
#include <QTest>

#include "tests/support/exhaustive.h"
#include "tests/support/programs/programs.h"
#include "tests/support/test_main.h"

namespace tst_local_workers {

using namespace rondo::test;

namespace {

QStringList settings(int workers, int steps) {
    return {"run",   kRuns + "welcome.json",
            "--set", "run_on=processes",
            "--set", "workers=" + QString::number(workers),
            "--set", "batch=4",
            "--set", "data.train=400",
            "--set", "data.test=100",
            "--set", R"(model={"kind":"logistic"})",
            "--set", QString(R"(stop={"steps":%1})").arg(steps),
            "--set", "evaluate_every=5",
            "--json"};
}

/// It has exited, or is a zombie.
bool hasEnded(qint64 process) {
    QFile file(QString("/proc/%1/stat").arg(process));
    if (!file.open(QIODevice::ReadOnly)) return true;
    const QByteArray text = file.readAll();
    return text.isEmpty() || text.mid(text.lastIndexOf(')') + 2, 1) == "Z";
}

/// A run under way, with what it writes to standard error.
struct Running : QProcess {
    explicit Running(const QStringList& arguments, bool isExecuted = false) {
        setReadChannel(StandardError);
        if (isExecuted)
            start(kCli, arguments);
        else
            startCli(*this, arguments);
    }
    ~Running() override {
        kill();
        waitForFinished();
    }
    bool prints(const QString& words) {
        while (!text.contains(words)) {
            if (!canReadLine() && (state() == NotRunning || !waitForReadyRead(60'000))) return false;
            text += QString::fromUtf8(readLine());
        }
        return true;
    }
    /// Stops an endless run after another evaluation.
    bool continuesAndEnds() {
        text.clear();
        if (!prints("test accuracy")) return false;
        terminate();
        return waitForFinished(120'000) && exitCode() == 0;
    }
    /// Its only child is the process that forks them.
    QList<qint64> workers() const {
        const QList<qint64> forkServer = childrenOf(processId());
        return forkServer.size() == 1 ? childrenOf(forkServer.front()) : QList<qint64>();
    }
    QString text;
};

}  // namespace

class TestLocalWorkers : public QObject {
    Q_OBJECT
  private Q_SLOTS:
    void fortyWorkers_allTrain() {
        SKIP_UNLESS_EXHAUSTIVE();
        const Outcome run = call(settings(40, 3));
        QVERIFY2(run.code == 0, qPrintable(run.err));
        const QJsonObject report = run.json();
        QCOMPARE(report["steps"].toInt(), 3);
        const QJsonArray ranks = report["traffic"].toObject()["per_rank"].toArray();
        QCOMPARE(ranks.size(), 40);
        for (const auto& rank : ranks) QVERIFY(rank.toObject()["sent"].toDouble() > 0);
        for (int i = 0; i < 40; ++i)
            QVERIFY2(run.err.contains(QString("worker-%1 is training").arg(i)), qPrintable(run.err));
    }

    void listedLayers_trainAsOnThreads() {
        const QStringList layers{
            "--set", "model.kind=layers", "--set",
            "model.layers=Conv2d(4, 5), ReLU, MaxPool2d(2), norm layer, flatten, dense 16"};
        const Outcome processes = call(settings(2, 3) + layers);
        QVERIFY2(processes.code == 0, qPrintable(processes.err));
        const Outcome threads = call(settings(2, 3) + layers + QStringList{"--set", "run_on=threads"});
        QVERIFY2(threads.code == 0, qPrintable(threads.err));
        QCOMPARE(processes.json()["weights_sha256"], threads.json()["weights_sha256"]);
    }

    void killedWorker_isLeftOut_andTheOthersContinue() {
        Running run(settings(3, 1'000'000));
        QVERIFY2(run.prints("step "), qPrintable(run.text));
        const QList<qint64> workers = run.workers();
        QCOMPARE(workers.size(), 3);
        ::kill(static_cast<pid_t>(workers[1]), SIGKILL);
        QVERIFY2(run.prints(" with 2 workers: "), qPrintable(run.text));
        const QString untilTheLoss = run.text;
        QVERIFY2(run.continuesAndEnds(), qPrintable(run.text));
        const QJsonArray faults = QJsonDocument::fromJson(run.readAllStandardOutput())["faults"].toArray();
        QCOMPARE(faults.size(), 1);
        QCOMPARE(faults[0]["kind"].toString(), QString("kill"));
        QVERIFY2(untilTheLoss.contains(QString("worker-%1 was lost").arg(faults[0]["worker"].toInt())),
                 qPrintable(untilTheLoss));
    }

    /// Whatever the moment: also before they have joined, and before the first step.
    void workerKilledWhileStarting_isLeftOut_data() {
        QTest::addColumn<QString>("after");
        QTest::newRow("as soon as it is there") << "";
        QTest::newRow("as it has joined") << "worker-2 is ready";
        QTest::newRow("as it gets its part") << "worker-2 is training";
    }
    void workerKilledWhileStarting_isLeftOut() {
        SKIP_UNLESS_SAMPLED(3);
        QFETCH(QString, after);
        Running run(settings(3, 1'000'000));
        if (!after.isEmpty()) QVERIFY2(run.prints(after), qPrintable(run.text));
        QList<qint64> workers;
        QTRY_VERIFY_WITH_TIMEOUT((workers = run.workers()).size() == 3, 60'000);
        ::kill(static_cast<pid_t>(workers[2]), SIGKILL);
        QVERIFY2(run.prints(" with 2 workers: "), qPrintable(run.text));
        QVERIFY2(run.continuesAndEnds(), qPrintable(run.text));
    }

    void localRun_listensOnLoopbackOnly_andHidesItsCode_data() {
        QTest::addColumn<QString>("runOn");
        QTest::newRow("processes") << "processes";
        QTest::newRow("gloo") << "gloo";
    }
    void localRun_listensOnLoopbackOnly_andHidesItsCode() {
        SKIP_UNLESS_SAMPLED(2);
        QFETCH(QString, runOn);
        Running run(settings(2, 1'000'000) + QStringList{"--set", "run_on=" + runOn}, true);
        QVERIFY2(run.prints("step "), qPrintable(run.text));
        QSet<QByteArray> sockets;
        for (const qint64 process : QList<qint64>{run.processId()} + run.workers()) {
            QVERIFY(process > 0);
            const QString folder = QString("/proc/%1/fd").arg(process);
            for (const QString& descriptor : QDir(folder).entryList(QDir::Files | QDir::System))
                sockets << QFile::symLinkTarget(folder + '/' + descriptor).section('/', -1).toUtf8();
            // The code that admits workers is in no list of processes.
            QFile arguments(QString("/proc/%1/cmdline").arg(process));
            QVERIFY(arguments.open(QIODevice::ReadOnly));
            const QByteArrayList all = arguments.readAll().split('\0');
            const auto code = all.indexOf("--code");
            QVERIFY(code < 0 || all.value(code + 1) == "-");
        }
        int listening = 0;
        for (const char* table : {"/proc/net/tcp", "/proc/net/tcp6"}) {
            QFile file(table);
            if (!file.open(QIODevice::ReadOnly)) continue;
            for (const QByteArray& line : file.readAll().split('\n')) {
                const QByteArrayList words = line.simplified().split(' ');
                if (words.value(3) != "0A" || !sockets.contains("socket:[" + words.value(9) + "]")) continue;
                ++listening;
                QVERIFY2(words[1].startsWith("0100007F:"), line);
            }
        }
        QVERIFY(listening >= 1);
    }

    void workers_endWithTheProcessThatStartedThem_data() {
        QTest::addColumn<int>("signal");
        QTest::newRow("stopped") << SIGINT;
        QTest::newRow("killed") << SIGKILL;
    }
    void workers_endWithTheProcessThatStartedThem() {
        SKIP_UNLESS_ROW("killed");
        QFETCH(int, signal);
        Running run(settings(3, 1'000'000));
        QVERIFY2(run.prints("step "), qPrintable(run.text));
        const QList<qint64> all = childrenOf(run.processId()) + run.workers();
        QCOMPARE(all.size(), 4);
        ::kill(static_cast<pid_t>(run.processId()), signal);
        QVERIFY(run.waitForFinished(120'000));
        for (const qint64 process : all) QTRY_VERIFY_WITH_TIMEOUT(hasEnded(process), 60'000);
    }
};

RONDO_TEST(TestLocalWorkers)

}  // namespace tst_local_workers

#include "tst_local_workers.moc"
