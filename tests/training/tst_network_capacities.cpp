// Server links, uplinks, relays and shared media, against times worked out by hand; and classes that become
// such clusters.
#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>

#include "engine/account/step_formula.h"
#include "engine/base/json/json_fields.h"
#include "engine/diagnosis/diagnosis.h"
#include "engine/results/simulated_class.h"
#include "engine/training/coordinator/class_findings.h"
#include "tests/support/message_facts.h"
#include "tests/support/runs/small_runs.h"
#include "tests/support/test_main.h"

namespace tst_network_capacities {

using namespace rondo;
using namespace rondo::test;

/// The seconds in which the model's 7,850 parameters cross a link of 1 Mbit/s.
constexpr double kTransfer = 7850 * 32 / 1e6;

const QString kFair = " cluster.link.sharing=fair", kServer = " algorithm.kind=parameter_server",
              kFastServer = " cluster.server_link.gbit_per_s=0.01",
              kFedAvg = R"( algorithm={"kind":"federated","clients":3,"fraction":1} stop={"rounds":4})";

/// Three workers on such links, whose computation takes no time.
ResolvedRun runWith(const QString& changes) {
    auto settings =
        boost::json::parse(R"({"run_on": "simulated", "workers": 3, "batch": 8, "evaluate_every": 0,
        "data": {"kind": "digits", "train": 240, "test": 10}, "model": {"kind": "logistic"}, "stop": {"steps": 4},
        "cluster": {"device_gflops": 1000, "link": {"latency_us": 0, "gbit_per_s": 0.001}}})");
    for (const QString& change : changes.split(' ', Qt::SkipEmptyParts))
        settings = *withAssignment(settings, change.toStdString());
    const auto run = resolvedRunFrom(settings);
    if (!run) throw BadInput(run.problems());
    return *run;
}

/// Three desks on links of about 20 Mbit/s, with the noise of a measurement.
MeasuredClass desks() {
    return {.machines = {{"ada", 19, 19, false, 0.2, 10},
                         {"bo", 20, 20, false, 0.3, 11},
                         {"cy", 21, 21, false, 0.1, 9}},
            .host = {"", 20, 20}};
}

QString causeOn(const MeasuredClass& measured, const QString& changes) {
    const Prediction prediction =
        predictOnClass({}, runWith("run_on=class cluster={} " + changes), measured, {});
    return QString::fromStdString(prediction.delay.value().cause);
}

class TestNetworkCapacities : public QObject {
    Q_OBJECT
  private Q_SLOTS:
    void step_takesWhatItsNarrowestCapacityAllows_data() {
        QTest::addColumn<QString>("changes");
        QTest::addColumn<double>("transfers");
        QTest::newRow("three pushes, then three replies") << kServer + kFair << 6.0;
        QTest::newRow("a fast server serves all at once") << kServer + kFair + kFastServer << 2.0;
        QTest::newRow("a slow server") << kServer + kFair + " cluster.server_link.gbit_per_s=0.0005" << 12.0;
        QTest::newRow("a tree with a fast root")
            << kFair + R"( algorithm.collective=tree cluster.overrides=[{"worker":0,"gbit_per_s":1}])" << 2.0;
        QTest::newRow("a ring on a medium") << kFair + " cluster.medium_gbit_per_s=0.001" << 4.0;
        QTest::newRow("a relay stores and forwards")
            << kFair + kFastServer + R"( workers=2 cluster.overrides=[{"worker":1,"relayed":true}])" << 2.0;
        QTest::newRow("two workers share each uplink")
            << kServer + kFair + kFastServer +
                   R"( workers=4 cluster.racks={"size":2,"gbit_per_s":0.001,"latency_us":0})"
            << 4.0;
        QTest::newRow("a federated server like its clients") << kFedAvg << 6.0;
        QTest::newRow("the same with fifo") << kFedAvg + " cluster.link.sharing=fifo" << 4.0;
        QTest::newRow("a fast federated server") << kFedAvg + kFastServer << 2.0;
        QTest::newRow("120 clients") << kFedAvg + kFastServer + " algorithm.clients=120 batch=2" << 24.0;
        QTest::newRow("two clients on each worker")
            << kFedAvg + kFastServer + " algorithm.clients=6 cluster.clients_on_workers=true" << 4.0;
    }
    void step_takesWhatItsNarrowestCapacityAllows() {
        QFETCH(QString, changes);
        QFETCH(double, transfers);
        const ResolvedRun run = runWith(changes);
        const Report report = train(run.spec()).report;
        compareClosely(report.seconds, 4 * transfers * kTransfer, 0.01, "simulated");
        compareClosely(predict(run).seconds.value(), 4 * transfers * kTransfer, 0.01, "predicted");
        RunSpec plain = run.spec();
        plain.cluster = {};
        QCOMPARE(report.weightsSha256, trainOnce(plain).report.weightsSha256);
    }

