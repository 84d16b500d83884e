// Links that change during a run. tests/rooms/links tries the same on the kernel's TCP.
#include <QTest>
#include <array>
#include <cmath>

#include "engine/comm/probe/traffic_estimate.h"
#include "tests/support/test_main.h"

namespace tst_traffic_estimate {

using namespace rondo;

constexpr int kWorkers = 5, kHost = kWorkers;
constexpr double kRate = 10e6;

struct Flow {
    int from, to;
    double rate;
    double seconds = 0.1, loss = 0;
};

/// Five workers and a host, whose links the probe has found equal.
class Traffic {
  public:
    Traffic& then(int slices, const std::vector<Flow>& flows) {
        for (const std::int64_t end = now_ + slices; now_ < end; ++now_)
            for (const Flow& flow : flows) {
                const std::int64_t bytes = std::llround(flow.rate * flow.seconds),
                                   time = std::llround(flow.seconds * 1e6);
                const std::int64_t lost = std::llround(flow.loss * static_cast<double>(bytes) / 1448);
                slices_.push_back(
                    {now_, flow.from, flow.to, false, {bytes, time, bytes, time, bytes / 1448, lost}});
            }
        return *this;
    }
    /// The machines that have become slower, such as "2: 1/10 from 20" with MB/s up and down.
    QString changes(std::int64_t latestChange = 1000) const {
        QStringList all;
        const std::vector<LinkFinding> found = findings(latestChange);
        for (std::size_t machine = 0; machine < found.size(); ++machine) {
            const auto& [link, since, loss, onlyPeer, peerWasFaster] = found[machine];
            if (since)
                all << QString("%1: %2/%3 from %4")
                               .arg(machine)
                               .arg(link.up / 1e6)
                               .arg(link.down / 1e6)
                               .arg(*since) +
                           (onlyPeer ? QString(peerWasFaster ? " only with %1" : " or %1").arg(*onlyPeer)
                                     : "");
        }
        return all.join(", ");
    }
    std::vector<LinkFinding> findings(std::int64_t latestChange = 1000) const {
        return network(latestChange).machines;
    }
    /// Such as "2 3: 1", with MB/s, and a question mark if it is not certain.
    QString sites() const {
        const NetworkFindings found = network(1000);
        const auto& machines = found.machines;
        const auto& uplinks = found.uplinks;
        QStringList all;
        for (std::size_t site = 0; site < uplinks.size(); ++site) {
            QStringList members;
            for (std::size_t machine = 0; machine < machines.size(); ++machine)
                if (machines[machine].link.site == site) members << QString::number(machine);
            all << members.join(' ') +
                       QString(uplinks[site].isCertain ? ": %1" : ": %1?").arg(uplinks[site].rates[0] / 1e6);
        }
        return all.join(", ");
    }
    NetworkFindings network(std::int64_t latestChange) const {
        NetworkEstimate probe{std::vector(kWorkers + 1, LinkEstimate{kRate, kRate, false}), {}};
        if (uplink) {
            probe.uplinks = {SharedUplink{{*uplink, *uplink}}};
            probe.machines[2].site = probe.machines[3].site = 0;
        }
        probe.machines[1].reached = reached;
        if (hasLatecomer) probe.machines[4] = {};
        return estimateFromTraffic(probe, slices_, latestChange);
    }

    bool hasLatecomer = false;                     ///< worker 4 was not probed
    std::optional<double> uplink;                  ///< to the workers 2 and 3
    std::optional<std::array<double, 2>> reached;  ///< by worker 1 in the probe

  private:
    std::int64_t now_ = 0;
    std::vector<TransferSlice> slices_;
};

/// The transfers from the `slow` workers have a tenth of the rate, and the others wait for them.
std::vector<Flow> ring(const QList<int>& slow = {}) {
    std::vector<Flow> flows;
    flows.reserve(kWorkers);
    for (int from = 0; from < kWorkers; ++from)
        flows.push_back({from, (from + 1) % kWorkers, slow.contains(from) ? kRate / 10 : kRate,
                         slow.isEmpty() || slow.contains(from) ? 0.1 : 0.01});
    return flows;
}

std::vector<Flow> pushes(double hostRate) {
    std::vector<Flow> flows;
    flows.reserve(kWorkers);
    for (int from = 0; from < kWorkers; ++from) flows.push_back({from, kHost, hostRate / kWorkers});
    return flows;
}

class TestTrafficEstimate final : public QObject {
    Q_OBJECT
  private Q_SLOTS:
    void directionThatWasNeverSeenFaster_hasNotChanged() {
        Traffic traffic;
        traffic.then(40, {{kWorkers, 1, kRate / 10}});
        QVERIFY(traffic.findings()[1].slowSince);
        traffic.reached = {kRate, kRate / 10};
        QVERIFY(!traffic.findings()[1].slowSince);
        QCOMPARE(traffic.findings()[1].link.down, kRate / 10);
    }

