// Messages through the host, for ranks that don't reach each other.
#include <QTest>
#include <future>

#include "engine/comm/collectives/collectives.h"
#include "net/membership/relay.h"
#include "net/security/authentication.h"
#include "tests/support/exhaustive.h"
#include "tests/support/net/raw_socket.h"
#include "tests/support/net/test_proxy.h"
#include "tests/support/net/test_room.h"
#include "tests/support/net/ws_world.h"
#include "tests/support/test_main.h"

namespace tst_relay {

using namespace rondo;
using namespace rondo::net;
using namespace rondo::net::test;
using namespace rondo::test;
using namespace std::chrono_literals;

namespace {

/// A host with a relay, and members that are its ranks 0, 1, 2 …
struct Exchange {
    explicit Exchange(int count, Relay::Options options = {}, bool secure = false,
                      const Relay::Tell& tell = {}) {
        HostHandlers handlers;
        handlers.relay = [this](RelayRequest request) { relay->take(std::move(request)); };
        HostOptions hosting = quickHost();
        hosting.secure = secure;
        room = std::make_unique<TestRoom>(std::move(hosting), std::move(handlers));
        relay = std::make_unique<Relay>(room->io, options, [this, tell](Rank rank, const Relayed& news) {
            if (tell) tell(rank, news);
            for (const MemberInfo& info : room->host->roster())
                if (info.rank == rank && info.present()) room->host->send(info.member, news);
        });
        for (int i = 0; i < count; ++i) {
            members.push_back(std::make_unique<TestMember>(*room, "lab"));
            ready = members.back()->untilJoined() && ready;
            members.back()->member->send(Ready{1, 0, 0, ownSoftware()});
            ready = room->untilState(memberOf(i), MemberState::Ready) && ready;
            room->host->setRank(memberOf(i), Rank{i});
            ready = room->untilState(memberOf(i), MemberState::Training) && ready;
        }
        if (!ready) throw std::runtime_error("no member has joined");
    }
    ~Exchange() {
        // The host first: it passes relay requests on to `relay`.
        members.clear();
        room->host.reset();
        relay.reset();
    }
    const Welcome& welcomeOf(int rank) const { return *members[static_cast<std::size_t>(rank)]->welcome; }
    MemberId memberOf(int rank) const { return welcomeOf(rank).member; }
    RelayAccess accessOf(int rank) const {
        return {*readUrl(room->place.url),
                room->place.code.secret,
                *welcomeOf(rank).token,
                {{}, room->place.code.fingerprint}};
    }
    /// Lets `cut` make peers of this plan unreachable, and gives it the relay.
    void cutOff(WorldPlan& plan, const std::function<void(PeerPlace&)>& cut) const {
        for (PeerPlace& place : plan.peers) cut(place);
        plan.reverseAfter = 20ms;
        plan.relayAfter = 60ms;
        plan.relay = accessOf(plan.rank.value);
    }
    bool untilFigures(std::size_t waiting, std::size_t pairs) const {
        return QTest::qWaitFor(
            [&] {
                const auto now = relay->figures();
                return now.waiting == waiting && now.pairs == pairs;
            },
            60'000);
    }

    std::unique_ptr<TestRoom> room;
    std::unique_ptr<Relay> relay;
    std::vector<std::unique_ptr<TestMember>> members;
    bool ready = true;
};

void withoutListener(PeerPlace& place) {
    place.port = 1;
}
void withoutAddress(PeerPlace& place) {
    place.host.clear();
}

std::unique_ptr<RankNetworkWorld> relayedWorld(
    const Exchange& exchange, int size, const std::function<void(WorldPlan&)>& change = [](WorldPlan&) {}) {
    return makeWsWorld(size, [&](WorldPlan& plan) {
        exchange.cutOff(plan, withoutAddress);
        change(plan);
    });
}

/// A relay connection over a raw socket.
class RawRelay {
  public:
    RawRelay(const Exchange& exchange, int rank, RelayPart part) : socket_(exchange.room->place.port) {
        socket_.upgrade();
        const auto message = readControlMessage(text());
        if (!message || !std::holds_alternative<Challenge>(*message)) return;
        const auto& challenge = std::get<Challenge>(*message);
        Hello hello;
        hello.role = Role::Relay;
        hello.nonce = randomSecret();
        const RelayAccess access = exchange.accessOf(rank);
        const Secret32 key = keyOfCode(access.secret, challenge.salt, challenge.iterations);
        hello.proof = proofOfClient(key, {challenge.nonce, hello.nonce, nameOf(Role::Relay), {}});
        hello.token = access.token;
        hello.relay = part;
        socket_.send(RawSocket::frame(RawSocket::Text, toText(hello)));
        welcome = text();
    }
    std::string text() {
        const auto frame = socket_.readUntil(RawSocket::Text);
        return frame ? frame->payload : std::string();
    }
    void send(const std::string& message) { socket_.send(RawSocket::frame(RawSocket::Binary, message)); }
    std::string binary() {
        const auto frame = socket_.readUntil(RawSocket::Binary);
        return frame ? frame->payload : std::string();
    }
    int closeCode() {
        const auto frame = socket_.readUntil(RawSocket::Close);
        return frame ? frame->code() : 0;
    }
    std::string welcome;