    void fasterServerLink_helpsInEveryMode() {
        for (const QString& sharing : {QString(), kFair})
            for (const QString& strategy :
                 {kServer, kServer + " algorithm.mode=async", kServer + " algorithm.mode=stale",
                  kServer + " algorithm.backup=1", kFedAvg + " algorithm.clients=6",
                  kFedAvg + " algorithm.clients=6 algorithm.buffer=4"}) {
                const QString changes = "workers=6" + sharing + strategy;
                const double slow =
                    train(runWith(changes + " cluster.server_link.gbit_per_s=0.001").spec()).report.seconds;
                const double fast = train(runWith(changes + kFastServer).spec()).report.seconds;
                QVERIFY2(fast < slow / 1.5 && fast > 5 * kTransfer,
                         qPrintable(changes + QString(": %1, %2").arg(slow).arg(fast)));
            }
    }

    void asynchronousServer_usesBothDirectionsOfItsLink() {
        for (const int factor : {1, 2}) {
            const QString link = QString(" cluster.server_link.gbit_per_s=%1").arg(factor * 0.001);
            const Report report =
                train(runWith("workers=8 stop.steps=30" + kFair + kServer + " algorithm.mode=async" + link)
                          .spec())
                    .report;
            compareClosely(report.seconds / 30, 8 * kTransfer / factor, 0.15, "step");
        }
    }

    void treeWithALargeModel_keepsItsLogarithmicTime() {
        const ResolvedRun run = runWith(
            kFair +
            R"( workers=8 algorithm.collective=tree model={"kind":"logistic","weights":"modelled","megabytes":10})");
        compareClosely(train(run.spec()).report.seconds / 4, 2 * 3 * 80, 0.01, "step");
    }

    void treeAcrossRacks_takesTheTimeOfItsFormula() {
        const ResolvedRun run = runWith(
            "cluster.link.sharing=fifo "
            R"(workers=8 algorithm.collective=tree cluster.racks={"size":4,"gbit_per_s":0.0002,"latency_us":0})");
        const std::string equation = stepFormulaOf(run, predict(run)).value().equation;
        QVERIFY2(equation.find("4(α + S/β) + 2(α' + S/β')") != std::string::npos, equation.c_str());
        QVERIFY2(equation.ends_with("= 3.52\u00a0s"), equation.c_str());
        compareClosely(train(run.spec()).report.seconds / 4, (4 + 2 * 5) * kTransfer, 0.01, "step");
    }

    void simulatedClass_hasOverridesOnlyForOutliers() {
        MeasuredClass measured = desks();
        const RunSpec real = runWith("run_on=class cluster={}").spec();
        QVERIFY(simulatedClass(real, measured).cluster.overrides.empty());
        QCOMPARE(assumptionsOfSimulation(real, measured), std::string());
        measured.machines[0].upMbitPerS = measured.machines[0].downMbitPerS = 5;
        const RunSpec spec = *parseRunSpec(toText(simulatedClass(real, measured)));
        QCOMPARE(spec.cluster.overrides, (std::vector<WorkerOverride>{{.worker = 0, .gbitPerS = 0.005}}));
        compareClosely(train(spec).report.seconds / 4, 4.0 / 3 * kTransfer / 5, 0.05, "the ring's step");
        QVERIFY(onMachines(spec).spec.cluster == ClusterSpec{});

        measured.machines[0] = {"old"};
        QVERIFY(simulatedClass(real, measured).cluster.overrides.empty());
        QCOMPARE(assumptionsOfSimulation(real, measured),
                 std::string("The median link stands in for 1 unmeasured link."));
    }

    void simulatedClass_saysWhichLinksMayBeFaster() {
        MeasuredClass measured = desks();
        const RunSpec real = runWith("run_on=class cluster={}").spec();
        measured.host.atLeast = true;
        VERIFY_FACTS(assumptionsOfSimulation(real, measured),
                     "The host's link carries at least …may be faster.");
        for (MeasuredMachine& machine : measured.machines) machine.atLeast = true;
        VERIFY_FACTS(measured.machines[0].bandwidthText(), "at least …bit/s");
        VERIFY_FACTS(assumptionsOfSimulation(real, measured), "The links may be faster…");
        measured.mediumMbitPerS = 50;
        QCOMPARE(assumptionsOfSimulation(real, measured), std::string());
    }

