// Which clients take part in each round, and when they answer.
#include <QTest>
#include <set>

#include "engine/algorithms/federated/client_timeline.h"
#include "engine/algorithms/updates/client_choice.h"
#include "tests/support/test_main.h"

namespace tst_client_timeline {

using namespace rondo;
using Outcome = ClientReturned::Outcome;

namespace {

/// Ten clients of 100, a tenth of a second down, a second of training, a fifth up.
RunSpec specWith(std::vector<DeviceSpec> devices, ClientsSpec clients = {}, std::int64_t buffer = 0) {
    RunSpec spec;
    spec.runOn = RunOn::Virtual;
    spec.algorithm = FederatedAlgorithm{.clients = clients, .buffer = buffer};
    spec.cluster.devices = std::move(devices);
    return spec;
}
const ClientLoad kLoad{10, 1e6, 1e6};
DeviceSpec phone() {
    DeviceSpec device;
    device.gflops = 10;
    device.downMbitPerS = 80;
    return device;
}
constexpr double kLatency = 0.025, kAll = kLatency + 0.1 + 1 + kLatency + 0.2;

int countOf(const RoundPlan& plan, Outcome outcome) {
    return static_cast<int>(
        std::ranges::count_if(plan.returns, [&](const ClientTask& task) { return task.outcome == outcome; }));
}

}  // namespace

class TestClientTimeline : public QObject {
    Q_OBJECT
  private Q_SLOTS:
    void fraction_choosesSoMany() {
        QCOMPARE(chosenPerRound({.clients = 100, .fraction = 0.29}), 29);
        QCOMPARE(chosenPerRound({.clients = 10'000, .fraction = 0.01}), 100);
        QCOMPARE(chosenPerRound({.clients = 9, .fraction = 0.1}), 0);
    }

    void round_takesAsLongAsDeviceAndLinks() {
        RunSpec spec = specWith({phone()});
        spec.cluster.link.sharing = LinkSharing::Fifo;  // without slow start
        spec.cluster.serverLink.gbitPerS = 1e15;
        ClientTimeline timeline(spec, {kLoad});
        std::set<std::int64_t> seen;
        for (int round = 0; round < 20; ++round) {
            const RoundPlan plan = timeline.next();
            QCOMPARE(plan.begins.size(), std::size_t{10});
            QCOMPARE(countOf(plan, Outcome::Counted), 10);
            QVERIFY(std::abs(secondsOf(plan.ends) - (round + 1) * kAll) < 1e-9);
            const ClientTask& task = plan.returns.front();
            QVERIFY(std::abs(secondsOf(task.received - task.begin) - (kLatency + 0.1)) < 1e-9);
            QVERIFY(std::abs(secondsOf(task.trained - task.received) - 1) < 1e-9);
            for (const ClientTask& one : plan.begins) seen.insert(one.client);
        }
        QVERIFY(seen.size() > 70);  // 100 · (1 − 0.9²⁰) = 88 are expected
    }

    void underDifferentialPrivacy_oneClientsDataDecidesNothingAboutTheOthers_data() {
        QTest::addColumn<bool>("masked");
        QTest::newRow("plain") << false;
        QTest::newRow("secure aggregation") << true;
    }
    void underDifferentialPrivacy_oneClientsDataDecidesNothingAboutTheOthers() {
        QFETCH(bool, masked);
        DeviceSpec device = phone();
        device.available = 0.7;
        device.dropout = 0.2;
        RunSpec spec = specWith({device}, {.clients = 10, .fraction = 0.8});
        spec.privacy = DifferentialPrivacySpec{.secureAggregation = masked};
        // Under secure aggregation, even client 0's own participation must not depend on its data.
        const auto countedClients = [&](double gflopOfClient0) {
            std::vector<ClientLoad> loads(10, kLoad);
            loads[0].gflop = gflopOfClient0;
            ClientTimeline timeline(spec, loads);
            timeline.faults().add({.kind = FaultKind::Pause, .worker = 3, .atStep = 1, .forSeconds = 20}, {});
            std::set<std::pair<int, std::int64_t>> counted;
            for (int round = 0; round < 30; ++round)
                for (const ClientTask& task : timeline.next().returns)
                    if (task.answers() && (masked || task.client != 0)) counted.emplace(round, task.client);
            return counted;
        };
        const auto counted = countedClients(10);
        QVERIFY(counted.size() > 80 && counted.size() < 190);  // 300 · 0.8 · 0.7 · 0.8 = 134 are expected
        QVERIFY(countedClients(4000) == counted);              // which would empty a battery in three rounds
    }

    void energy_isThatOfWorkAndBytes() {
        ClientTimeline timeline(specWith({phone()}), {kLoad});
        QVERIFY(std::abs(timeline.next().returns.front().joules - (10 * 0.4 + 2 * 1.0)) < 1e-9);
    }

    void emptyBatteries_endTheRun() {
        DeviceSpec device = phone();
        device.batteryJoules = 9;  // for one round and a half
        ClientTimeline timeline(specWith({device}), {kLoad});
        int counted = 0, dropped = 0;
        try {
            for (int round = 0; round < 1000; ++round) {
                const RoundPlan plan = timeline.next();
                counted += countOf(plan, Outcome::Counted);
                dropped += countOf(plan, Outcome::Dropped);
            }
            QFAIL("it goes on for ever");
        } catch (const NoClientsLeft& error) {
            QVERIFY2(QString(error.what()).contains("all 100 clients have run out of battery"), error.what());
        }
        QCOMPARE(counted, 100);
        QCOMPARE(dropped, 100);
    }

    void lateAnswers_areLost_orCountLater() {
        DeviceSpec slow = phone();
        slow.gflops = 2;  // 5 s of training
        ClientsSpec clients{.clients = 100, .fraction = 0.2, .deadline = 2.0};
        {
            ClientTimeline timeline(specWith({phone(), slow}, clients), {kLoad});
            const RoundPlan plan = timeline.next();
            QCOMPARE(secondsOf(plan.ends), 2.0);
            QVERIFY(countOf(plan, Outcome::Late) > 0);
            QCOMPARE(countOf(plan, Outcome::Late) + countOf(plan, Outcome::Counted), 20);
        }
        clients.late = LateUpdates::Accept;
        ClientTimeline timeline(specWith({phone(), slow}, clients), {kLoad});
        int began = 0, counted = 0, stale = 0;
        for (int round = 0; round < 50; ++round) {
            const RoundPlan plan = timeline.next();
            began += static_cast<int>(plan.begins.size());
            counted += countOf(plan, Outcome::Counted);
            QCOMPARE(countOf(plan, Outcome::Late), 0);
            for (const ClientTask& task : plan.returns) stale += task.round < round ? 1 : 0;
        }
        QVERIFY(stale > 0);
        QVERIFY(began - counted <= 40);  // the last clients haven't answered yet
    }

    void emptyBatteries_endTheRun_alsoWhileAnswersAreLate() {
        DeviceSpec device = phone();
        device.batteryJoules = 6;  // for one round
        ClientTimeline timeline(
            specWith({device}, {.clients = 4, .fraction = 1, .deadline = 0.5, .late = LateUpdates::Accept}),
            {kLoad});
        QVERIFY_EXCEPTION_THROWN(for (int round = 0; round < 100; ++round) timeline.next(), NoClientsLeft);
    }

    void dropouts_areAsFrequentAsTheirChance() {
        DeviceSpec device = phone();
        device.dropout = 0.3;
        ClientTimeline timeline(specWith({device}), {kLoad});
        int dropped = 0;
        for (int round = 0; round < 200; ++round) dropped += countOf(timeline.next(), Outcome::Dropped);
        QVERIFY2(std::abs(dropped - 600) < 90, qPrintable(QString::number(dropped)));
    }

    void clientsThatComeAndGo_areChosenWhileTheyAreThere() {
        DeviceSpec device = phone();
        device.available = 0.01;
        ClientTimeline timeline(specWith({device}, {.clients = 5, .fraction = 1}), {kLoad});
        Picoseconds last{0};
        for (int round = 0; round < 50; ++round) {
            const RoundPlan plan = timeline.next();
            QVERIFY(!plan.begins.empty() && plan.ends > last);
            last = plan.ends;
        }
        QVERIFY(secondsOf(last) > 50 * kAll);
    }

    // Nguyen et al. 2022: the same number of clients trains at any time, and the model changes with every few
    // answers.
    void bufferedRounds_countMoreAnswersInTheSameTime() {
        DeviceSpec slow = phone();
        slow.gflops = 1;
        ClientTimeline rounds(specWith({phone(), slow}), {kLoad});
        ClientTimeline buffered(specWith({phone(), slow}, {}, 5), {kLoad});
        int inRounds = 0, inBuffer = 0, stale = 0;
        while (true) {
            const RoundPlan plan = rounds.next();
            if (secondsOf(plan.ends) > 300) break;
            inRounds += countOf(plan, Outcome::Counted);
        }
        for (int round = 0;; ++round) {
            const RoundPlan plan = buffered.next();
            if (secondsOf(plan.ends) > 300) break;
            QCOMPARE(countOf(plan, Outcome::Counted), 5);
            inBuffer += 5;
            for (const ClientTask& task : plan.returns) stale += task.round < round ? 1 : 0;
        }
        QVERIFY2(inBuffer > inRounds * 3 / 2, qPrintable(QString("%1 %2").arg(inBuffer).arg(inRounds)));
        QVERIFY(stale > 0);
    }

    void sameSeed_sameRun() {
        DeviceSpec device = phone();
        device.available = 0.5;
        device.dropout = 0.2;
        ClientTimeline one(specWith({device}), {kLoad}), other(specWith({device}), {kLoad});
        for (int round = 0; round < 30; ++round) {
            const RoundPlan a = one.next(), b = other.next();
            QCOMPARE(a.ends.count(), b.ends.count());
            QCOMPARE(a.returns.size(), b.returns.size());
            for (std::size_t i = 0; i < a.returns.size(); ++i)
                QCOMPARE(a.returns[i].client, b.returns[i].client);
        }
    }
};

RONDO_TEST(TestClientTimeline)

}  // namespace tst_client_timeline

#include "tst_client_timeline.moc"
