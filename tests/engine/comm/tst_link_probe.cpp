// The probe on simulated networks, whose capacities it is not told. tests/rooms/links tries it on the
// kernel's.
#include <QTest>
#include <array>
#include <numeric>
#include <set>

#include "engine/base/random.h"
#include "engine/comm/probe/link_probe.h"
#include "engine/comm/probe/site_search.h"
#include "engine/comm/virtual_time/virtual_runtime.h"
#include "engine/spec/sites.h"
#include "tests/support/exhaustive.h"
#include "tests/support/test_main.h"

namespace tst_link_probe {

using namespace rondo;

using Rates = std::vector<double>;

/// `workers` and `host` are in Mbit/s.
ClusterSpec room(const Rates& workers, double host, double latencyUs = 200) {
    ClusterSpec cluster{.link = {.latencyUs = latencyUs, .sharing = LinkSharing::Fair}};
    cluster.serverLink.gbitPerS = host / 1e3;
    for (const double rate : workers)
        cluster.overrides.push_back({.worker = std::ssize(cluster.overrides), .gbitPerS = rate / 1e3});
    return cluster;
}

struct Probed {
    NetworkEstimate network;
    double seconds = 0;
};

Probed probe(const ClusterSpec& cluster, const std::function<void(const ProbeRank&)>& follow = followProbe) {
    const auto workers = static_cast<int>(cluster.overrides.size());
    RunControl control(workers, true);
    const auto runtime = makeVirtualRuntime(workers + 1, cluster, 1, control, nullptr, {.servers = 1});
    Probed probed;
    runtime->run([&](Rank rank) {
        // No two clocks agree.
        const ProbeRank own{runtime->communicator(rank, Lane::Compute),
                            [&] { return secondsOf(runtime->now()) + 1000.0 * (workers - rank.value); }};
        if (rank.value < workers) {
            follow(own);
            return;
        }
        probed.network = leadProbe(own, Rates(workers, 2e-6 * cluster.link.latencyUs)).network;
        probed.seconds = own.now();
    });
    return probed;
}

bool isNear(double bytesPerSecond, double mbitPerS) {
    if (std::abs(bytesPerSecond * 8e-6 / mbitPerS - 1) <= 0.1) return true;
    qWarning() << bytesPerSecond * 8e-6 << "Mbit/s instead of" << mbitPerS;
    return false;
}

class TestLinkProbe : public QObject {
    Q_OBJECT
  private Q_SLOTS:
    void switchedLinks_areMeasured_data() {
        QTest::addColumn<Rates>("workers");
        QTest::addColumn<double>("host");
        QTest::addColumn<double>("latencyUs");
        QTest::newRow("equal") << Rates{20, 20, 20} << 20.0 << 200.0;
        QTest::newRow("one slow link") << Rates{50, 5, 50} << 50.0 << 200.0;
        QTest::newRow("a slow link in the first group") << Rates{50, 50, 5, 50} << 50.0 << 200.0;
        QTest::newRow("four") << Rates(4, 20) << 20.0 << 200.0;
        QTest::newRow("slow host") << Rates{50, 50, 50} << 10.0 << 200.0;
        QTest::newRow("two workers") << Rates{100, 100} << 100.0 << 200.0;
        QTest::newRow("distant") << Rates{20, 20, 20} << 20.0 << 20'000.0;
        Rates many(20, 30);
        many[19] = 3;
        QTest::newRow("twenty") << many << 100.0 << 200.0;
    }
    void switchedLinks_areMeasured() {
        QFETCH(Rates, workers);
        QFETCH(double, host);
        QFETCH(double, latencyUs);
        const Probed probed = probe(room(workers, host, latencyUs));
        QVERIFY(!probed.network.medium);
        QVERIFY2(probed.seconds < 5.5, qPrintable(QString::number(probed.seconds)));
        workers.push_back(host);
        for (std::size_t rank = 0; rank < workers.size(); ++rank) {
            const LinkEstimate& link = probed.network.machines.at(rank);
            QVERIFY(isNear(link.up, workers[rank]) && isNear(link.down, workers[rank]));
        }
        // A machine's partners may be busy or slow, but the slowest link is always known exactly.
        QVERIFY(!probed.network.machines[std::ranges::min_element(workers) - workers.begin()].atLeast);
        const auto bounds = std::ranges::count(probed.network.machines, true, &LinkEstimate::atLeast);
        const int withoutATurn = latencyUs > 1000 ? 1 : 0;  // longer rounds use up the time
        QVERIFY2(bounds <= std::ssize(workers) / 10 + withoutATurn, qPrintable(QString::number(bounds)));
    }