    void causeInAClass_namesItsMachine() {
        const std::map<QString, MeasuredMachine> planted{
            {"bo's 2 Mbit/s link", {"bo", 2, 2, false, 0.2, 10}},
            {"bo's 1 Mbit/s link", {"bo", 1, 20, false, 0.2, 10}},
            {"bo's link is the bottleneck, with a latency of 200 ms", {"bo", 20, 20, false, 400, 10}},
            {"bo is a straggler", {"bo", 20, 20, false, 0.2, 0.001}}};
        for (const QString& strategy : {QString(), QString("algorithm.collective=tree"), kServer, kFedAvg})
            for (const auto& [expected, machine] : planted) {
                MeasuredClass measured = desks();
                measured.machines[1] = machine;
                const QString cause = causeOn(measured, strategy);
                QVERIFY2(cause.startsWith(expected), qPrintable(strategy + ": " + cause));
            }
    }

    void lowerBoundFarBelowTheOthers_isKept() {
        MeasuredClass measured = desks();
        measured.machines[1] = {"bo", 2, 2, true, 0.2, 10};
        QCOMPARE(causeOn(measured, ""), "bo's 2 Mbit/s link is the bottleneck");
    }

    void causesThatHideEachOther_areNamedTogether() {
        MeasuredClass measured = desks();
        measured.machines[1] = {"bo", 2, 2, false, 0.2, 10};
        measured.host = {"", 6, 6};
        for (const QString& strategy : {kServer, kFedAvg})
            QCOMPARE(causeOn(measured, strategy),
                     QString("bo's 2 Mbit/s link and the host's 6 Mbit/s link limit the %1 together")
                         .arg(strategy == kServer ? "step" : "round"));

        const auto reportOn = [](const QString& overrides) {
            return train(runWith(kFair + " workers=6 cluster.overrides=" + overrides).spec()).report;
        };
        const Report two =
            reportOn(R"([{"worker":1,"gbit_per_s":0.0001},{"worker":4,"gbit_per_s":0.00011}])");
        QCOMPARE(two.bottleneck.cause,
                 "Worker 1's 100 kbit/s link and worker 4's 110 kbit/s link limit the step together.");
        QVERIFY(std::abs(two.bottleneck.fraction - (1 - reportOn("[]").seconds / two.seconds)) < 0.02);
        const Report one = reportOn(R"([{"worker":1,"gbit_per_s":0.0001},{"worker":4,"gbit_per_s":0.0009}])");
        QCOMPARE(one.bottleneck.cause, "Worker 1's 100 kbit/s link is the bottleneck.");
    }

    void largeRing_isPredictedAsItRuns() {
        for (const char* algorithm : {"all_reduce", "zero"}) {
            const Report report =
                train(
                    runWith(
                        kFair +
                        R"( workers=72 batch=1 cluster.link.latency_us=200 cluster.groups={"size":8,"gbit_per_s":0.0007})"
                        R"( cluster.overrides=[{"worker":3,"gbit_per_s":0.0005},{"worker":40,"speed":0.001}] stop={"steps":2} algorithm.kind=)" +
                        algorithm)
                        .spec())
                    .report;
            QVERIFY2(std::abs(report.predicted.at("seconds").to_number<double>() / report.seconds - 1) < 0.01,
                     algorithm);
        }
    }

    void simulationThatIsFarOff_saysSoInItsName() {
        Report report{.spec = runWith("run_on=class cluster={}").spec(), .measuredClass = desks()};
        report.predicted[kClassStepRatioKey] = 0.25;
        const std::string name = simulationOf(report, "Ring").name;
        QCOMPARE(name, "Ring (the simulation is 4× too fast)");
        report.predicted[kClassStepRatioKey] = 1.2;
        QCOMPARE(simulationOf(report, name).name, "Ring");
    }

    void measuredLink_isBlamedOnlyIfTheStepsAgree() {
        MeasuredClass measured = desks();
        measured.machines[1] = {"bo", 1, 1, false, 0.2, 10};
        const ResolvedRun run = runWith("run_on=class cluster={}");
        const Prediction prediction = predictOnClass({}, run, measured, {});
        const auto diagnosis = [&](double factor) {
            return diagnose(
                {run.spec(),
                 prediction,
                 {.seconds = factor * 4 / 3 * kTransfer, .steps = 1, .computing = {1e-4, 1e-4, 1e-4}}});
        };
        QCOMPARE(diagnosis(1.1).rank, 1);
        QVERIFY(!diagnosis(10).rank && diagnosis(10).cause.starts_with("Communication takes longer"));
        QVERIFY(!diagnosis(0.1).rank && diagnosis(0.1).remark.ends_with("out of date."));
    }

