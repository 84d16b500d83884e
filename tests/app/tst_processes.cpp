// Runs whose ranks are processes, started and joined from the command line.
#include <signal.h>

#include <QJsonDocument>
#include <QJsonObject>
#include <QProcess>
#include <QTest>

#include "tests/support/exhaustive.h"
#include "tests/support/programs/programs.h"
#include "tests/support/reserved_port.h"
#include "tests/support/test_main.h"

namespace tst_processes {

using namespace rondo::test;

namespace {

const QStringList kModes{"threads", "processes", "gloo"};

/// What a program writes to standard error.
struct ErrorText {
    Program& program;
    QString text = {};
    bool has(const QString& words) {
        program.setReadChannel(QProcess::StandardError);
        while (!text.contains(words)) {
            const QByteArray more = program.readAllStandardError();
            text += QString::fromUtf8(more);
            if (more.isEmpty() && !program.waitForReadyRead(60'000)) return false;
        }
        return true;
    }
};

QString freePlace() {
    return "127.0.0.1:" + QString::number(reservedPort());
}

QStringList small(const QString& algorithm, const QString& runOn) {
    return smallRun(algorithm, "50,40,30,20", {"--set", "run_on=" + runOn});
}

}  // namespace

class TestProcesses : public QObject {
    Q_OBJECT
  private Q_SLOTS:
    void weightsAndTraffic_equalThoseOfThreads_data() { algorithmRows(); }
    void weightsAndTraffic_equalThoseOfThreads() {
        SKIP_UNLESS_SAMPLED(4);
        QFETCH(QString, algorithm);
        const QJsonObject threads = call(small(algorithm, "threads")).json();
        QCOMPARE(threads["status"].toString(), QString("finished"));
        const Outcome processes = call(small(algorithm, "processes"));
        QCOMPARE(processes.code, 0);
        QCOMPARE(processes.json()["weights_sha256"], threads["weights_sha256"]);
        QCOMPARE(processes.json()["traffic"].toObject()["payload_bytes"],
                 threads["traffic"].toObject()["payload_bytes"]);
        QCOMPARE(processes.json()["history"].toArray().size(), threads["history"].toArray().size());
        const Outcome gloo = call(small(algorithm, "gloo"));
        QCOMPARE(gloo.code, 0);
        compareUpToRounding(gloo.json(), threads);
    }

    void asyncServer_finishesInEveryWayOfRunningIt() {
        SKIP_UNLESS_EXHAUSTIVE();
        for (const QString& mode : kModes) {
            const Outcome run = call(small(R"({"kind":"parameter_server","mode":"async"})", mode));
            QCOMPARE(run.code, 0);
            QCOMPARE(run.json()["status"].toString(), QString("finished"));
            QCOMPARE(run.json()["steps"].toInt(), 12);
        }
    }

    void processes_answerRequestsAsThreadsDo_data() {
        QTest::addColumn<QString>("serving");
        QTest::addColumn<QString>("runOn");
        QTest::newRow("replicas") << "replicas"
                                  << "processes";
        QTest::newRow("stages") << "pipeline"
                                << "processes";
        QTest::newRow("shared layers") << "tensor"
                                       << "processes";
        QTest::newRow("stages over Gloo") << "pipeline"
                                          << "gloo";
        QTest::newRow("shared layers over Gloo") << "tensor"
                                                 << "gloo";
    }
    void processes_answerRequestsAsThreadsDo() {
        SKIP_UNLESS_SAMPLED(5);
        QFETCH(QString, serving);
        QFETCH(QString, runOn);
        const auto served = [&](const QString& where) {
            return call({"run",    "welcome",
                         "--json", "--quiet",
                         "--set",  "task=serve",
                         "--set",  "workers=2",
                         "--set",  "serving.kind=" + serving,
                         "--set",  "model.kind=mlp",
                         "--set",  "data.test=200",
                         "--set",  "data.train=50",
                         "--set",  "requests.count=300",
                         "--set",  "requests.per_second=5000",
                         "--set",  "run_on=" + where});
        };
        const Outcome processes = served(runOn), threads = served("threads");
        QVERIFY2(processes.code == 0, qPrintable(processes.err));
        QCOMPARE(processes.json()["answered"].toInt(), 300);
        QCOMPARE(processes.json()["test_accuracy"], threads.json()["test_accuracy"]);
        QCOMPARE(processes.json()["traffic"].toObject()["payload_bytes"],
                 threads.json()["traffic"].toObject()["payload_bytes"]);
    }

