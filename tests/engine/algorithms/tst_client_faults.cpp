// What faults do to the clients of a federated run, in exact simulated times.
#include <QTest>

#include "engine/algorithms/federated/client_timeline.h"
#include "engine/settings/validate.h"
#include "tests/support/test_main.h"

namespace tst_client_faults {

using namespace rondo;
using Outcome = ClientReturned::Outcome;
using Kind = FaultKind;

namespace {

/// Four clients. Each takes 1 s to download, 2 s to train and 1 s to upload.
RunSpec fourClients(std::vector<FaultSpec> faults, FederatedAlgorithm algorithm = {}) {
    RunSpec spec;
    spec.runOn = RunOn::Virtual;
    algorithm.clients.clients = 4;
    algorithm.clients.fraction = 1;
    spec.algorithm = algorithm;
    spec.cluster.deviceGflops = 1;
    spec.cluster.link.latencyUs = 0;
    spec.cluster.link.gbitPerS = 8;
    spec.cluster.serverLink.gbitPerS = 1e15;  // no client waits for another
    spec.faults = std::move(faults);
    return spec;
}

ClientTimeline timelineOf(const RunSpec& spec) {
    ClientTimeline timeline(spec, {{2, 1e9, 1e9}});
    for (const FaultSpec& fault : spec.faults) timeline.faults().add(fault, {});
    return timeline;
}

/// For each round "its end: its updates".
QString roundsOf(const RunSpec& spec, int rounds = 3) {
    ClientTimeline timeline = timelineOf(spec);
    QStringList all;
    try {
        for (int round = 0; round < rounds; ++round) {
            const RoundPlan plan = timeline.next();
            all << QStringLiteral("%1: %2")
                       .arg(secondsOf(plan.ends), 0, 'g', 14)
                       .arg(std::ranges::count(plan.returns, Outcome::Counted, &ClientTask::outcome));
        }
    } catch (const NoClientsLeft& error) {
        all << error.what();
    }
    return all.join(", ");
}

FaultSpec inRound(Kind kind, std::int64_t round, std::optional<double> seconds = {},
                  std::int64_t client = 0) {
    return {.kind = kind, .worker = client, .atStep = round, .forSeconds = seconds};
}
FaultSpec atTime(Kind kind, double second, std::optional<double> seconds = {}, std::int64_t client = 0) {
    return {.kind = kind, .worker = client, .atSecond = second, .forSeconds = seconds};
}

}  // namespace

class TestClientFaults : public QObject {
    Q_OBJECT
  private Q_SLOTS:
    void slow_stretchesTrainingWhileItLasts() {
        QCOMPARE(roundsOf(fourClients({})), "4: 4, 8: 4, 12: 4");
        QCOMPARE(roundsOf(fourClients({inRound(Kind::Slow, 1)})), "4: 4, 14: 4, 24: 4");
        // Four seconds at a quarter of the speed do one second of training.
        QCOMPARE(roundsOf(fourClients({atTime(Kind::Slow, 1, 4)})), "7: 4, 11: 4, 15: 4");
        FaultSpec recovery = inRound(Kind::Slow, 2);
        recovery.factor = 1;
        QCOMPARE(roundsOf(fourClients({recovery, inRound(Kind::Slow, 1)})), "4: 4, 14: 4, 18: 4");
    }

    void deadlineAndBuffer_doNotWaitForAStraggler() {
        const std::vector slow{inRound(Kind::Slow, 0)};
        QCOMPARE(roundsOf(fourClients(slow, {.clients = {.deadline = 5}})), "5: 3, 10: 3, 15: 3");
        QCOMPARE(roundsOf(fourClients(slow, {.clients = {.deadline = 5, .late = LateUpdates::Accept}})),
                 "5: 3, 9: 3, 13: 4");
        QCOMPARE(roundsOf(fourClients(slow, {.clients = {}, .buffer = 3})), "4: 3, 8: 3, 12: 3");
    }

    void pause_keepsAClientOutOfRoundsAndStopsItsTask() {
        QCOMPARE(roundsOf(fourClients({inRound(Kind::Pause, 1, 3)})), "4: 4, 8: 3, 12: 4");
        QCOMPARE(roundsOf(fourClients({atTime(Kind::Pause, 2, 3)})), "7: 4, 11: 4, 15: 4");
        RunSpec all = fourClients({});
        for (int client = 0; client < 4; ++client)
            all.faults.push_back(inRound(Kind::Pause, 1, 10 + client, client));
        QCOMPARE(roundsOf(all), "4: 4, 18: 1, 22: 4");
    }

    void restart_repeatsTheTraining() {
        QCOMPARE(roundsOf(fourClients({inRound(Kind::Restart, 1, 3)})), "4: 4, 13: 4, 17: 4");
    }

    void linkFaults_delayOnlyMessages() {
        QCOMPARE(roundsOf(fourClients({inRound(Kind::CutLink, 1, 3)})), "4: 4, 11: 4, 15: 4");
        QCOMPARE(roundsOf(fourClients({atTime(Kind::CutLink, 1, 2)})), "4: 4, 8: 4, 12: 4");
        QCOMPARE(roundsOf(fourClients({inRound(Kind::DegradeLink, 1)})), "4: 4, 14: 4, 24: 4");
    }

    void kill_losesTheTaskAndTheClient() {
        QCOMPARE(roundsOf(fourClients({inRound(Kind::Kill, 1)})), "4: 4, 8: 3, 12: 3");
        QCOMPARE(roundsOf(fourClients({atTime(Kind::Kill, 3.5)})), "4: 3, 8: 3, 12: 3");
        QCOMPARE(roundsOf(fourClients({atTime(Kind::CutLink, 3.5)})), "4: 3, 8: 3, 12: 3");
        // The straggler's update is in flight when it is killed.
        QCOMPARE(roundsOf(fourClients({inRound(Kind::Slow, 0), inRound(Kind::Kill, 2)},
                                      {.clients = {.deadline = 5, .late = LateUpdates::Accept}})),
                 "5: 3, 9: 3, 13: 3");
    }

    void tooFewClients_endTheRunWithTheReason() {
        RunSpec spec = fourClients({});
        for (int client = 0; client < 4; ++client)
            spec.faults.push_back(inRound(Kind::Kill, client, {}, client));
        QCOMPARE(roundsOf(spec, 4),
                 "4: 3, 8: 2, 12: 1, all 4 clients have dropped out because of faults after 3 rounds");
        spec.privacy = SecureAggregationSpec{};
        QVERIFY(roundsOf(spec).endsWith(
            "left 2 of 4 clients after 1 round, but secure aggregation needs at least 3"));
    }

    void validation_countsClients() {
        const RunSpec spec = fourClients({});
        const auto problems = [&](const FaultSpec& fault) { return textOf(validate(spec, fault, "fault")); };
        QCOMPARE(problems(inRound(Kind::Kill, 1)), std::string());
        QCOMPARE(problems(inRound(Kind::CutLink, 1)), std::string());
        QCOMPARE(problems({.kind = Kind::CutLink, .worker = 3, .peer = 4}), std::string());
        QVERIFY(problems({.kind = Kind::CutLink, .peer = 2}).find("leads to the server") !=
                std::string::npos);
        QVERIFY(problems(inRound(Kind::Slow, 1, {}, 4)).find("a client from 0 to 3") != std::string::npos);
    }
};

RONDO_TEST(TestClientFaults)

}  // namespace tst_client_faults

#include "tst_client_faults.moc"