    void linkThatNobodyCanFill_isALowerBound() {
        const auto machines = probe(room({20, 20, 20}, 200)).network.machines;
        QVERIFY(machines.back().atLeast && isNear(machines.back().up, 60));
        QVERIFY(!machines.front().atLeast && isNear(machines.front().up, 20));
        for (const LinkEstimate& link : probe(room({10}, 100)).network.machines)
            QVERIFY(link.atLeast && isNear(link.up, 10));
    }

    void slowStart_isNotTakenForACapacity() {
        for (const double latencyUs : {5e3, 20e3, 50e3, 150e3})
            for (const double rate : {10, 50, 200, 1000})
                for (const LinkEstimate& link : probe(room(Rates(3, rate), rate, latencyUs)).network.machines)
                    QVERIFY2(link.atLeast || isNear(link.up, rate), qPrintable(QString::number(latencyUs)));
    }

    void slowUpload_isToldFromTheDownload() {
        ClusterSpec cluster = room({50, 5, 50}, 50);
        cluster.overrides[1].downGbitPerS = 0.04;
        const LinkEstimate link = probe(cluster).network.machines[1];
        QVERIFY(isNear(link.up, 5) && isNear(link.down, 40));
    }

    void slowDownload_isFoundAlthoughItsPartnersAreFullToo() {
        ClusterSpec cluster = room(Rates(4, 30), 30);
        cluster.overrides[3].downGbitPerS = 0.0024;
        const LinkEstimate link = probe(cluster).network.machines[3];
        QVERIFY(isNear(link.up, 30) && isNear(link.down, 2.4));
    }

    void sharedMedium_isNotBlamedOnALink() {
        ClusterSpec cluster = room(Rates(5, 300), 300);
        cluster.mediumGbitPerS = 0.04;
        const NetworkEstimate network = probe(cluster).network;
        QVERIFY(isNear(network.medium.value_or(0), 40) && network.uplinks.empty());
        QVERIFY(std::ranges::all_of(network.machines, &LinkEstimate::atLeast));
    }

    void shortfallWithoutABacklogInTheKernel_isNoSharedMedium() {
        const auto estimateWith = [](double backlog) {
            const std::vector<ProbeRound> rounds{
                {{{0, 1, 100, true}}},
                {{{2, 3, 100, true}}},
                {{{0, 1, 40, true, backlog}, {2, 3, 40, true, backlog}}, true}};
            return estimateLinks(4, rounds);
        };
        QVERIFY(estimateWith(0.95).medium);
        QVERIFY(!estimateWith(0.5).medium);
    }

    void lowRateOfABusyMachine_isNoBandwidth() {
        const auto estimateWith = [](double rate) {
            const std::vector<ProbeRound> rounds{{{{2, 0, 100, false}, {2, 1, rate, false}}},
                                                 {{{0, 2, 100, false}, {1, 2, rate, false}}}};
            return estimateLinks(3, rounds).machines;
        };
        QCOMPARE(estimateWith(55)[1].up, 55.0);
        QCOMPARE(estimateWith(45)[1].up, 0.0);
        QCOMPARE(estimateWith(45)[0].up, 100.0);
    }