    void machinesJoinWithTheHostsLine_andTrain() {
        HostProgram host({"--set", "workers=2", "--set", "stop={\"steps\":12}", "--set", "data.train=600"},
                         {"--quiet"});
        QVERIFY2(host.code6.size() == 19, qPrintable(host.code6));
        Program first(host.joining("desk-1")), second(host.joining("desk-2"));
        QCOMPARE(host.code(), 0);
        QCOMPARE(first.code(), 0);
        QCOMPARE(second.code(), 0);
    }

    void host_reportsHowManyWorkersAreMissing() {
        const QStringList settings{"--set", "workers=2",     "--set", "stop={\"steps\":2}",
                                   "--set", "data.train=100"};
        HostProgram host(settings);
        ErrorText errors{host};
        QVERIFY2(errors.has("0 of 2 workers ready"), qPrintable(errors.text));
        {
            Program first(host.joining("desk-1"));
            QVERIFY2(errors.has("1 of 2 workers ready, waiting for 1 more"), qPrintable(errors.text));
            errors.text.clear();
        }
        QVERIFY2(errors.has("0 of 2 workers ready"), qPrintable(errors.text));

        const QString place = freePlace();
        Program json(
            QStringList{"host", kRuns + "welcome.json", "--listen", place, "--json", "--code", "K7M-Q2X"} +
            settings);
        ErrorText lines{json};
        QVERIFY2(lines.has(R"({"news":"awaits","ready":0,"workers":2,"missing":2})"), qPrintable(lines.text));
        const QStringList join{"worker", "--join", place, "--code", "k7mq2x", "--name"};
        Program first(join + QStringList{"desk-1"});
        QVERIFY2(lines.has(R"({"news":"awaits","ready":1,"workers":2,"missing":1})"), qPrintable(lines.text));
        Program second(join + QStringList{"desk-2"});
        QCOMPARE(json.code(), 0);
        QCOMPARE(json.json()["steps"].toInt(), 2);
    }

    void restartedHost_isJoinedByWaitingWorkers_data() {
        QTest::addColumn<bool>("secure");
        QTest::newRow("ws") << false;
        QTest::newRow("wss") << true;
    }
    void restartedHost_isJoinedByWaitingWorkers() {
        SKIP_UNLESS_SAMPLED(2);
        QFETCH(bool, secure);
        const QTemporaryDir state;
        qputenv("XDG_STATE_HOME", state.path().toUtf8());
        const QString place = freePlace();
        const QStringList settings{"--set", "workers=2",     "--set", "stop={\"steps\":2}",
                                   "--set", "data.train=100"};
        const QStringList options = secure ? QStringList{"--quiet"} : QStringList{"--plain", "--quiet"};
        auto host = std::make_unique<HostProgram>(settings, options, QString(), place);
        const QString code = host->code6;
        Program first(host->joining("desk-1"));
        ErrorText errors{first};
        QVERIFY2(errors.has("joined as desk-1"), qPrintable(errors.text));
        const QFileInfoList kept = QDir(state.filePath("rondo")).entryInfoList(QDir::Files);
        QCOMPARE(kept.size(), 1);
        QCOMPARE(kept[0].permissions() & ~(QFile::ReadUser | QFile::WriteUser),
                 QFile::ReadOwner | QFile::WriteOwner);
        host.reset();  // killed

        HostProgram again(settings, options, {}, place);
        QCOMPARE(again.code6, code);
        Program second(again.joining("desk-2"));
        QCOMPARE(again.code(), 0);
        QCOMPARE(first.code(), 0);
        QCOMPARE(second.code(), 0);
        // The class is over: the next one has a code of its own.
        QVERIFY(QDir(state.filePath("rondo")).isEmpty(QDir::Files));
        HostProgram next(settings, options, {}, place);
        QVERIFY(next.code6 != code);
        qunsetenv("XDG_STATE_HOME");
    }

