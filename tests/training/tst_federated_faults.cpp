// Faults hit the clients of a federated run, whichever workers host them.
#include <QTest>

#include "tests/support/runs/coordinated.h"
#include "tests/support/test_main.h"

namespace tst_federated_faults {

using namespace rondo;
using namespace rondo::test;

namespace {

RunSpec tenClients(RunOn runOn, std::int64_t workers, std::vector<FaultSpec> faults = {}) {
    RunSpec spec = clientsSpec(FederatedAlgorithm{.clients = kAllTen}, runOn, workers);
    spec.data = MoonsData{200, 50};
    spec.faults = std::move(faults);
    return spec;
}

/// Injects `fault` after two rounds, if there is one.
Report run(const RunSpec& spec, std::optional<FaultSpec> fault = {}) {
    Coordinated run(spec);
    run.sink.onStep = [&](std::int32_t step) {
        if (fault && step == 1) run.control.inject(*fault);
    };
    if (ranksAreProcesses(spec)) return run.train().report;
    return runTraining(spec, run.control, run.sink, {.source = dataOnce}).report;
}

}  // namespace

class TestFederatedFaults : public QObject {
    Q_OBJECT
  private Q_SLOTS:
    void outcome_isTheSameInEveryWayOfRunning() {
        const std::vector<FaultSpec> faults{
            {.kind = FaultKind::Kill, .worker = 0, .atStep = 1},
            {.kind = FaultKind::Pause, .worker = 9, .atStep = 2, .forSeconds = 1e4},
            {.kind = FaultKind::Restart, .worker = 1, .atStep = 3, .forSeconds = 0.05},
            {.kind = FaultKind::CutLink, .worker = 7, .atStep = 4}};
        const Report simulated = run(tenClients(RunOn::Virtual, 1, faults));
        QCOMPARE(simulated.clients[0].rounds, 1);
        QCOMPARE(simulated.clients[9].rounds, 2);
        QCOMPARE(simulated.clients[7].rounds, 4);
        for (const RunOn runOn : {RunOn::Virtual, RunOn::Threads, RunOn::Processes}) {
            const Report report = run(tenClients(runOn, 3, faults));
            QCOMPARE(report.status, RunState::Finished);
            QCOMPARE(report.weightsSha256, simulated.weightsSha256);
            QVERIFY(report.clients[1].seconds >= 0.05 && report.seconds >= 0.05);
            QCOMPARE(report.faults.size(), faults.size());
            QCOMPARE(report.faults.back().stamp.rank, Rank{7});
            QCOMPARE(report.faults.back().peer, Rank{10});
            QCOMPARE(report.faults.back().step, 4);
        }
    }

    void injectedFault_beginsWithTheNextRound() {
        for (const RunOn runOn : {RunOn::Virtual, RunOn::Processes}) {
            const Report report = run(tenClients(runOn, 2), FaultSpec{.kind = FaultKind::Kill, .worker = 1});
            QCOMPARE(report.status, RunState::Finished);
            QCOMPARE(report.faults.size(), 1u);
            const FaultSpec planned{.kind = FaultKind::Kill, .worker = 1, .atStep = report.faults[0].step};
            QCOMPARE(report.weightsSha256, run(tenClients(RunOn::Virtual, 1, {planned})).weightsSha256);
        }
    }

    void secureAggregation_survivesAKillInMidRound() {
        RunSpec spec =
            tenClients(RunOn::Virtual, 2, {{.kind = FaultKind::Kill, .worker = 4, .atSecond = 1e-6}});
        const Report plain = run(spec);
        spec.privacy = SecureAggregationSpec{};
        const Report masked = run(spec);
        QCOMPARE(masked.clients[4].rounds, 1);
        QCOMPARE(masked.clients[4].counted, 0);
        compareClosely(*masked.updateL2, *plain.updateL2, 1e-3, "update_l2");
    }

    void lastClientKilled_failsTheRunWithTheReason() {
        RunSpec spec = tenClients(RunOn::Virtual, 2);
        for (int client = 0; client < 10; ++client)
            spec.faults.push_back({.kind = FaultKind::Kill, .worker = client, .atStep = 2});
        for (const RunOn runOn : {RunOn::Virtual, RunOn::Processes}) {
            spec.runOn = runOn;
            const Report report = run(spec);
            QCOMPARE(report.status, RunState::Failed);
            QVERIFY2(report.error.find("all 10 clients have dropped out") != std::string::npos,
                     report.error.c_str());
            QCOMPARE(report.faults.size(), 10u);
        }
    }

    void prediction_isALowerBoundOnlyIfFaultsOnlyDelay() {
        RunSpec spec = tenClients(RunOn::Virtual, 1, {{.kind = FaultKind::Slow, .worker = 5, .atStep = 1}});
        spec.cluster.deviceGflops = 0.01;  // so that the others' uploads do not hide it
        const Report slow = run(spec);
        QCOMPARE(slow.predicted.at("seconds_bound").as_string(), "lower");
        QVERIFY(slow.seconds > slow.predicted.at("seconds").to_number<double>());
        // A round without a slow client is shorter.
        const Report paused = run(tenClients(
            RunOn::Virtual, 1, {{.kind = FaultKind::Pause, .worker = 5, .atStep = 1, .forSeconds = 1}}));
        QVERIFY(!paused.predicted.contains("seconds_bound"));
    }
};

RONDO_TEST(TestFederatedFaults)

}  // namespace tst_federated_faults

#include "tst_federated_faults.moc"