    void verySlowLink_isFoundAnywhereInTheList() {
        for (std::size_t slow = 0; slow < 7; ++slow) {
            Rates rates(7, 20);
            rates[slow] = 0.5;
            const auto machines = probe(room(rates, 20)).network.machines;
            for (std::size_t rank = 0; rank < rates.size(); ++rank)
                QCOMPARE(machines[rank].up > 0 && machines[rank].up < 1e6 / 8, rank == slow);
        }
    }

    void randomRooms_getNoWrongCapacity() {
        constexpr std::array kRates{2.0, 5.0, 10.0, 20.0, 20.0, 20.0, 50.0};
        Random random(5);
        for (int trial = 0; trial < (test::exhaustive() ? 1000 : 60); ++trial) {
            Rates rates(3 + random.below(7));
            for (double& rate : rates) rate = kRates.at(random.below(kRates.size()));
            const NetworkEstimate network =
                probe(room({rates.begin(), rates.end() - 1}, rates.back())).network;
            QString where;
            QDebug(&where) << rates;
            QVERIFY2(!network.medium && network.uplinks.empty(), qPrintable(where));
            for (std::size_t rank = 0; rank < rates.size(); ++rank) {
                const LinkEstimate& link = network.machines[rank];
                const double slower = std::min(link.up, link.down);
                QVERIFY2(link.atLeast ? slower * 8e-6 < 1.1 * rates[rank] : isNear(slower, rates[rank]),
                         qPrintable(where));
            }
        }
    }

    void slowUplink_isFoundWhereverItsMachinesAreInTheList() {
        Random random(7);
        for (int trial = 0; trial < (test::exhaustive() ? 1000 : 60); ++trial) {
            const Rates rates(3 + random.below(9), 40);
            ClusterSpec cluster = room(rates, trial % 2 == 0 ? 40 : 400);
            const double uplink = 3 + static_cast<double>(random.below(8));
            const std::size_t wanted = 2 + random.below(rates.size() - 2);
            std::set<std::int64_t> behind;
            while (behind.size() < wanted)
                behind.insert(static_cast<std::int64_t>(random.below(rates.size())));
            cluster.sites = {{"apart", {behind.begin(), behind.end()}, uplink / 1e3, 0}};
            QByteArray where;
            for (const WorkerOverride& own : cluster.overrides)
                where += behind.contains(own.worker) ? '2' : '1';

            const NetworkEstimate network = probe(cluster).network;
            QVERIFY2(!network.medium && network.uplinks.size() == 1 &&
                         isNear(network.uplinks[0].rates[0], uplink) &&
                         isNear(network.uplinks[0].rates[1], uplink),
                     where);
            for (const WorkerOverride& own : cluster.overrides) {
                const LinkEstimate& link = network.machines.at(static_cast<std::size_t>(own.worker));
                QVERIFY2(link.site.has_value() == behind.contains(own.worker), where);
                QVERIFY2(link.atLeast || isNear(link.up, 40), where);
            }
        }
    }

