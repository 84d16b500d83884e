// Real links slowed down to what the settings say: the model without sockets, and a ring over real ones.
#include <QTest>

#include "engine/comm/collectives/collectives.h"
#include "engine/comm/control/fault_plan.h"
#include "engine/comm/transfer_log.h"
#include "engine/comm/virtual_time/virtual_runtime.h"
#include "net/data/shaper.h"
#include "tests/support/conformance/communicator_conformance.h"
#include "tests/support/net/ws_world.h"
#include "tests/support/test_main.h"

namespace tst_shaper {

using namespace rondo;
using namespace rondo::test;
using net::ReceivedMessage;
using net::ShapedArrivals;
using net::Shaper;

namespace {

ClusterSpec cluster(double latencyUs, double gbitPerS, double jitterUs = 0) {
    ClusterSpec spec;
    spec.link = {latencyUs, gbitPerS, jitterUs};
    return spec;
}

ClusterSpec inTurns(ClusterSpec spec) {
    spec.link.sharing = LinkSharing::Fifo;
    return spec;
}

/// 1 MB takes 1 ms, and 10 ms to or from worker 1.
ClusterSpec fairCluster() {
    ClusterSpec spec = cluster(0, 8);
    spec.link.sharing = LinkSharing::Fair;
    spec.overrides.push_back({.worker = 1, .gbitPerS = 0.8});
    return spec;
}

bool isNear(Nanoseconds time, double ms) {
    return std::abs(secondsOf(time) * 1e3 - ms) < 1e-4;
}

constexpr Nanoseconds kMs{1'000'000};

ReceivedMessage message(int from, std::int64_t bytes, Nanoseconds begin, Tag tag = 0) {
    ReceivedMessage arrived;
    arrived.header.from = from;
    arrived.header.payloadBytes = static_cast<std::uint64_t>(bytes);
    arrived.header.begin = begin.count();
    arrived.header.tag = tag;
    return arrived;
}

/// Between ranks 0 and 1, from so many milliseconds on.
FaultSpec cut(double fromMs, std::optional<double> forMs) {
    FaultSpec fault;
    fault.kind = FaultKind::CutLink;
    fault.worker = 0;
    fault.peer = 1;
    fault.atSecond = fromMs * 1e-3;
    if (forMs) fault.forSeconds = *forMs * 1e-3;
    return fault;
}

Nanoseconds sinceTheStart() {
    static const Nanoseconds start = steadyNow();
    return steadyNow() - start;
}

/// Plays the model's clock from event to event: the messages' senders and times of arrival.
std::vector<std::pair<int, Nanoseconds>> playOut(ShapedArrivals& arrivals) {
    std::vector<std::pair<int, Nanoseconds>> all;
    while (const auto next = arrivals.next())
        arrivals.release(*next, [&](ReceivedMessage one) { all.emplace_back(one.header.from, one.at); });
    return all;
}

}  // namespace

static std::unique_ptr<WorldUnderTest> makeWorld(const QString& name, int size) {
    ClusterSpec shaped = cluster(20, 50, 10);
    if (name.contains("fair")) shaped.link.sharing = LinkSharing::Fair;
    return makeWsWorld(size, [shaped](net::WorldPlan& plan) { plan.shaped = shaped; });
}

/// A slowed link is still a network like the others.
struct Watch final : DeliveryObserver {
    std::vector<Delivery> all;
    void delivered(const Delivery& delivery) override { all.push_back(delivery); }
};

class TestShaper : public CommunicatorConformance {
    Q_OBJECT
  public:
    TestShaper()
        : CommunicatorConformance({{"shaped websocket", "fairly shaped websocket"}, makeWorld, true}) {}

  private Q_SLOTS:
    void card_sendsOneMessageAfterTheOther() {
        Shaper shaper(inTurns(cluster(10, 8)), 3, 1, Rank{0});
        const auto first = shaper.depart(Rank{1}, 1'000'000, kMs),
                   second = shaper.depart(Rank{2}, 1'000'000, kMs);
        QCOMPARE(first.begin, kMs);
        QCOMPARE(first.freed, 2 * kMs);
        QCOMPARE(second.begin, 2 * kMs);
        QCOMPARE(second.freed, 3 * kMs);
    }