    void fullLinks_explainTheirTransfers() {
        QCOMPARE(Traffic().changes(), "");
        QCOMPARE(Traffic().then(50, ring()).changes(), "");
        QCOMPARE(Traffic().then(50, pushes(kRate)).changes(), "");
    }
    void inARing_theMachineBetweenTwoSlowTransfersIsBlamed() {
        QCOMPARE(Traffic().then(20, ring()).then(30, ring({1, 2})).changes(), "2: 1/1 from 20");
    }
    void workersOfAServerThatBecomeSlowTogether_mayShareAnUplink() {
        Traffic together;
        together.then(20, pushes(kRate));
        for (int step = 0; step < 6; ++step)
            together.then(1, {{0, kHost, 8e6}, {1, kHost, 1e6}, {3, kHost, 1e6}})
                .then(8, {{1, kHost, 1e6}, {3, kHost, 1e6}});
        QCOMPARE(together.changes(), "");
        QCOMPARE(together.sites(), "1 3: 2?");
        QCOMPARE(together.findings()[1].link.up, kRate);
    }
    void inARing_severalSlowTransfersRemainConnections_andAskForAProbe() {
        QVERIFY(!Traffic().then(50, ring()).network(1000).slowSince);
        Traffic together;
        together.then(20, ring()).then(30, ring({0, 1, 2, 3}));
        QCOMPARE(together.changes(),
                 "1: 10/1 from 20 or 0, 2: 10/1 from 20 or 1, 3: 10/1 from 20 or 2, 4: 10/1 from 20 or 3");
        QCOMPARE(together.sites(), "");
        QCOMPARE(together.network(1000).slowSince, 20);
        QVERIFY(!together.network(15).slowSince);
    }
    void flowsThatTakeTurnsOnAnUplink_blameNoMachine() {
        Traffic traffic;
        for (int step = 0; step < 10; ++step)
            traffic.then(5, {{0, 1, 0.5e6}, {1, 2, 0.5e6}, {3, 4, 0.5e6}})
                .then(1, {{0, 1, 0.5e6}, {1, 2, 0.5e6}, {3, 4, 1.5e6}});
        QVERIFY(traffic.network(1000).slowSince);
        for (const LinkFinding& found : traffic.findings())
            QVERIFY(!found.link.site && found.link.up == kRate &&
                    (found.link.down == kRate || found.onlyPeer));
    }
    void fasterTraffic_raisesAnUplink_whichIsNoLongerCertain() {
        Traffic slow;
        slow.uplink = kRate / 10;
        slow.then(30, ring({1, 3}));
        const Flow burst{3, 4, kRate, 0.001};
        QCOMPARE(Traffic(slow).then(500, {burst}).sites(), "2 3: 1");
        QCOMPARE(Traffic(slow).then(5, ring()).sites(), "2 3: 10?");
        QCOMPARE(Traffic(slow).then(5, ring()).network(1000).uplinks[0].fastestLimit(), 0.0);
        const auto better = Traffic(slow).then(20, {{1, 2, 3e6}, {3, 4, 1e6}}).network(1000).uplinks[0];
        QVERIFY(!better.isCertain);
        QCOMPARE(better.fastestLimit(), 3e6);
        QCOMPARE(better.rates[0], 1e6);
    }
    void unprobedWorker_getsNoRateThatItHasNotShown() {
        Traffic traffic;
        traffic.hasLatecomer = true;
        traffic.then(30, {{kHost, 4, kRate / 10}});
        const LinkFinding found = traffic.findings()[4];
        QCOMPARE(found.link.down, kRate / 10);
        QVERIFY(found.link.up <= found.link.down && !found.slowSince);
    }
    void oneSlowTransfer_doesNotDecideBetweenItsEnds() {
        QCOMPARE(Traffic().then(20, ring()).then(30, ring({1})).changes(), "2: 10/1 from 20 or 1");
        QCOMPARE(Traffic().then(20, pushes(kRate)).then(30, {{3, kHost, 1e6}, {kHost, 3, 1e6}}).changes(),
                 "3: 1/1 from 20 or 5");
    }
    void transfersAcrossAFullUplink_blameNoMachine() {
        Traffic traffic;
        traffic.then(30, ring({1, 3}));
        QCOMPARE(traffic.sites(), "");
        for (const double probed : {kRate / 10, kRate / 2}) {
            traffic.uplink = probed;
            QCOMPARE(traffic.changes(), "");
            QCOMPARE(traffic.sites(), "2 3: 1");
        }
    }
    void underAServer_theHostIsToldFromAWorker() {
        QCOMPARE(Traffic().then(20, pushes(kRate)).then(30, pushes(2e6)).changes(), "5: 10/2 from 20");
        Traffic traffic;
        for (int step = 0; step < 6; ++step)
            traffic.then(1, {{0, kHost, 9e6}, {3, kHost, 1e6}}).then(8, {{3, kHost, 1e6}});
        QCOMPARE(traffic.changes(), "3: 1/10 from 1 only with 5");
    }
    void uploadThatAwaitsItsLastAcknowledgement_isStillSlow() {
        Traffic traffic;
        for (int step = 0; step < 4; ++step)
            traffic.then(12, {{3, kHost, 1e6}}).then(12, {{3, kHost, 0}, {kHost, 3, 1e6}});
        QCOMPARE(traffic.changes(), "3: 1/1 from 0 or 5");
    }
    void hiccupsAndRecoveredLinks_areNotBlamed() {
        QCOMPARE(Traffic().then(20, ring()).then(3, ring({1, 2})).changes(), "");
        QCOMPARE(Traffic().then(20, ring()).then(10, ring({1, 2})).changes(15), "");
        QCOMPARE(Traffic().then(20, ring()).then(40, ring({1, 2})).then(15, ring()).changes(), "");
    }
    void packetLoss_belongsToTheMachineThatAllLossyTransfersShare() {
        Traffic traffic;
        traffic.then(5, {{0, 2, kRate, 0.1, 0.05}, {1, 3, kRate}});
        QCOMPARE(traffic.findings()[2].loss, 0.0);
        traffic.then(5, {{1, 2, kRate, 0.1, 0.05}, {0, 3, kRate}});
        const std::vector<LinkFinding> found = traffic.findings();
        QVERIFY(std::abs(found[2].loss - 0.05) < 0.005);
        QCOMPARE(std::ranges::count(found, 0.0, &LinkFinding::loss), kWorkers);
    }
};

RONDO_TEST(TestTrafficEstimate)

}  // namespace tst_traffic_estimate

#include "tst_traffic_estimate.moc"