    void severalSites_areFoundBesideSlowLinks_data() {
        QTest::addColumn<bool>("directionsDiffer");
        QTest::newRow("equal directions") << false;
        QTest::newRow("home lines") << true;
    }
    void severalSites_areFoundBesideSlowLinks() {
        QFETCH(bool, directionsDiffer);
        Random random(11);
        int trials = test::exhaustive() ? 600 : 60, complete = 0;
        for (int trial = 0; trial < trials; ++trial) {
            Rates rates(6 + random.below(trial % 10 == 0 ? 25 : 7), 40);
            std::vector<std::int64_t> order(rates.size());
            std::iota(order.begin(), order.end(), 0);
            for (std::size_t i = 1; trial % 3 > 0 && i < order.size(); ++i)
                std::swap(order[i], order[random.below(i + 1)]);
            std::vector<SiteSpec> sites(2 + random.below(2));
            for (std::size_t site = 0; site < sites.size(); ++site) {
                const std::size_t spare = order.size() - 2 * (sites.size() - site);
                sites[site] = {
                    "site " + std::to_string(site), {}, (3 + static_cast<double>(random.below(8))) / 1e3};
                for (std::size_t count = 2 + random.below(spare / 2 + 1); count > 0;
                     --count, order.pop_back())
                    sites[site].workers.push_back(order.back());
                if (!directionsDiffer) continue;
                sites[site].downGbitPerS =
                    sites[site].gbitPerS * std::array{1, 3, 10, 100}.at(random.below(4));
                if (random.below(3) == 0) std::swap(sites[site].gbitPerS, *sites[site].downGbitPerS);
            }
            if (!order.empty() && trial % 4 == 0) rates[static_cast<std::size_t>(order.back())] = 4;
            ClusterSpec cluster = room(rates, trial % 2 == 0 ? 40 : 400);
            cluster.sites = sites;
            const std::vector<int> truth = sitesOfWorkers(cluster, std::ssize(rates));
            QString where;
            QDebug(&where) << trial << truth;

            const NetworkEstimate network = probe(cluster).network;
            bool hasAll = !network.medium;
            for (std::size_t one = 0; one < rates.size(); ++one) {
                const LinkEstimate& link = network.machines[one];
                QVERIFY2(link.atLeast || isNear(link.up, rates[one]), qPrintable(where));
                const bool isPlaced = link.site && network.uplinks[*link.site].isCertain;
                hasAll = hasAll && isPlaced == (truth[one] != kNone);
                if (!isPlaced) continue;
                QVERIFY2(truth[one] != kNone, qPrintable(where));
                const SiteSpec& real = sites[static_cast<std::size_t>(truth[one])];
                const SharedUplink& found = network.uplinks[*link.site];
                const std::array mbitPerS{1e3 * real.gbitPerS,
                                          1e3 * real.downGbitPerS.value_or(real.gbitPerS)};
                for (const std::size_t side : {0U, 1U}) {
                    const bool isBound = !found.isLimit[side] && found.rates[side] * 8e-6 < mbitPerS[side];
                    QVERIFY2(isBound || isNear(found.rates[side], mbitPerS[side]), qPrintable(where));
                }
                for (std::size_t other = 0; other < one; ++other)
                    QVERIFY2(network.machines[other].site != link.site || truth[other] == truth[one],
                             qPrintable(where));
            }
            complete += hasAll ? 1 : 0;
            if (!hasAll) qInfo() << "incomplete:" << where;
        }
        // Three sites behind a slow host can use up the time for two directions. Nobody is blamed then.
        qInfo("%d of %d rooms are complete", complete, trials);
        QVERIFY(complete >= trials * (directionsDiffer ? 85 : 95) / 100);
    }

    void slowWorkersThatCannotBeTried_areNeitherASiteNorBlamed() {
        std::vector<ProbeRound> rounds(2);
        for (int worker = 0; worker < 4; ++worker) {
            rounds[0].flows.push_back({4, worker, worker < 2 ? 100.0 : 5.0, true});
            rounds[1].flows.push_back({worker, 4, worker < 2 ? 100.0 : 5.0, true});
        }
        const auto timeIsUp = [](const ProbeRound&, SiteRoundPurpose) { return std::optional<ProbeRound>(); };
        const auto sites = findSites(5, rounds, std::vector{0, 1, 2, 3}, timeIsUp);
        QVERIFY(sites.found.size() == 1 && !sites.found[0].uplink.isCertain);
        QCOMPARE(sites.found[0].workers, (std::vector{2, 3}));
        QCOMPARE(estimateLinks(5, rounds, sites).machines[2].up, 0.0);
    }

