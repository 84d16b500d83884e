// Messages of members on their way to the coordinator of a run, and impossible ones, which must not harm the
// host.
#include <QTest>
#include <limits>

#include "tests/support/net/scripted_host.h"
#include "tests/support/test_main.h"

namespace tst_host_worker_pool {

using namespace rondo;
using namespace rondo::test;
using net::test::TestMember;

namespace {

StepEnded step(std::int32_t number) {
    StepEnded ended;
    ended.step = Step{number};
    ended.samples = 1;
    return ended;
}

FaultHappened fault(std::uint32_t run, std::int32_t rank, std::int32_t number) {
    FaultHappened event;
    event.stamp.run = run;
    event.stamp.rank = Rank{rank};
    event.step = number;
    return event;
}

using Sends = std::function<void(TestMember&, std::uint32_t world)>;

RankFigures figures(const std::function<void(RankFigures&)>& change) {
    RankFigures figures;
    change(figures);
    return figures;
}

}  // namespace

class TestHostWorkerPool : public QObject {
    Q_OBJECT
  private Q_SLOTS:
    void reportsOfARank_reachTheCoordinator() {
        ScriptedHost host;
        TestMember ann(host.room, "ann");
        QVERIFY(ann.untilJoined());
        const cli::HostWorkerPool::Run run(*host.pool, 1);
        const auto world = host.begin({1}, 1, 0);
        sendAs(ann, world[0].generation, step(0));
        sendAs(ann, world[0].generation, StateAtEnd{world[0].generation, {}, {}});
        auto message = host.next();
        QVERIFY(message && message->member == 1);
        QCOMPARE(std::get<StepEnded>(std::get<RankReport>(message->news)).samples, 1);
        message = host.next();
        QVERIFY(message);
        // The coordinator counts worlds from 0 in each run; the numbers that members get never repeat.
        QCOMPARE(std::get<StateAtEnd>(std::get<RankReport>(message->news)).generation, 0u);
    }

    // Reports of an ended run may still arrive during the next one.
    void lateReportsOfARun_areDropped() {
        ScriptedHost host;
        TestMember ann(host.room, "ann"), bob(host.room, "bob");
        QVERIFY(ann.untilJoined() && bob.untilJoined());
        const std::vector<MemberId> members{ann.welcome->member, bob.welcome->member};
        std::uint32_t first = 0;
        {
            const cli::HostWorkerPool::Run run(*host.pool, 1);
            first = host.begin(members, 1, 0)[0].generation;
            sendAs(ann, first, step(0));
            QVERIFY(host.next());
            // The run is stopped here, without waiting for the states of its members.
            host.pool->order(members[0], EndWorld{0, false, "the run is over"});
        }
        sendAs(ann, first, step(1));  // between the runs
        const cli::HostWorkerPool::Run run(*host.pool, 2);
        const std::uint32_t second = host.begin(members, 2, 0)[0].generation;
        QVERIFY(second != first);
        sendAs(ann, first, step(2));
        sendAs(ann, first, StateAtEnd{first, {}, {}});
        sendAs(ann, {fault(1, 0, 2)});
        sendAs(ann, second, step(7));
        const auto message = host.next();
        QVERIFY(message);
        QCOMPARE(std::get<StepEnded>(std::get<RankReport>(message->news)).step, Step{7});
        QVERIFY(!host.inbox.take(std::chrono::milliseconds(0)));
        QVERIFY(host.events.events.empty());
        QVERIFY(host.room.gone.empty());  // late reports don't remove their member
    }
    void lateEvents_keepTheRankOfTheirWorld() {
        ScriptedHost host;
        TestMember ann(host.room, "ann"), bob(host.room, "bob");
        QVERIFY(ann.untilJoined() && bob.untilJoined());
        const MemberId a = ann.welcome->member, b = bob.welcome->member;
        const cli::HostWorkerPool::Run run(*host.pool, 1);
        const std::uint32_t first = host.begin({b, a}, 1, 0)[0].generation;
        const std::uint32_t second = host.begin({a}, 1, 1)[0].generation;
        QCOMPARE(second, first + 1);
        sendAs(ann, {fault(1, 1, 3)});  // from its rank in the previous world
        sendAs(ann, first, step(0));
        sendAs(ann, second, step(4));
        const auto message = host.next();
        QVERIFY(message);
        QCOMPARE(std::get<StepEnded>(std::get<RankReport>(message->news)).step, Step{4});
        QCOMPARE(host.events.events.size(), std::size_t{1});
        sendAs(bob, second, step(4));  // no rank of this world
        sendAs(ann, second, step(5));
        const auto after = host.next();
        QVERIFY(after && after->member == a);
    }