    void restartedHostWithAnotherCode_isNamedAsTheReason() {
        const QTemporaryDir state;
        qputenv("XDG_STATE_HOME", state.path().toUtf8());
        const QString place = freePlace();
        const QStringList settings{"--set", "workers=2"};
        auto host = std::make_unique<HostProgram>(settings, QStringList{"--quiet", "--code", "K7M-Q2X"},
                                                  QString(), place);
        QCOMPARE(host->code6.left(8), QString("K7M-Q2X-"));
        Program first(host->joining("desk-1"));
        ErrorText errors{first};
        QVERIFY2(errors.has("joined as desk-1"), qPrintable(errors.text));
        host.reset();
        HostProgram again(settings, {"--quiet", "--code", "222-222"}, {}, place);
        QCOMPARE(first.code(), 1);
        QVERIFY2(errors.has("different join code"), qPrintable(errors.text));
        qunsetenv("XDG_STATE_HOME");
    }

    void workerWithAWrongCode_isRefusedWithTheReason() {
        HostProgram host({"--set", "workers=1"}, {"--quiet"});
        QStringList arguments = host.joining("stranger");
        arguments[4] = host.code6 == "222-222" ? "333-333" : "222-222";
        const Outcome stranger = call(arguments);
        QVERIFY(stranger.code > 0);
        QVERIFY2(stranger.err.contains("code"), qPrintable(stranger.err));
    }

    // The file is where the host is; its path means nothing elsewhere.
    void workers_getTheSamplesOfTheHostsFile() {
        const QTemporaryDir folder, elsewhere;
        QFile text(folder.filePath("words.txt"));
        QVERIFY(text.open(QIODevice::WriteOnly));
        for (int i = 0; i < 400; ++i) text.write("the quick brown fox jumps over the lazy dog. ");
        text.close();
        const QStringList settings{"--set", "workers=2",
                                   "--set", "stop={\"steps\":6}",
                                   "--set", "evaluate_every=0",
                                   "--set", R"(data={"kind":"text","path":"words.txt"})",
                                   "--set", R"(model={"kind":"transformer","width":8,"heads":2,"layers":1})"};
        HostProgram host(settings, {"--report", folder.filePath("report.json")}, folder.path());
        Program first(host.joining("desk-1"), elsewhere.path()),
            second(host.joining("desk-2"), elsewhere.path());
        QCOMPARE(host.code(), 0);
        QFile report(folder.filePath("report.json"));
        QVERIFY(report.open(QIODevice::ReadOnly));
        Program threads(
            QStringList{"run", kRuns + "welcome.json", "--json", "--set", "run_on=threads"} + settings,
            folder.path());
        QCOMPARE(threads.code(), 0);
        QCOMPARE(QJsonDocument::fromJson(report.readAll()).object()["weights_sha256"],
                 threads.json()["weights_sha256"]);
    }