    void proof_carriesTheModelInEachDirection() {
        ClusterSpec cluster = room({2}, 100);
        cluster.overrides[0].downGbitPerS = 0.008;
        constexpr std::int64_t kModelBytes = 2'000'000;
        LinkProof proof;
        int parts = 0;
        for (; !proof.covers(kModelBytes); ++parts) {
            RunControl control(1, true);
            const auto runtime = makeVirtualRuntime(2, cluster, 1, control, nullptr, {.servers = 1});
            runtime->run([&](Rank rank) {
                const ProbeRank own{runtime->communicator(rank, Lane::Compute),
                                    [&] { return secondsOf(runtime->now()); }};
                rank.value == 0 ? followProbe(own) : proveLink(own, 4e-4, kModelBytes, proof);
            });
        }
        QVERIFY(parts > 1 && proof.down.bytes < 1.5 * kModelBytes);
        QVERIFY(isNear(proof.up.fastest.bytesPerSecond, 2) && isNear(proof.down.fastest.bytesPerSecond, 8));
    }

    void machinesThatOnlyMetPeersAcrossAnUplink_areTriedAlone() {
        ClusterSpec cluster = room(Rates(8, 40), 400);
        cluster.sites = {{"apart", {0, 1, 4, 7}, 0.006, 0}};
        const NetworkEstimate network = probe(cluster).network;
        QVERIFY(!network.medium && network.uplinks.size() == 1 &&
                isNear(network.uplinks[0].fastestLimit(), 6));
    }

    void equallySlowLinks_areNoUplink() {
        for (const Rates& rates :
             {Rates{4, 40, 40, 4, 40, 40}, Rates{40, 4, 4, 40}, Rates{4, 40, 4, 40, 4}}) {
            const NetworkEstimate network = probe(room(rates, 40)).network;
            QVERIFY(network.uplinks.empty());
            for (std::size_t rank = 0; rank < rates.size(); ++rank)
                QVERIFY(rates[rank] > 4 || isNear(network.machines[rank].up, 4));
        }
    }

    void ringThatAcknowledgementsSlowDown_isNoUplink() {
        constexpr double kLink = 19e6 / 8;
        std::vector<ProbeRound> rounds(9);
        rounds.back().disjoint = true;
        for (int hub = 0; hub < 4; ++hub) {
            rounds.back().flows.push_back({hub, (hub + 1) % 4, (hub % 2 == 0 ? 0.95 : 0.5) * kLink, true});
            for (int other = 0; other < 4; ++other) {
                if (other == hub) continue;
                rounds[static_cast<std::size_t>(hub)].flows.push_back({hub, other, kLink / 3, true});
                rounds[static_cast<std::size_t>(hub) + 4].flows.push_back({other, hub, kLink / 3, true});
            }
        }
        const NetworkEstimate network = estimateLinks(4, rounds);
        QVERIFY(network.uplinks.empty() && !network.medium);
        for (const LinkEstimate& link : network.machines) QVERIFY(isNear(link.up, 19));
    }

    void roundTripOfAWorker_isThatToMostOfItsPeers() {
        ProbeRound round;
        for (int from = 0; from < 4; ++from)
            for (int to = from + 1; to < 4; ++to)
                round.flows.push_back(
                    {.from = from, .to = to, .bytesPerSecond = 1e6, .roundTrip = to >= 2 ? 0.05 : 0.001});
        const auto machines = estimateLinks(4, {&round, 1}).machines;
        QCOMPARE(machines[0].peerRoundTrip, 0.001);
        QCOMPARE(machines[2].peerRoundTrip, 0.05);
        QCOMPARE(machines[3].peerRoundTrip, 0.0);  // the host
    }

    void invalidMessage_endsTheProbe() {
        for (const std::int64_t size : {0, 31, 32}) {
            const std::vector bytes(size, std::byte{0xff});
            const auto sendGarbage = [&](const ProbeRank& own) {
                send(own.comm, Rank{1}, {.bytes = bytes, .payloadBytes = size});
            };
            try {
                probe(room({20}, 20), sendGarbage);
                QFAIL("the probe accepted it");
            } catch (const CommError& error) {
                QCOMPARE(error.kind(), CommError::Kind::WrongSize);
            }
        }
    }
};

RONDO_TEST(TestLinkProbe)

}  // namespace tst_link_probe

#include "tst_link_probe.moc"
