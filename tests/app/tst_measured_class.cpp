// What `rondo-cli host` reports about its machines. Loopback has no known rate; tests/rooms/links checks the
// rates.
#include <QRegularExpression>
#include <QTest>

#include "tests/support/programs/programs.h"
#include "tests/support/test_main.h"

namespace tst_measured_class {

using namespace rondo::test;

class TestMeasuredClass : public QObject {
    Q_OBJECT
  private Q_SLOTS:
    void report_describesEachMachineAndItsSimulationTrainsTheSameModel() {
        const QTemporaryDir folder;
        const QString file = folder.filePath("report.json"), simulation = folder.filePath("room.json");
        HostProgram host(
            {"--set", "workers=2", "--set", R"(stop={"steps":4})", "--set", R"(model={"kind":"logistic"})",
             "--set", R"(data={"kind":"digits","train":256,"test":10})"},
            {"--report", file, "--save-simulation", simulation});
        const Program first(host.joining("direct")), second(host.joining("hidden") << "--relay");
        const int code = host.code();
        const QByteArray notes = host.readAllStandardError();
        QVERIFY2(code == 0, notes);

        const QJsonObject report = jsonIn(file);
        const QJsonArray machines = report["machines"].toArray();
        QCOMPARE(machines.size(), 2);
        int unmeasured = 0;
        for (int rank = 0; rank < 2; ++rank) {
            const QJsonValue machine = machines[rank];
            QCOMPARE(machine["rank"].toInt(), rank);
            QCOMPARE(machine["relayed"].toBool(), machine["name"] == "hidden");
            for (const char* key : {"round_trip_ms", "gflops"}) QVERIFY2(machine[key].toDouble() > 0, key);
            if (machine["mbit_per_s"].isNull()) {
                ++unmeasured;
                continue;
            }
            QVERIFY(machine["mbit_per_s"].toDouble() > 0);
            // Behind a relay, the host cannot tell that a worker is on its own computer, so both may get an
            // exact rate. A local worker without a rate of its own gets the host's.
            const bool hasHostsRate = machine["mbit_per_s"] == report["host_link"]["mbit_per_s"];
            QVERIFY2(machine["at_least"].toBool() || machine["relayed"].toBool() || hasHostsRate,
                     QJsonDocument(machines).toJson());
        }
        // A busy CPU can halve a worker's rate. The host then discards that rate, and must say so.
        QCOMPARE(QRegularExpression(R"((\d) unmeasured link)").match(notes).captured(1).toInt(), unmeasured);
        const double modelBytes = 4 * 7850, payload = 4 * 2 * modelBytes;
        const QJsonValue overhead = report["overhead_bytes"];
        QVERIFY(overhead["relaying"].toDouble() >= payload &&
                overhead["relaying"].toDouble() < 1.5 * payload);
        QVERIFY(overhead["evaluations"].toDouble() >= modelBytes);
        QVERIFY(report["predicted"]["step_seconds"].toDouble() > 0);

        Program simulated({"run", simulation, "--json"});
        QVERIFY2(simulated.code() == 0, simulated.readAllStandardError());
        QCOMPARE(simulated.json()["weights_sha256"].toString(), report["weights_sha256"].toString());
    }
};

RONDO_TEST(TestMeasuredClass)

}  // namespace tst_measured_class

#include "tst_measured_class.moc"