    void viewer_recordsTheWholeRun() {
        const QTemporaryDir folder;
        const QString recording = folder.filePath("seen.rondo");
        HostProgram host({"--set", "workers=1", "--set", "stop={\"steps\":12}", "--set", "data.train=600"},
                         {"--quiet"});
        Program viewer({"watch", "--join", host.url, "--code", host.code6, "--record", recording});
        // The viewer has joined when its file has the beginning of a stream.
        QTRY_VERIFY_WITH_TIMEOUT(QFileInfo(recording).size() > 0, 60'000);
        Program worker(host.joining("desk-1"));
        QCOMPARE(host.code(), 0);
        QCOMPARE(viewer.code(), 0);
        const Outcome replayed = call({"replay", recording, "--json"});
        QCOMPARE(replayed.json()["status"].toString(), QString("finished"));
        QCOMPARE(replayed.json()["steps"].toInt(), 12);
    }

    void failedRun_savesItsLastCompleteModel_besideAnEarlierOne() {
        SKIP_UNLESS_EXHAUSTIVE();
        const QTemporaryDir folder;
        // The run gives up instead of going back to the evaluation of step 4 a fourth time.
        QStringList kills;
        for (const int step : {4, 5, 6, 7})
            kills << QString(R"({"kind":"kill","worker":1,"at_step":%1})").arg(step);
        const QStringList run = small(R"({"kind":"zero","stage":3})", "processes") +
                                QStringList{"--set", "faults=[" + kills.join(',') + "]", "--weights",
                                            folder.filePath("w.safetensors")};
        for (const QString name : {"w.safetensors", "w-step-4.safetensors"}) {
            const Outcome outcome = call(run);
            QCOMPARE(outcome.code, 1);
            QVERIFY2(outcome.err.contains("from step 4, is saved in " + folder.filePath(name)),
                     qPrintable(outcome.err));
            QVERIFY(QFileInfo(folder.filePath(name)).size() > 0);
        }
    }

    void trafficCurve_endsAtTheTotal_afterARecovery_data() {
        QTest::addColumn<QString>("algorithm");
        QTest::newRow("a rollback") << R"({"kind":"pipeline"})";
        QTest::newRow("too few for the backup workers") << R"({"kind":"parameter_server","backup":2})";
        QTest::newRow("a smaller ring") << R"({"kind":"all_reduce"})";
    }
    void trafficCurve_endsAtTheTotal_afterARecovery() {
        QFETCH(QString, algorithm);
        const Outcome run = call(small(algorithm, "processes") +
                                 QStringList{"--set", "workers=3", "--set", R"(stop={"steps":10})", "--set",
                                             "evaluate_every=0", "--set",
                                             R"(faults=[{"kind":"kill","worker":1,"at_step":7}])"});
        QVERIFY2(run.code == 0, qPrintable(run.err));
        const QJsonObject report = run.json();
        const double total = report["traffic"]["payload_bytes"].toDouble();
        const double curve = report["history"].toArray().last()["payload_bytes"].toDouble();
        // A backup worker's last push may come after the last step.
        QVERIFY2(curve <= total && curve >= (algorithm.contains("backup") ? 0.8 : 1) * total,
                 qPrintable(QString("%1 of %2").arg(curve).arg(total)));
    }

    void lostStage_isAwaitedForAsLongAsTheOptionSays() {
        HostProgram host({"--set", "workers=2", "--set", R"(stop={"steps":1000000})", "--set",
                          R"(algorithm={"kind":"pipeline"})", "--set", "data.train=600", "--set",
                          "data.test=100", "--set", "evaluate_every=5"},
                         {"--wait-for-machines", "2"});
        Program first(host.joining("desk-1")), victim(host.joining("desk-2"));
        ErrorText errors{host};
        QVERIFY(errors.has("step "));
        ::kill(static_cast<pid_t>(victim.processId()), SIGKILL);
        QVERIFY2(errors.has("waits up to 2 s for 1 worker"), qPrintable(errors.text));
        QCOMPARE(host.code(), 1);
    }

    void latecomer_provesItsLinkBeforeItTrains() {
        HostProgram host({"--set", "workers=2", "--set", R"(stop={"steps":1000000})", "--set",
                          "data.train=600", "--set", "data.test=100", "--set", "evaluate_every=5"});
        Program first(host.joining("desk-1")), second(host.joining("desk-2"));
        ErrorText errors{host};
        QVERIFY(errors.has("step "));
        const Program late(host.joining("laptop") << "--relay");
        QVERIFY2(errors.has("laptop is training"), qPrintable(errors.text));
        QVERIFY2(errors.text.left(errors.text.indexOf("laptop is training"))
                         .contains("laptop is testing its link") &&
                     !errors.text.contains("held back"),
                 qPrintable(errors.text));
        host.terminate();
        QCOMPARE(host.code(), 0);
    }

    void killedWorker_isLeftOut_andTheOthersFinish() {
        HostProgram host({"--set", "workers=3", "--set", "stop={\"steps\":1000000}", "--set",
                          "data.train=600", "--set", "data.test=100", "--set", "evaluate_every=5"});
        Program first(host.joining("desk-1")), second(host.joining("desk-2")), victim(host.joining("desk-3"));
        // After the first evaluation all three are training.
        QByteArray errors;
        QTRY_VERIFY_WITH_TIMEOUT((errors += host.readAllStandardError()).contains("step "), 60'000);
        ::kill(static_cast<pid_t>(victim.processId()), SIGKILL);
        QTRY_VERIFY_WITH_TIMEOUT((errors += host.readAllStandardError()).contains(" with 2 workers: "),
                                 60'000);
        QVERIFY2(errors.contains("desk-3"), errors);
        host.terminate();  // ends the run at the next border, with a report
        QCOMPARE(host.code(), 0);
    }
};

RONDO_TEST(TestProcesses)

}  // namespace tst_processes

#include "tst_processes.moc"
