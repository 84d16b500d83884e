// Links between ranks that die while both ends still reach the host.
#include <QTest>

#include "app/room/room.h"
#include "app/room/worker_session.h"
#include "engine/settings/run_spec_json.h"
#include "tests/support/exhaustive.h"
#include "tests/support/net/test_proxy.h"
#include "tests/support/runs/coordinated.h"
#include "tests/support/test_main.h"

namespace tst_stalled_links {

using namespace rondo;
using namespace rondo::test;
using net::test::TestProxy;
using State = net::LinkProgress::State;

/// Rank 0 has sent five messages to rank 1.
struct Link {
    std::int64_t received = 4;
    State receiver = State::Reading, sender = State::Idle;
    std::int64_t bytesPerReport = 0, relayedPerReport = 0;
    bool senderReports = true, receiverReports = true;  ///< after the first time
};

/// Zero if the link is never found dead.
int reportsUntilDead(const Link& link) {
    cli::StallDetector detector;
    for (int n = 1; n < 100; ++n) {
        if (link.senderReports || n == 1)
            detector.report(Rank{0}, {{Rank{1}, Lane::Compute, 5, 0, 0, link.sender}});
        if (link.receiverReports || n == 1)
            detector.report(Rank{1}, {{Rank{0}, Lane::Compute, 0, link.received, n * link.bytesPerReport,
                                       link.receiver}});
        if (!detector.check([&](Rank, Rank, Lane) { return n * link.relayedPerReport; }).empty()) return n;
    }
    return 0;
}

struct RelayedWorker {
    RelayedWorker(const net::HostPlace& place, const std::string& name)
        : cable(place.port, TestProxy::Does::Listens),
          session({.url = {false, "127.0.0.1", cable.port()},
                   .code = place.code,
                   .name = name,
                   .byRelayOnly = true,
                   .onStatus = [](const JoinStatus&) {}}) {}
    ~RelayedWorker() { session.leave(); }
    TestProxy cable;
    cli::WorkerSession session;
    std::jthread thread{[this] { session.run(); }};
};

class TestStalledLinks : public QObject {
    Q_OBJECT
  private Q_SLOTS:
    void deadLink_isFoundWithinTenReports() {
        QCOMPARE(reportsUntilDead({}), 9);
        QCOMPARE(reportsUntilDead({.received = 5, .receiver = State::Broken}), 2);
    }
    void slowLinksAndSlowRanks_areNotDead() {
        QCOMPARE(reportsUntilDead({.bytesPerReport = 1}), 0);
        QCOMPARE(reportsUntilDead({.relayedPerReport = 1}), 0);
        QCOMPARE(reportsUntilDead({.received = 5}), 0);
        QCOMPARE(reportsUntilDead({.receiver = State::Idle}), 0);
        QCOMPARE(reportsUntilDead({.receiverReports = false}), 0);
    }
    void rankThatEnds_isNoDeadLink() {
        QCOMPARE(reportsUntilDead({.receiver = State::Broken, .sender = State::Closed}), 0);
        QCOMPARE(reportsUntilDead({.receiver = State::Broken, .senderReports = false}), 0);
    }

    void run_namesThePair_andReachesTheSameWeights_data() {
        QTest::addColumn<QString>("algorithm");
        QTest::addColumn<QString>("pair");
        QTest::newRow("ring") << "all_reduce"
                              << "ash and elm";
        QTest::newRow("pipeline") << "pipeline"
                                  << "ash and elm";
        QTest::newRow("server") << "parameter_server"
                                << "elm and server 0";
    }
    void run_namesThePair_andReachesTheSameWeights() {
        SKIP_UNLESS_ROW("ring");
        QFETCH(QString, algorithm);
        QFETCH(QString, pair);
        RunSpec spec = runOf(AllReduceAlgorithm{}, 2);
        spec.runOn = RunOn::Lab;
        spec = valueOrThrow(runSpecFrom(valueOrThrow(withAssignment(
            toJson(spec), QString(R"(algorithm={"kind":"%1"})").arg(algorithm).toStdString()))));
        RunLog log;
        cli::Room::Options options;
        options.host.address = "127.0.0.1";
        options.quietReports = 2;
        cli::Room room(options, log);
        const net::HostPlace& place = room.open();
        const RelayedWorker ash(place, "ash");
        QVERIFY(room.waitFor(1, {}));
        RelayedWorker elm(place, "elm");
        QVERIFY(room.waitFor(2, {}));

        log.onStep = [&, cut = false](std::int32_t step) mutable {
            if (step == 7 && !std::exchange(cut, true)) elm.cable.cutDataSilently();
        };
        RunControl first(2, false), second(2, false);
        const TrainingResult stalled = room.train(spec, first), healthy = room.train(spec, second);
        QCOMPARE(QString::fromStdString(stalled.report.error), QString());
        QVERIFY(log.hasNotice("The link between " + pair.toStdString() + " has stalled"));
        QCOMPARE(stalled.report.steps, 24);
        QVERIFY(!healthy.weights.empty() && stalled.weights == healthy.weights);
    }
};

RONDO_TEST(TestStalledLinks)

}  // namespace tst_stalled_links

#include "tst_stalled_links.moc"
