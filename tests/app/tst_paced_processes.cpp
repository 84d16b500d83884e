// Real processes that are slowed down to a cluster. How close their times come is measured by `bench paced`.
#include <QJsonObject>
#include <QTemporaryDir>
#include <QTest>

#include "tests/support/exhaustive.h"
#include "tests/support/programs/programs.h"
#include "tests/support/test_main.h"

namespace tst_paced_processes {

using namespace rondo::test;

namespace {

QStringList run(const QStringList& settings) {
    QStringList arguments{"run", kRuns + "welcome.json", "--json"};
    const QStringList small{"workers=3",
                            "batch=12",
                            "data.train=360",
                            "data.test=60",
                            "evaluate_every=0",
                            R"(stop={"steps":3})",
                            R"(model={"kind":"mlp","hidden":[16,16]})",
                            R"(cluster={"device_gflops":0.05,"link":{"gbit_per_s":0.05}})"};
    for (const QString& setting : small + settings) arguments << "--set" << setting;
    return arguments;
}

const QStringList kSlowed{"run_on=processes", "cluster.paced=true", "cluster.shaped=true"};
const QString kFedAvg = R"(algorithm={"kind":"federated","clients":6,"fraction":0.5})";
const QString kSites =
    R"(cluster.sites=[{"name":"a","workers":[0,2],"gbit_per_s":0.02},{"name":"b","workers":[1]}])";

}  // namespace

class TestPacedProcesses : public QObject {
    Q_OBJECT
  private Q_SLOTS:
    void aKilledWorker_isReplacedAfterTheFaultsDuration() {
        const QString kill = R"(faults=[{"kind":"kill","worker":1,"at_step":2,"for_seconds":0.01}])";
        QProcess process;
        process.setProcessChannelMode(QProcess::MergedChannels);
        startCli(process, run(kSlowed + QStringList{kill, "stop.steps=1000000"}));
        QString said;
        const auto hasGrown = [&] {
            return (said += process.readAll()).contains("with 3 workers: worker-3 joined");
        };
        QTRY_VERIFY2_WITH_TIMEOUT(hasGrown(), qPrintable(said), 120'000);
        QVERIFY2(said.contains("with 2 workers: worker-1 was killed"), qPrintable(said));
        process.terminate();
        QVERIFY(process.waitForFinished());
        QCOMPARE(call(run({kill, "run_on=simulated"})).code, 2);
    }

    void pacedRun_hasTheWeightsAndThePredictionOfItsSimulation_data() {
        QTest::addColumn<QStringList>("settings");
        const QString pipeline = R"(algorithm={"kind":"pipeline","schedule":"zb_h1","micro_batches":4})";
        QTest::newRow("ring") << QStringList{};
        QTest::newRow("server") << QStringList{R"(algorithm={"kind":"parameter_server"})"};
        QTest::newRow("gossip") << QStringList{R"(algorithm={"kind":"gossip"})"};
        QTest::newRow("FedAvg") << QStringList{kFedAvg};
        QTest::newRow("ZeRO") << QStringList{R"(algorithm={"kind":"zero","stage":3})", "accumulation=2"};
        QTest::newRow("pipeline") << QStringList{pipeline};
        QTest::newRow("fixed times") << QStringList{
            pipeline, R"(cluster.times={"forward_ms":3,"backward_input_ms":3,"message_ms":1})"};
        QTest::newRow("split by speed")
            << QStringList{"batch_split=speed", R"(cluster.overrides=[{"worker":1,"speed":0.5}])"};
        QTest::newRow("compression") << QStringList{R"(compression={"kind":"top_k"})", "accumulation=3"};
        QTest::newRow("slow link") << QStringList{R"(algorithm={"kind":"parameter_server"})",
                                                  "cluster.link.sharing=auto",
                                                  R"(cluster.overrides=[{"worker":1,"gbit_per_s":0.01}])"};
        QTest::newRow("FedAvg on a fair link") << QStringList{kFedAvg, "cluster.link.sharing=fair"};
        QTest::newRow("costs") << QStringList{R"(compression={"kind":"sign"})",
                                              "cluster.compression_cost=0.1"};
    }
    void pacedRun_hasTheWeightsAndThePredictionOfItsSimulation() {
        SKIP_UNLESS_SAMPLED(3);
        QFETCH(QStringList, settings);
        const Outcome simulated = call(run(settings + QStringList{"run_on=simulated"}));
        const Outcome paced = call(run(settings + kSlowed));
        QVERIFY2(simulated.code == 0, qPrintable(simulated.err));
        QVERIFY2(paced.code == 0, qPrintable(paced.err));
        QCOMPARE(paced.json()["weights_sha256"], simulated.json()["weights_sha256"]);
        QCOMPARE(paced.json()["predicted"].toObject()["seconds"].toDouble(),
                 simulated.json()["predicted"].toObject()["seconds"].toDouble(-1));
        // No load can make it faster than its sleeps.
        QVERIFY(paced.json()["seconds"].toDouble() > 0.8 * simulated.json()["seconds"].toDouble());
    }

    void processes_shareUplinksAndMedia_data() {
        QTest::addColumn<QStringList>("settings");
        const QString server = R"(algorithm={"kind":"parameter_server"})", fair = "cluster.link.sharing=fair";
        const QStringList racks{fair, "workers=4", R"(cluster.groups={"size":2,"gbit_per_s":0.02})"};
        QTest::newRow("server") << QStringList{server, kSites};
        QTest::newRow("clients") << QStringList{kFedAvg, kSites, "workers=6", "algorithm.fraction=1",
                                                R"(cluster.overrides=[{"worker":4,"speed":0.5}])"};
        QTest::newRow("medium") << QStringList{kSites, "cluster.sites.0.medium_gbit_per_s=0.02"};
        QTest::newRow("server in a site")
            << QStringList{server, kSites, "cluster.server_site=b", "cluster.sites.1.gbit_per_s=0.01"};
        QTest::newRow("racks") << racks + QStringList{R"(algorithm={"kind":"gossip","graph":"full"})"};
    }
    void processes_shareUplinksAndMedia() {
        SKIP_UNLESS_SAMPLED(2);
        QFETCH(QStringList, settings);
        settings << "cluster.device_gflops=1";
        const Outcome simulated = call(run(settings + QStringList{"run_on=simulated"}));
        const Outcome paced = call(run(settings + kSlowed));
        QVERIFY2(simulated.code == 0 && paced.code == 0, qPrintable(simulated.err + paced.err));
        QCOMPARE(paced.json()["weights_sha256"], simulated.json()["weights_sha256"]);
        QCOMPARE(paced.json()["traffic"].toObject()["sites"],
                 simulated.json()["traffic"].toObject()["sites"]);
        // No load can make it faster than its links. If each message had them to itself, it would be.
        QVERIFY(paced.json()["seconds"].toDouble() > 0.8 * simulated.json()["seconds"].toDouble());
    }

    void slowMotion_changesOnlyTheWallClock_data() {
        QTest::addColumn<double>("factor");
        QTest::addColumn<QString>("algorithm");
        QTest::newRow("slower") << 10.0 << R"(algorithm={"kind":"parameter_server"})";
        QTest::newRow("faster") << 0.01 << R"(algorithm={"kind":"all_reduce"})";
        QTest::newRow("federated") << 2.0 << kFedAvg;
    }
    void slowMotion_changesOnlyTheWallClock() {
        QFETCH(double, factor);
        QFETCH(QString, algorithm);
        QTemporaryDir folder;
        const QString recording = folder.filePath("run.rondo");
        const QStringList settings{algorithm,
                                   QString("cluster.device_gflops=%1").arg(factor < 1 ? 0.001 : 0.05)};
        const QJsonObject simulated = call(run(settings + QStringList{"run_on=simulated"})).json();
        const Outcome outcome =
            call(run(settings + kSlowed + QStringList{QString("cluster.slow_motion=%1").arg(factor)})
                 << "--record" << recording);
        QVERIFY2(outcome.code == 0, qPrintable(outcome.err));
        const QJsonObject report = outcome.json();
        QCOMPARE(report["weights_sha256"], simulated["weights_sha256"]);
        // These bounds hold under any load.
        const double seconds = report["seconds"].toDouble();
        QVERIFY(seconds > 0.8 * simulated["seconds"].toDouble() &&
                report["wall_seconds"].toDouble() > factor * seconds);

        const QStringList rows = call({"export", recording, "--to", "csv", "--table", "spans", "--out", "-"})
                                     .out.trimmed()
                                     .split('\n');
        QVERIFY(rows.filter("forward").size() >= 9);  // no event was refused as lying in the future
        const QStringList curve =
            call({"export", recording, "--to", "csv", "--out", "-"}).out.trimmed().split('\n');
        const double end = curve.last().split(',')[curve.first().split(',').indexOf("seconds")].toDouble();
        QVERIFY(end > 0.8 * simulated["seconds"].toDouble() &&
                factor * end < report["wall_seconds"].toDouble());
    }

    void speedsThatNoComputerReaches_areNotPassedOffAsKept() {
        const Outcome outcome =
            call(run(kSlowed + QStringList{"cluster.device_gflops=1e6", "cluster.link.gbit_per_s=1e5",
                                           "cluster.link.latency_us=0", "stop.steps=10"}));
        QVERIFY2(outcome.code == 0, qPrintable(outcome.err));
        const QJsonObject bottleneck = outcome.json()["bottleneck"].toObject();
        QCOMPARE(bottleneck["kind"].toString(), QString("cpu"));
        QVERIFY(bottleneck["text"].toString().startsWith("This PC cannot keep up"));
    }

    void impossibleSettings_areRefusedWithTheirCause_data() {
        QTest::addColumn<QStringList>("settings");
        QTest::addColumn<QString>("cause");
        QTest::newRow("threads") << QStringList{"run_on=threads", "cluster.paced=true"}
                                 << "cluster.paced: pacing needs run_on processes";
        QTest::newRow("clients share a process")
            << kSlowed + QStringList{kFedAvg, "workers=2"} << "workers: 2, expected at least 3";
        QTest::newRow("clients with a memory share one")
            << kSlowed + QStringList{kFedAvg, "algorithm.correction=scaffold"}
            << "workers: 3, expected at least 6";
        QTest::newRow("no motion") << kSlowed + QStringList{"cluster.slow_motion=0"} << "cluster.slow_motion";
        QTest::newRow("a relay") << kSlowed +
                                        QStringList{"cluster.link.sharing=fair",
                                                    R"(cluster.overrides=[{"worker":1,"relayed":true}])"}
                                 << "cannot relay a worker's messages";
        QTest::newRow("clients in sites")
            << kSlowed + QStringList{kFedAvg, kSites} << "workers: 3, expected at least 6";
        QTest::newRow("message time without shaping")
            << QStringList{"run_on=processes", "cluster.paced=true", "cluster.times.message_ms=1"}
            << "needs cluster.shaped";
    }
    void impossibleSettings_areRefusedWithTheirCause() {
        QFETCH(QStringList, settings);
        QFETCH(QString, cause);
        const Outcome outcome = call(run(settings));
        QCOMPARE(outcome.code, 2);
        QVERIFY2(outcome.err.contains(cause), qPrintable(outcome.err));
    }
};

RONDO_TEST(TestPacedProcesses)

}  // namespace tst_paced_processes

#include "tst_paced_processes.moc"