  private:
    RawSocket socket_;
};

std::string messageOf(const FrameHeader& header, const std::string& body) {
    const auto head = encode(header);
    return std::string(reinterpret_cast<const char*>(head.data()), head.size()) + body;
}

FrameHeader headerFrom0To1(std::size_t bytes) {
    FrameHeader header;
    header.generation = 7;
    header.from = 0;
    header.to = 1;
    header.payloadBytes = bytes;
    return header;
}

}  // namespace

class TestRelay : public QObject {
    Q_OBJECT
  private Q_SLOTS:
    // Ranks.

    void oddEmptyAndLargeMessages_goThroughTheHost_data() {
        QTest::addColumn<bool>("hasAddress");
        QTest::addColumn<bool>("secure");
        QTest::newRow("addresses without an answer") << true << false;
        QTest::newRow("no address known") << false << false;
        QTest::newRow("encrypted") << false << true;
    }
    void oddEmptyAndLargeMessages_goThroughTheHost() {
        SKIP_UNLESS_ROW("no address known");
        QFETCH(bool, hasAddress);
        QFETCH(bool, secure);
        const Exchange exchange(2, {}, secure);
        const auto world = makeWsWorld(2, [&](WorldPlan& plan) {
            exchange.cutOff(plan, hasAddress ? withoutListener : withoutAddress);
            plan.lanes = {Lane::Compute, Lane::Communication};
        });
        QCOMPARE(exchange.relay->figures().pairs, std::size_t{2});  // a lane each
        std::atomic<int> good = 0;
        onEveryRank(2, [&](int rank) {
            const Rank other{1 - rank};
            QVERIFY(dynamic_cast<WsNetwork&>(world->network(rank)).routes().at(other).relayed);
            for (const Lane lane : {Lane::Compute, Lane::Communication}) {
                Communicator& comm = world->network(rank).communicator(lane);
                for (const std::size_t size : {0u, 1u, 33u, 16'385u, 0u, 5'000'001u}) {
                    const std::vector<float> mine(size, static_cast<float>(rank + 1));
                    const std::vector<float> theirs(size, static_cast<float>(other.value + 1));
                    sendReceive(comm, other, parcelOf(mine, 3), other, 3, [&](ReceivedBytes bytes) {
                        const bool same =
                            static_cast<std::size_t>(bytes.size()) == 4 * size &&
                            (size == 0 || std::memcmp(bytes.data(), theirs.data(), 4 * size) == 0);
                        good += same;
                    });
                }
            }
        });
        QCOMPARE(good.load(), 2 * 2 * 6);
    }

    void onlyUnreachablePairs_areRelayed() {
        const Exchange exchange(3);
        // Ranks 0 and 2 can't reach each other; rank 1 can't dial rank 0, which dials it instead.
        const auto world = makeWsWorld(3, [&](WorldPlan& plan) {
            exchange.cutOff(plan, [&](PeerPlace& place) {
                if (plan.rank.value + place.rank.value == 2) withoutAddress(place);
                if (plan.rank.value == 1 && place.rank.value == 0) withoutListener(place);
            });
            plan.relayAfter = 1h;
        });
        std::vector<float> sums(3);
        onEveryRank(3, [&](int rank) {
            std::vector<float> values{static_cast<float>(rank + 1)};
            ringAllReduce(world->network(rank).communicator(Lane::Compute), values);
            sums[static_cast<std::size_t>(rank)] = values[0];
        });
        QCOMPARE(sums, (std::vector<float>{6, 6, 6}));
        const auto relayed = [&](int rank, int other) {
            return dynamic_cast<WsNetwork&>(world->network(rank)).routes().at(Rank{other}).relayed;
        };
        QVERIFY(relayed(0, 2) && relayed(2, 0));
        QVERIFY(!relayed(0, 1) && !relayed(1, 0) && !relayed(1, 2) && !relayed(2, 1));
    }

    void deferredPairs_areConnectedOnFirstUse_data() {
        QTest::addColumn<bool>("isReachable");
        QTest::newRow("direct") << true;
        QTest::newRow("relayed") << false;
    }
    void deferredPairs_areConnectedOnFirstUse() {
        QFETCH(bool, isReachable);
        const auto listeners = listenersFor(4);
        const Exchange exchange(4, {}, false, [&](Rank rank, const Relayed& news) {
            listeners[rank.index()]->awaitedAtRelay(news);
        });
        const auto connect = [&](int rank) {
            WorldPlan plan = planOf(rank, listeners);
            exchange.cutOff(plan, isReachable ? [](PeerPlace&) {} : withoutListener);
            if (isReachable) plan.relayAfter = 1h;
            // Rank 3 connects to all at once, as earlier releases do.
            for (const PeerPlace& place : plan.peers)
                if (rank < 3) plan.deferred.insert(place.rank);
            return connectWorld(*listeners[static_cast<std::size_t>(rank)], plan);
        };
        RankNetworkWorld world(4, connect);
        const auto routesOf = [&](int rank) {
            return dynamic_cast<WsNetwork&>(world.network(rank)).routes();
        };
        QCOMPARE(routesOf(3).size(), std::size_t{3});

        // Each sender finishes before its receiver asks for anything.
        for (const auto& [from, to] : {std::pair(0, 1), std::pair(2, 1), std::pair(3, 0)}) {
            const std::vector<float> sent{static_cast<float>(from)};
            send(world.network(from).communicator(Lane::Compute), Rank{to}, parcelOf(sent, 3));
            std::vector<float> received(1);
            world.network(to).communicator(Lane::Compute).receive(Rank{from}, 3, [&](ReceivedBytes bytes) {
                copyFloats(received, bytes);
            });
            QCOMPARE(received, sent);
            QCOMPARE(routesOf(to).at(Rank{from}).relayed, !isReachable);
        }
        QVERIFY(!routesOf(0).contains(Rank{2}) && !routesOf(2).contains(Rank{0}));
        QCOMPARE(exchange.relay->figures().pairs, std::size_t{isReachable ? 0U : 5U});
    }

    // A parameter server, for example, runs inside the host and has no connection to it.
    void ranksOfTheHostItself_areRelayedToo_data() {
        QTest::addColumn<bool>("secure");
        QTest::newRow("plain") << false;
        QTest::newRow("encrypted") << true;
    }
    void ranksOfTheHostItself_areRelayedToo() {
        QFETCH(bool, secure);
        const Exchange exchange(1, {}, secure);
        constexpr MemberId kServer = 1u << 31;
        exchange.room->host->relayFor(kServer, Rank{5});
        const RelayAccess access = exchange.room->host->relayFor(kServer, Rank{1});
        const auto world = makeWsWorld(2, [&](WorldPlan& plan) {
            withoutAddress(plan.peers[0]);
            plan.relay = plan.rank.value == 1 ? access : exchange.accessOf(0);
        });
        QCOMPARE(exchange.relay->figures().pairs, std::size_t{1});
        std::vector<float> sums(2);
        onEveryRank(2, [&](int rank) {
            std::vector<float> values{static_cast<float>(rank + 1)};
            ringAllReduce(world->network(rank).communicator(Lane::Compute), values);
            sums[static_cast<std::size_t>(rank)] = values[0];
        });
        QCOMPARE(sums, (std::vector<float>{3, 3}));
    }

    void relayWithAnotherCertificate_learnsNothing() {
        const Exchange exchange(2, {}, true);
        const TestProxy eve(exchange.room->place.port, TestProxy::Does::OpensTls);
        const auto listeners = listenersFor(2);
        WorldPlan plan = planOf(1, listeners);
        exchange.cutOff(plan, withoutAddress);
        plan.relay->host.port = eve.port();
        plan.deadline = 1500ms;
        try {
            connectWorld(*listeners[1], plan);
            QFAIL("that was not the host");
        } catch (const CommError& error) {
            QVERIFY2(QString(error.what()).contains("certificate"), error.what());
        }
        QVERIFY(eve.called() > 0);
        QCOMPARE(eve.read(), std::string());
    }

    void tokenOfAnEarlierRank_isRefused() {
        const Exchange exchange(1);
        constexpr MemberId kServer = 1u << 31;
        const RelayAccess old = exchange.room->host->relayFor(kServer, Rank{1});
        exchange.room->host->relayFor(kServer, Rank{1});
        const auto listeners = listenersFor(2);
        WorldPlan plan = planOf(1, listeners);
        withoutAddress(plan.peers[0]);
        plan.relay = old;
        plan.deadline = 1000ms;
        try {
            connectWorld(*listeners[1], plan);
            QFAIL("it has another token");
        } catch (const CommError& error) {
            QVERIFY2(QString(error.what()).contains("the host refused to relay"), error.what());
        }
    }

    void slowReader_delaysItsSender_withBoundedMemory() {
        Relay::Options options;
        options.ahead = 1'000'000;
        const Exchange exchange(2, options);
        const auto world = relayedWorld(exchange, 2, [](WorldPlan& plan) { plan.limits.early = 1'000'000; });
        constexpr int kMessages = 150;
        std::atomic<int> sent = 0;
        std::thread sender([&] {
            const std::vector<float> values(250'000);
            try {
                for (int i = 0; i < kMessages; ++i) {
                    send(world->network(0).communicator(Lane::Compute), Rank{1}, parcelOf(values, 1));
                    ++sent;
                }
            } catch (const CommError&) {
            }
        });
        Communicator& comm = world->network(1).communicator(Lane::Compute);
        // Waits for a tag that never comes, until the room for early messages is used up.
        QVERIFY_THROWS_EXCEPTION(CommError, comm.receive(Rank{0}, 2, [](ReceivedBytes) {}));
        QVERIFY(sent < kMessages);
        for (int i = 0; i < kMessages; ++i) comm.receive(Rank{0}, 1, [](ReceivedBytes) {});
        sender.join();
        QCOMPARE(sent.load(), kMessages);
        const std::size_t most = exchange.relay->figures().mostWaitingBytes;
        QVERIFY2(most > 0 && most <= 1'000'000 + 2 * 1'000'048, std::to_string(most).c_str());
    }

    void messagesSentBeforeARankLeft_areDelivered() {
        const Exchange exchange(2);
        const auto world = relayedWorld(exchange, 2);
        const std::vector<float> values(2'000'000, 3.0f);
        std::thread sender([&] {
            send(world->network(0).communicator(Lane::Compute), Rank{1}, parcelOf(values, 1));
            world->network(0).leave();
            world->kill(0);
        });
        std::vector<float> got(values.size());
        Communicator& comm = world->network(1).communicator(Lane::Compute);
        receiveInto(comm, Rank{0}, 1, std::as_writable_bytes(std::span(got)));
        sender.join();
        QCOMPARE(got, values);
        try {
            comm.receive(Rank{0}, 1, [](ReceivedBytes) {});
            QFAIL("it has left");
        } catch (const CommError& error) {
            QCOMPARE(error.kind(), CommError::Kind::PeerGone);
        }
    }

    void killedRank_endsItsPeersWait_andItsPairIsRemoved() {
        const Exchange exchange(2);
        const auto world = relayedWorld(exchange, 2);
        QCOMPARE(exchange.relay->figures().pairs, std::size_t{1});
        auto waiting = std::async(std::launch::async, [&] {
            try {
                world->network(1).communicator(Lane::Compute).receive(Rank{0}, 1, [](ReceivedBytes) {});
            } catch (const CommError& error) {
                return error.kind();
            }
            throw std::runtime_error("nothing was thrown");
        });
        world->kill(0);
        QCOMPARE(waiting.get(), CommError::Kind::PeerGone);
        QVERIFY(exchange.untilFigures(0, 0));
    }

    void rankThatBeginsLate_isNotRelayed() {
        const Exchange exchange(2);
        const auto listeners = listenersFor(2);
        const auto planned = [&](int rank) {
            WorldPlan plan = planOf(rank, listeners);
            exchange.cutOff(plan, [](PeerPlace&) {});
            return plan;
        };
        auto early = std::async(std::launch::async, [&] { return connectWorld(*listeners[1], planned(1)); });
        // Its call arrives and is kept until the other rank knows the world.
        QTRY_COMPARE(listeners[0]->counts().unproven, 1u);
        QTest::qWait(200);  // longer than it waits before it asks the relay
        QCOMPARE(exchange.relay->figures().waiting, std::size_t{0});
        WorldPlan plan = planned(0);
        plan.relayAfter = 1h;
        const auto late = connectWorld(*listeners[0], plan);
        QVERIFY(!late->routes().at(Rank{1}).relayed);
        QVERIFY(!early.get()->routes().at(Rank{0}).relayed);
    }

    void missingPeerAtTheRelay_isNamed() {
        Relay::Options options;
        options.patience = 50ms;
        const Exchange exchange(2, options);
        const auto listeners = listenersFor(2);
        WorldPlan plan = planOf(1, listeners);
        exchange.cutOff(plan, withoutAddress);
        plan.deadline = 1500ms;
        try {
            connectWorld(*listeners[1], plan);
            QFAIL("connected without a peer");
        } catch (const CommError& error) {
            QCOMPARE(error.kind(), CommError::Kind::Deadline);
            QVERIFY2(QString(error.what()).contains("via the relay"), error.what());
        }
        QVERIFY(exchange.untilFigures(0, 0));
    }

    // The host's side.

    void pair_isAnnounced_andGetsMessagesUnchanged() {
        const Exchange exchange(2);
        RawRelay zero(exchange, 0, {7, Rank{1}, Lane::Compute});
        QVERIFY(zero.welcome.find("\"welcome\"") != std::string::npos);
        QVERIFY(exchange.untilFigures(1, 0));
        TestMember& other = *exchange.members[1];
        const ControlMessage news = Relayed{7, Rank{0}, Lane::Compute};
        QVERIFY(other.notes.until([&] {
            return std::find(other.control.begin(), other.control.end(), news) != other.control.end();
        }));
        RawRelay one(exchange, 1, {7, Rank{0}, Lane::Compute});
        QCOMPARE(zero.text(), toText(Relayed{7, Rank{1}, Lane::Compute}));
        QCOMPARE(one.text(), toText(Relayed{7, Rank{0}, Lane::Compute}));
        const std::string message = messageOf(headerFrom0To1(5), "hello");
        zero.send(message);
        QCOMPARE(one.binary(), message);
        QVERIFY(exchange.untilFigures(0, 1));
    }

    void messageOfAnotherPair_closesBothConnections_data() {
        QTest::addColumn<QByteArray>("message");
        QTest::addColumn<int>("code");
        const auto row = [](const char* name, int code, const std::function<void(FrameHeader&)>& change) {
            FrameHeader header = headerFrom0To1(5);
            change(header);
            QTest::newRow(name) << QByteArray::fromStdString(messageOf(header, "hello")) << code;
        };
        row("from another rank", 4004, [](FrameHeader& header) { header.from = 2; });
        row("as if from the other", 4004, [](FrameHeader& header) { header.from = 1; });
        row("for another rank", 4004, [](FrameHeader& header) { header.to = 2; });
        row("for the host", 4004, [](FrameHeader& header) { header.to = -1; });
        row("of another world", 4004, [](FrameHeader& header) { header.generation = 8; });
        row("of another lane", 4004, [](FrameHeader& header) { header.communicationLane = true; });
        row("a rank message", 4004,
            [](FrameHeader& header) { header.kind = FrameHeader::Kind::RankMessage; });
        row("longer than it says", 4003, [](FrameHeader& header) { header.payloadBytes = 4; });
        QTest::newRow("no header") << QByteArray("hello") << 4003;
    }
    void messageOfAnotherPair_closesBothConnections() {
        QFETCH(QByteArray, message);
        QFETCH(int, code);
        const Exchange exchange(2);
        RawRelay zero(exchange, 0, {7, Rank{1}, Lane::Compute});
        RawRelay one(exchange, 1, {7, Rank{0}, Lane::Compute});
        QVERIFY(!zero.text().empty());
        zero.send(message.toStdString());
        QCOMPARE(zero.closeCode(), code);
        QCOMPARE(one.closeCode(), code);
        QVERIFY(exchange.untilFigures(0, 0));
    }

    void messageBeforeThePeerHasConnected_isRefused() {
        const Exchange exchange(2);
        RawRelay zero(exchange, 0, {7, Rank{1}, Lane::Compute});
        zero.send(messageOf(headerFrom0To1(5), "hello"));
        QCOMPARE(zero.closeCode(), 1003);
        QVERIFY(exchange.untilFigures(0, 0));
    }

    void otherWorldOrLane_isAnotherPair() {
        const Exchange exchange(2);
        RawRelay zero(exchange, 0, {7, Rank{1}, Lane::Compute});
        RawRelay later(exchange, 1, {8, Rank{0}, Lane::Compute});
        RawRelay lane(exchange, 1, {7, Rank{0}, Lane::Communication});
        QVERIFY(exchange.untilFigures(3, 0));
    }

    void connectionWithoutItsPeer_isClosedAtTheDeadline() {
        Relay::Options options;
        options.patience = 30ms;
        const Exchange exchange(2, options);
        RawRelay zero(exchange, 0, {7, Rank{1}, Lane::Compute});
        QCOMPARE(zero.closeCode(), 4010);
        QVERIFY(exchange.untilFigures(0, 0));
    }

    void secondConnectionOfARank_replacesTheFirst() {
        const Exchange exchange(2);
        RawRelay first(exchange, 0, {7, Rank{1}, Lane::Compute});
        RawRelay again(exchange, 0, {7, Rank{1}, Lane::Compute});
        QCOMPARE(first.closeCode(), 4009);
        QVERIFY(exchange.untilFigures(1, 0));
        RawRelay one(exchange, 1, {7, Rank{0}, Lane::Compute});
        QVERIFY(!again.text().empty());
    }

    void goneMember_closesItsPairs() {
        Relay::Options options;
        options.silence = 50ms;
        const Exchange exchange(2, options);
        RawRelay zero(exchange, 0, {7, Rank{1}, Lane::Compute});
        RawRelay one(exchange, 1, {7, Rank{0}, Lane::Compute});
        QVERIFY(exchange.untilFigures(0, 1));
        // Raw connections answer no pings, so the relay can't notice the loss by itself.
        exchange.relay->memberGone(exchange.memberOf(0));
        QCOMPARE(one.closeCode(), 4005);
        QVERIFY(exchange.untilFigures(0, 0));
    }

    void connectionsBeyondTheLimit_areRefused() {
        Relay::Options options;
        options.mostLinks = 2;
        const Exchange exchange(2, options);
        RawRelay one(exchange, 0, {7, Rank{1}, Lane::Compute}), two(exchange, 0, {8, Rank{1}, Lane::Compute}),
            three(exchange, 0, {9, Rank{1}, Lane::Compute});
        QCOMPARE(three.closeCode(), 4008);
    }

    void relayToItself_isRefused() {
        const Exchange exchange(1);
        RawRelay zero(exchange, 0, {7, Rank{0}, Lane::Compute});
        QCOMPARE(zero.closeCode(), 4004);
    }
};

RONDO_TEST(TestRelay)

}  // namespace tst_relay

#include "tst_relay.moc"