    void secondSwitch_sharesOneUplinkWithTheServer() {
        const QString apart =
            R"( cluster.overrides=[{"worker":0,"second_switch":true},{"worker":2,"second_switch":true}])"
            " cluster.groups.gbit_per_s=0.0001 cluster.groups.latency_us=0 cluster.server_link.gbit_per_s=1";
        // Two of three models cross the uplink, up and then down.
        for (const QString& strategy : {kServer, kFedAvg + " cluster.clients_on_workers=true"}) {
            const Report report = train(runWith(kFair + apart + strategy).spec()).report;
            QVERIFY2(std::abs(report.seconds / 4 / (4 * 10 * kTransfer) - 1) < 0.02,
                     qPrintable(QString::number(report.seconds)));
            QCOMPARE(report.bottleneck.cause,
                     "The 100 kbit/s uplink of Second switch is the largest overhead.");
        }
        QVERIFY_THROWS_EXCEPTION(BadInput, runWith(apart + " cluster.link.sharing=fifo"));
    }

    void distantHost_putsNoLatencyBetweenTheMachines() {
        MeasuredClass measured = desks();
        for (MeasuredMachine& machine : measured.machines) {
            machine.peerRoundTripMs = 0.2;
            machine.roundTripMs = 50;
        }
        const ClusterSpec cluster =
            simulatedClass(runWith("run_on=class cluster={}").spec(), measured).cluster;
        QCOMPARE(cluster.link.latencyUs, 100.0);
        QCOMPARE(cluster.serverLink.latencyUs, 25'000.0);
        QVERIFY(cluster.overrides.empty());
    }

    void measuredSites_areSimulatedAndNamed_andOlderReportsKeepTheirs() {
        MeasuredClass measured = desks();
        measured.sites = {{9, 9}, {2, 2}};
        measured.machines[1].site = measured.machines[2].site = 1;
        measured.sortSites();
        const ResolvedRun run = runWith("run_on=class cluster={}");
        QCOMPARE(simulatedClass(run.spec(), measured).cluster.sites,
                 (std::vector<SiteSpec>{{"Site 1", {1, 2}, 0.002, 0}}));
        VERIFY_FACTS(predictOnClass({}, run, measured, {}).delay.value().cause,
                     "The 2 Mbit/s uplink to the switch of bo and …");

        boost::json::object json;
        JsonFieldWriter writer(json);
        MeasuredClass::fields(writer, measured);
        json.erase("measured_sites");
        for (boost::json::value& machine : json["machines"].as_array()) machine.as_object().erase("site");
        Prediction ignored;
        const MeasuredClass older = readClassEvent({{}, boost::json::serialize(json)}, ignored);
        QVERIFY(older.sites.size() == 1 && older.sites[0].mbitPerS() == 2);
        QVERIFY(!older.machines[0].site && older.machines[1].site == 0 && older.machines[2].site == 0);

        measured.sites[0].isCertain = false;
        const Delay unsure = predictOnClass({}, run, measured, {}).delay.value();
        VERIFY_FACTS(unsure.cause, "The slow traffic of bo and …cannot tell whether…");
        QVERIFY(!unsure.rank);
    }

    void linkThatIsSlowWithOnlyOnePeer_isNamedAsAPair() {
        ClassEvidence evidence{desks(), std::vector<MachineFindings>(4)};
        evidence.measured.machines[1].downMbitPerS = 2;
        const ResolvedRun run = runWith("run_on=class cluster={}");
        const auto worded = [&](const char* peer, bool isFastHost) {
            evidence.findings[1].onlyPeer = peer;
            evidence.findings[1].peerIsFastHost = isFastHost;
            Delay delay = predictOnClass({}, run, evidence.measured, {}).delay.value();
            wordWithFindings(delay, run.spec(), evidence, std::vector<std::string>{"", "step 4", "", ""});
            return delay;
        };
        const std::string since = " is the bottleneck; it has been this slow since step 4";
        QCOMPARE(worded("", false).cause, "bo's 2 Mbit/s link" + since);
        QCOMPARE(worded("the host", true).cause, "bo's 2 Mbit/s link to the host" + since);
        QCOMPARE(worded("ada", false).cause, "The 2 Mbit/s connection between bo and ada" + since);
        QVERIFY(!worded("ada", false).rank && worded("", false).rank == 1);
    }

    void causeInAClass_mayBeWhatAllShare() {
        MeasuredClass measured = desks();
        QCOMPARE(causeOn(measured, ""), "The 20 Mbit/s links are the largest overhead");
        QVERIFY(causeOn(measured, kServer).startsWith("The host's 20 Mbit/s link"));
        measured.host.atLeast = true;
        QVERIFY(!causeOn(measured, kServer).contains("host"));
        measured.machines[2].relayed = true;
        QCOMPARE(causeOn(measured, ""), "cy reaches its peers only through the host's relay");
        measured = desks();
        measured.mediumMbitPerS = 20;
        QVERIFY(causeOn(measured, "").contains("shared medium of 20 Mbit/s"));
    }
};

RONDO_TEST(TestNetworkCapacities)

}  // namespace tst_network_capacities

#include "tst_network_capacities.moc"