    void memberThatFloodsTheHost_isLost_andCostsLittleMemory() {
        ScriptedHost host;
        TestMember ann(host.room, "ann"), bob(host.room, "bob");
        QVERIFY(ann.untilJoined() && bob.untilJoined());
        const MemberId a = ann.welcome->member, b = bob.welcome->member;
        const cli::HostWorkerPool::Run run(*host.pool, 1);
        host.inbox.allow(mostBytesOfRank(1000));
        const std::uint32_t world = host.begin({a, b}, 1, 0)[0].generation;
        // The coordinator evaluates and takes no message meanwhile.
        const ReadyForEvaluation weights{0, std::vector<float>(250'000)};
        for (int i = 0; i < 100; ++i) sendAs(ann, world, weights);
        QVERIFY(host.room.untilState(a, net::MemberState::Removed));
        QCOMPARE(host.room.latest(a).detail,
                 std::string("exceeded the limit of 16 MB of queued messages per machine"));
        sendAs(bob, world, step(0));
        std::size_t bytes = 0;
        bool lost = false, bobs = false;
        while (!lost || !bobs) {
            const auto message = host.next();
            QVERIFY(message);
            lost = lost || std::holds_alternative<MemberLost>(message->news);
            bobs = bobs || message->member == b;
            if (const auto* report = std::get_if<RankReport>(&message->news))
                if (const auto* meeting = std::get_if<ReadyForEvaluation>(report))
                    bytes += 4 * meeting->weights.size();
        }
        QVERIFY2(bytes > 10'000'000 && bytes <= host.inbox.mostBytes(), qPrintable(QString::number(bytes)));
    }
    void messageLongerThanAnyState_isNotRead() {
        ScriptedHost host;
        TestMember ann(host.room, "ann");
        QVERIFY(ann.untilJoined());
        const cli::HostWorkerPool::Run run(*host.pool, 1);
        host.inbox.allow(mostBytesOfRank(1000));
        const std::uint32_t world = host.begin({1}, 1, 0)[0].generation;
        // A message as large as the model's state is accepted.
        sendAs(ann, world, ReadyForEvaluation{0, std::vector<float>(8 * 1000 + 4'000'000)});
        const auto message = host.next();
        QVERIFY(message && std::holds_alternative<RankReport>(message->news));
        sendAs(ann, world, ReadyForEvaluation{0, std::vector<float>(5'000'000)});
        QVERIFY(host.room.untilState(1, net::MemberState::Lost));
        QCOMPARE(host.room.latest(1).detail,
                 "message longer than " + std::to_string(mostBytesOfRank(1000) + net::FrameHeader::kBytes) +
                     " bytes");
    }

    void impossibleReport_removesOnlyItsMember_data() {
        QTest::addColumn<Sends>("sends");
        QTest::addColumn<QString>("why");
        constexpr auto kMost = std::numeric_limits<std::int64_t>::max();
        const auto report = [](auto message) -> Sends {
            return [message](TestMember& member, std::uint32_t world) { sendAs(member, world, message); };
        };
        const auto ended = [&](const std::function<void(RankFigures&)>& change) {
            return report(RankEnded{figures(change), {}});
        };
        QTest::newRow("step=-1") << report(step(-1)) << "a step outside the current generation";
        QTest::newRow("samples") << report(StepEnded{.samples = kMost}) << "invalid sample count";
        QTest::newRow("bytes=-1") << report(StepEnded{.payloadBytes = -1}) << "invalid byte count";
        QTest::newRow("time") << report(StepEnded{.ended = Nanoseconds{kMost}}) << "a time outside the run";
        QTest::newRow("share=nan") << report(StepEnded{.share = StageShare{std::nan(""), 0}})
                                   << "an invalid duration";
        QTest::newRow("met after -3") << report(ReadyForEvaluation{-3, {}}) << "invalid step count";
        QTest::newRow("stands") << report(WaitingForStep{Step{-7}})
                                << "a step outside the current generation";
        QTest::newRow("skipped") << report(StepsSkipped{Step{0}, Step{-2}})
                                 << "a step outside the current generation";
        QTest::newRow("phase=inf") << ended([](RankFigures& f) {
            f.phaseSeconds[2] = std::numeric_limits<double>::infinity();
        }) << "invalid phase duration";
        QTest::newRow("link to rank 1") << ended([](RankFigures& f) {
            f.sentTo[Rank{1}] = {1, 1, 1};
        }) << "a rank that does not exist";
        QTest::newRow("link to rank -2") << ended([](RankFigures& f) {
            f.sentTo[Rank{-2}] = {1, 1, 1};
        }) << "a rank that does not exist";
        QTest::newRow("traffic") << ended([](RankFigures& f) {
            f.sentTo[Rank{0}] = {1, kMost, 1};
        }) << "invalid byte count";
        QTest::newRow("another's fault")
            << ended([](RankFigures& f) { f.faults = {fault(1, 3, 0)}; }) << "another rank's fault";
        QTest::newRow("state") << report(StateAtEnd{0, {-1, {}, {}}, {}}) << "invalid step count";
        const auto bytes = [](const std::vector<std::byte>& body) -> Sends {
            return [body](TestMember& member, std::uint32_t world) {
                net::FrameHeader header;
                header.kind = net::FrameHeader::Kind::RankMessage;
                header.generation = world;
                header.payloadBytes = body.size();
                member.member->send(header, body);
            };
        };
        QTest::newRow("noise") << bytes({std::byte{9}, std::byte{9}}) << "malformed message";
        // A state of a million empty names, two bytes each.
        std::vector<std::byte> names{std::byte{7},    std::byte{0},    std::byte{0},
                                     std::byte{0xc0}, std::byte{0x84}, std::byte{0x3d}};
        names.resize(names.size() + 2'000'000);
        QTest::newRow("a million names") << bytes(names) << "longer than any run allows";
        const auto event = [](const Event& event) -> Sends {
            return [event](TestMember& member, std::uint32_t) { sendAs(member, {event}); };
        };
        QTest::newRow("another's event") << event(fault(1, 2, 0)) << "not allowed to send";
        QTest::newRow("event of the run") << event(StepCompleted{Stamp{1, Rank{0}}}) << "not allowed to send";
        QTest::newRow("end of the run") << event(RunEnded{Stamp{1, Rank{0}}}) << "not allowed to send";
    }
    void impossibleReport_removesOnlyItsMember() {
        QFETCH(Sends, sends);
        QFETCH(QString, why);
        ScriptedHost host;
        TestMember ann(host.room, "ann");
        QVERIFY(ann.untilJoined());
        const cli::HostWorkerPool::Run run(*host.pool, 1);
        const std::uint32_t world = host.begin({1}, 1, 0)[0].generation;
        sends(ann, world);
        QVERIFY(host.room.untilState(1, net::MemberState::Removed));
        const std::string detail = host.room.latest(1).detail;
        QVERIFY2(detail.find(why.toStdString()) != std::string::npos, detail.c_str());
        const auto message = host.next();
        QVERIFY(message && std::holds_alternative<MemberLost>(message->news));
        QVERIFY(host.events.events.empty());
        // The host still accepts members.
        TestMember bob(host.room, "bob");
        QVERIFY(bob.untilJoined());
    }

    void eventsWithImpossibleValues_areDropped() {
        ScriptedHost host;
        TestMember ann(host.room, "ann");
        QVERIFY(ann.untilJoined());
        const cli::HostWorkerPool::Run run(*host.pool, 1);
        const std::uint32_t world = host.begin({1}, 1, 0)[0].generation;
        const auto span = [](std::int64_t begin, std::int64_t end, std::int32_t peer) {
            Span span;
            span.stamp = {1, Rank{0}, 0, Nanoseconds{end}};
            span.begin = Nanoseconds{begin};
            span.peer = Rank{peer};
            return span;
        };
        Message toAnother;
        toAnother.stamp = {1, Rank{0}};
        toAnother.to = Rank{3};
        sendAs(ann, {span(0, std::numeric_limits<std::int64_t>::max(), -1), span(5, 4, -1), span(0, 1, 9),
                     toAnother, span(1, 2, 0)});
        sendAs(ann, world, step(0));
        QVERIFY(host.next());
        QCOMPARE(host.events.events.size(), std::size_t{1});
        QCOMPARE(stampOf(host.events.events[0]).at, Nanoseconds{2});
        QVERIFY(host.room.gone.empty());
    }

    void eventsWithoutARun_areDropped() {
        ScriptedHost host;
        TestMember ann(host.room, "ann"), bob(host.room, "bob");
        QVERIFY(ann.untilJoined() && bob.untilJoined());
        for (int i = 0; i < 100; ++i) sendAs(ann, 0, step(i));
        ann.member->leave("bye");
        QVERIFY(host.room.untilState(ann.welcome->member, net::MemberState::Left));
        QVERIFY(!host.inbox.take(std::chrono::milliseconds(0)));
    }
};

RONDO_TEST(TestHostWorkerPool)

}  // namespace tst_host_worker_pool

#include "tst_host_worker_pool.moc"