    void message_arrivesAfterLatencyAndTransmission() {
        ShapedArrivals arrivals(std::make_shared<Shaper>(cluster(500, 8), 2, 1, Rank{1}));
        arrivals.add(message(0, 1'000'000, kMs));
        std::vector<Nanoseconds> at;
        arrivals.release(kMs * 5 / 2 - Nanoseconds(1), [&](ReceivedMessage one) { at.push_back(one.at); });
        QVERIFY(at.empty());
        QCOMPARE(playOut(arrivals), (std::vector<std::pair<int, Nanoseconds>>{{0, kMs * 5 / 2}}));
        QVERIFY(arrivals.empty());
    }

    void incast_sharesTheReceiversCard() {
        ShapedArrivals arrivals(std::make_shared<Shaper>(inTurns(cluster(10, 8)), 4, 1, Rank{0}));
        for (const int from : {3, 1, 2}) arrivals.add(message(from, 1'000'000, Nanoseconds{0}));
        const Nanoseconds latency(10'000);
        QCOMPARE(playOut(arrivals), (std::vector<std::pair<int, Nanoseconds>>{
                                        {1, latency + kMs}, {2, latency + 2 * kMs}, {3, latency + 3 * kMs}}));
    }

    void messageSlowerThanTheModel_keepsItsTime() {
        ShapedArrivals arrivals(std::make_shared<Shaper>(cluster(10, 8), 2, 1, Rank{1}));
        ReceivedMessage late = message(0, 1'000'000, Nanoseconds{0});
        late.at = 50 * kMs;
        arrivals.add(std::move(late));
        QCOMPARE(playOut(arrivals), (std::vector<std::pair<int, Nanoseconds>>{{0, 50 * kMs}}));
    }

    void jitter_keepsTheOrderOfMessages() {
        ShapedArrivals arrivals(std::make_shared<Shaper>(cluster(10, 100, 5000), 2, 1, Rank{1}));
        for (Tag i = 0; i < 50; ++i) arrivals.add(message(0, 10, Nanoseconds(i * 1000), i));
        std::vector<Tag> order;
        while (const auto next = arrivals.next())
            arrivals.release(*next, [&](ReceivedMessage one) { order.push_back(one.header.tag); });
        QCOMPARE(order.size(), 50u);
        QVERIFY(std::is_sorted(order.begin(), order.end()));
    }

    void slowCardAndGroups_countAsInTheModel() {
        ClusterSpec spec = cluster(10, 8);
        spec.overrides.push_back({.worker = 1, .latencyUs = 100, .gbitPerS = 4.0});
        ShapedArrivals arrivals(std::make_shared<Shaper>(spec, 3, 1, Rank{0}));
        arrivals.add(message(1, 1'000'000, Nanoseconds{0}));
        QCOMPARE(playOut(arrivals)[0].second, Nanoseconds(100'000) + 2 * kMs);
    }

    void fairCard_givesWhatASlowPeerCannotUseToTheOthers() {
        Shaper shaper(fairCluster(), 4, 1, Rank{0});
        const auto slow = shaper.depart(Rank{1}, 1'000'000, {}), first = shaper.depart(Rank{2}, 900'000, {});
        QVERIFY(isNear(first.shared->end, 1));
        const auto second = shaper.depart(Rank{3}, 900'000, {}), queued = shaper.depart(Rank{3}, 900'000, {});
        QVERIFY(isNear(first.shared->end, 2) && isNear(second.shared->end, 2));
        QVERIFY(isNear(queued.shared->begin, 2) && isNear(queued.shared->end, 3) &&
                isNear(slow.shared->end, 10));
    }

    void fairCard_neverExceedsItsBandwidth_howeverLongItIsBusy() {
        Shaper shaper(fairCluster(), 4, 1, Rank{0});
        Nanoseconds last{0};
        for (int i = 0; i < 200; ++i)
            last = shaper.depart(Rank{2 + i % 2}, 1'000'000, i * kMs / 2).shared->end;
        QVERIFY(isNear(last, 200));
    }

    void fairArrivals_shareTheCard_inWhateverOrderTheyAreRead_andWaitForTheirSender() {
        ShapedArrivals arrivals(std::make_shared<Shaper>(fairCluster(), 5, 1, Rank{0}));
        arrivals.add(message(3, 1'000'000, kMs / 2));
        arrivals.add(message(2, 1'000'000, Nanoseconds{0}));
        arrivals.add(message(4, 1'000'000, 5 * kMs));
        arrivals.postpone(Rank{4}, 0, 9 * kMs);
        arrivals.postpone(Rank{3}, 7, 99 * kMs);  // there is no such message
        const auto all = playOut(arrivals);
        QVERIFY(all.size() == 3 && all[0].first == 2 && all[1].first == 3);
        QVERIFY(isNear(all[0].second, 1.5) && isNear(all[1].second, 2) && isNear(all[2].second, 9));
    }

    void linkTable_sharesUplinksAndMediaBetweenRanks() {
        ClusterSpec spec = fairCluster();
        spec.sites = {{"a", {0, 1, 2}, 4}, {"b", {3, 4}, 80, {}, 8}};
        const auto name = std::to_string(::getpid());
        std::vector<std::unique_ptr<Shaper>> ranks;
        for (Rank rank{0}; rank.value < 6; ++rank.value)
            ranks.push_back(std::make_unique<Shaper>(
                spec, 6, 1, rank, 0, std::make_shared<net::LinkTable>(name, ClusterLinks(spec), 6)));
        const auto send = [&](int from, int to, std::int64_t bytes, Nanoseconds at) {
            ranks[Rank{from}.index()]->depart(Rank{to}, bytes, at);
            return ranks[Rank{to}.index()]->receiveFairly(Rank{from}, bytes, at).times;
        };
        const auto endsAt = [](net::TransferTimes& times, double ms) {
            while (times.update(times.end)) {
            }
            return isNear(times.end, ms);
        };
        // Worker 1 can use 0.1 of the uplink's 0.5 GB/s, which leaves 0.2 for each of the others.
        const auto slow = send(1, 5, 1'000'000, {}), first = send(0, 5, 400'000, {}),
                   second = send(2, 5, 800'000, {});
        QVERIFY(endsAt(*first, 2) && endsAt(*second, 3) && endsAt(*slow, 10));
        // The medium carries both directions, and a message within the site once.
        const auto out = send(3, 5, 1'000'000, 20 * kMs), inside = send(4, 3, 1'000'000, 20 * kMs),
                   in = send(5, 4, 1'000'000, 20 * kMs);
        QVERIFY(endsAt(*out, 23) && endsAt(*inside, 23) && endsAt(*in, 23));
        // Slots are used again, and an uplink never exceeds its bandwidth.
        for (int i = 0; i < 20'000; i += 2) {
            const auto a = send(0, 5, 250'000, (30 + i / 2) * kMs),
                       b = send(2, 4, 250'000, (30 + i / 2) * kMs);
            QVERIFY(endsAt(*a, 31 + 0.5 * i) && endsAt(*b, 31 + 0.5 * i));
        }
        ranks.clear();
        QVERIFY(!QFile::exists("/dev/shm/rondo-links-" + QString::fromStdString(name)));
    }

    void fairBroadcast_arrivesWhenTheSendersCardHasServedAll() {
        ClusterSpec spec = cluster(0, 0.008);  // 100 kB take 100 ms
        spec.link.sharing = LinkSharing::Fair;
        const auto world = makeWsWorld(4, [&](net::WorldPlan& plan) {
            plan.shaped = spec;
            plan.now = sinceTheStart;
        });
        std::array<Nanoseconds, 4> at{};
        onEveryRank(4, [&](int rank) {
            Communicator& comm = world->network(rank).communicator(Lane::Compute);
            const std::vector<float> values(25'000);
            if (rank == 0) at[0] = sinceTheStart();
            for (int to = 1; rank == 0 && to < 4; ++to) comm.sendBuffered(Rank{to}, parcelOf(values, 1));
            comm.flushSends();
            if (rank == 0) return;
            comm.receive(Rank{0}, 1, [](ReceivedBytes) {});
            at[static_cast<std::size_t>(rank)] = sinceTheStart();
        });
        // No load can make it earlier than this.
        QVERIFY(std::ranges::max(at) - at[0] >= 299 * kMs);
    }

    void fairIncast_isTransferForEachSender_untilItsMessageHasArrived() {
        ClusterSpec spec = cluster(0, 0.08);  // 100 kB take 10 ms
        spec.link.sharing = LinkSharing::Fair;
        const auto world = makeWsWorld(4, [&](net::WorldPlan& plan) {
            plan.shaped = spec;
            plan.now = sinceTheStart;
        });
        Watch server;
        world->network(0).observe(Lane::Compute, &server);
        std::array<std::vector<ExchangePart>, 4> parts;
        onEveryRank(4, [&](int rank) {
            Communicator& comm = world->network(rank).communicator(Lane::Compute);
            const std::vector<float> values(25'000);
            if (rank == 0) {
                for (int from = 1; from < 4; ++from) comm.receive(Rank{from}, 1, [](ReceivedBytes) {});
                for (int to = 1; to < 4; ++to) send(comm, Rank{to}, parcelOf(values, 2));
                return;
            }
            TransferLog& log = dynamic_cast<LogsTransfers&>(comm).openTransferLog(sinceTheStart());
            sendReceive(comm, Rank{0}, parcelOf(values, 1), Rank{0}, 2, [](ReceivedBytes) {});
            parts.at(static_cast<std::size_t>(rank)).assign_range(log.close(sinceTheStart()));
        });
        QCOMPARE(server.all.size(), 3u);
        for (const Delivery& push : server.all)
            for (const ExchangePart& part : parts.at(push.from.index()))
                QVERIFY(part.transfer || part.end <= push.begin || part.begin >= push.end);
    }

    // Faults of links, planned or injected.

    void undamagedLinks_areLeftAlone() {
        FaultPlan plan({});
        Shaper shaper({}, 2, 1, Rank{0});
        QVERIFY(!shaper.acts());
        shaper.feel(plan);
        QVERIFY(!shaper.acts());
        plan.add({.kind = FaultKind::Slow, .worker = 1, .atSecond = 0});
        QVERIFY(!shaper.acts());
        plan.add(cut(0, 10));
        QVERIFY(shaper.acts());
    }

    void messageOnACutLink_leavesWhenItIsThereAgain() {
        const FaultPlan plan({cut(1, 9)});
        Shaper sender({}, 3, 1, Rank{0});
        sender.feel(plan);
        QCOMPARE(sender.depart(Rank{1}, 1000, kMs / 2).begin, kMs / 2);
        QCOMPARE(sender.depart(Rank{1}, 1000, 5 * kMs).begin, 10 * kMs);
        QCOMPARE(sender.depart(Rank{2}, 1000, 5 * kMs).begin, 5 * kMs);  // another link
    }

    void cutThatOnlyTheReceiverKnows_delaysTheMessage() {
        const FaultPlan plan({cut(1, 9)});
        const auto card = std::make_shared<Shaper>(std::nullopt, 2, 1, Rank{1});
        card->feel(plan);
        ShapedArrivals arrivals(card);
        QVERIFY(arrivals.add(message(0, 1000, 5 * kMs)));
        std::vector<std::pair<Nanoseconds, Nanoseconds>> times;
        while (const auto next = arrivals.next())
            arrivals.release(*next, [&](ReceivedMessage one) {
                times.emplace_back(Nanoseconds(one.header.begin), one.at);
            });
        QCOMPARE(times, (std::vector<std::pair<Nanoseconds, Nanoseconds>>{{10 * kMs, 10 * kMs}}));
    }

    void degradedLink_takesSoManyTimesAsLong() {
        FaultSpec slow = cut(0, {});
        slow.kind = FaultKind::DegradeLink;
        slow.factor = 3;
        const FaultPlan plan({slow});
        Shaper sender(cluster(500, 8), 2, 1, Rank{0});
        sender.feel(plan);
        QCOMPARE(sender.depart(Rank{1}, 1'000'000, kMs).freed, 4 * kMs);
        const auto card = std::make_shared<Shaper>(cluster(500, 8), 2, 1, Rank{1});
        card->feel(plan);
        ShapedArrivals arrivals(card);
        arrivals.add(message(0, 1'000'000, kMs));
        // 3 · (0.5 ms + 1 ms) later.
        QCOMPARE(playOut(arrivals), (std::vector<std::pair<int, Nanoseconds>>{{0, kMs * 11 / 2}}));
    }

    void linkCutForGood_losesWhatIsSent() {
        const FaultPlan plan({cut(1, {})});
        const auto card = std::make_shared<Shaper>(std::nullopt, 2, 1, Rank{1});
        card->feel(plan);
        QVERIFY(!card->depart(Rank{0}, 10, kMs / 2).lost);
        QVERIFY(card->depart(Rank{0}, 10, 2 * kMs).lost);
        ShapedArrivals arrivals(card);
        QVERIFY(!arrivals.add(message(0, 10, 2 * kMs)));
        QVERIFY(arrivals.empty());
        QVERIFY(card->cutOff(Rank{0}, Rank{1}, 2 * kMs) && !card->cutOff(Rank{0}, Rank{1}, kMs / 2));
    }

    void realLink_isCutForAWhile() {
        // Only rank 1 knows of it.
        FaultPlan plan({cut(0, 400)});
        const auto world = makeWsWorld(2, [](net::WorldPlan& made) { made.now = sinceTheStart; });
        world->network(1).feel(plan);
        Watch watch[2];
        for (int rank : {0, 1}) world->network(rank).observe(Lane::Compute, &watch[rank]);
        onEveryRank(2, [&](int rank) {
            const std::vector<float> values(100, static_cast<float>(rank));
            const Rank other{1 - rank};
            Communicator& comm = world->network(rank).communicator(Lane::Compute);
            for (int i = 0; i < 2; ++i)
                sendReceive(comm, other, parcelOf(values, 1), other, 1, [](ReceivedBytes) {});
        });
        for (const Watch& one : watch) {
            QCOMPARE(one.all.size(), 2u);
            for (const Delivery& delivery : one.all) {
                QVERIFY(delivery.begin >= 400 * kMs);
                QVERIFY(delivery.end >= delivery.begin);
            }
        }
    }

    void realLinkCutForGood_endsSendsAndReceives_data() {
        QTest::addColumn<bool>("sends");
        QTest::newRow("for a message") << false;
        QTest::newRow("for its own to be taken") << true;
    }
    void realLinkCutForGood_endsSendsAndReceives() {
        QFETCH(bool, sends);
        FaultPlan plan({});
        const auto world = makeWsWorld(2, [](net::WorldPlan& made) { made.now = sinceTheStart; });
        world->network(1).feel(plan);
        Communicator& comm = world->network(1).communicator(Lane::Compute);
        if (sends) plan.add(cut(0, {}));
        // The link is cut while rank 1 waits.
        std::thread fault([&] {
            if (!sends) plan.add(cut(0, {}));
        });
        try {
            const std::vector<float> values(100);
            if (sends)
                send(comm, Rank{0}, parcelOf(values, 1));
            else
                comm.receive(Rank{0}, 1, [](ReceivedBytes) {});
            QFAIL("there is no link");
        } catch (const CommError& error) {
            QCOMPARE(error.kind(), CommError::Kind::PeerGone);
            QVERIFY2(QString(error.what()).contains("permanently cut"), error.what());
        }
        fault.join();
    }

    /// Windows of 10, 20 and 40 segments take a round trip each, and the other 98,640 bytes leave at once.
    void longLink_startsSlowly_andAgainAfterAPause() {
        using std::chrono::milliseconds;
        net::Shaper shaper(ClusterSpec{.link = {.latencyUs = 25'000, .gbitPerS = 0.1}}, 2, 1, Rank{1});
        const auto millisecondsFrom = [&](milliseconds begin) {
            return 1e3 * secondsOf(shaper.receiveFairly(Rank{0}, 200'000, begin).earliestEnd - begin);
        };
        QVERIFY(std::abs(millisecondsFrom(milliseconds(0)) - 157.89) < 0.01);
        QVERIFY(std::abs(millisecondsFrom(milliseconds(200)) - 16) < 0.01);
        QVERIFY(std::abs(millisecondsFrom(milliseconds(5000)) - 157.89) < 0.01);
    }

    void ring_isNeverFasterThanItsSimulation() {
        const ClusterSpec spec = cluster(2000, 0.4);
        constexpr int kWorld = 3, kTurns = 5;
        const std::size_t elements = 150'000;
        RunControl control(kWorld, true);
        const auto runtime = makeVirtualRuntime(kWorld, spec, 1, control);
        const auto rings = [&](Communicator& comm) {
            std::vector<float> values(elements);
            for (int turn = 0; turn < kTurns; ++turn) ringAllReduce(comm, values);
        };
        runtime->run([&](Rank rank) { rings(runtime->communicator(rank, Lane::Compute)); });
        const double predicted = secondsOf(runtime->now());
        const auto world = makeWsWorld(kWorld, [&](net::WorldPlan& plan) { plan.shaped = spec; });
        QElapsedTimer timer;
        timer.start();
        world->run(rings);
        const double measured = static_cast<double>(timer.nsecsElapsed()) * 1e-9;
        qInfo("%.1f ms on real sockets, %.1f ms in virtual time: %+.1f %%", measured * 1e3, predicted * 1e3,
              (measured / predicted - 1) * 100);
        QVERIFY(measured > 0.99 * predicted);  // `bench paced` measures how much slower it is.
    }
};

RONDO_TEST(TestShaper)

}  // namespace tst_shaper

#include "tst_shaper.moc"
