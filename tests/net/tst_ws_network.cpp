// The conformance suite over WebSockets on loopback, and what is special about them.
#include <QTest>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/read.hpp>
#include <boost/asio/write.hpp>
#include <future>

#include "tests/support/conformance/communicator_conformance.h"
#include "tests/support/net/raw_socket.h"
#include "tests/support/net/test_proxy.h"
#include "tests/support/net/ws_world.h"
#include "tests/support/test_main.h"

namespace tst_ws_network {

using namespace rondo;
using namespace rondo::test;
namespace asio = boost::asio;

static std::unique_ptr<WorldUnderTest> makeWorld(const QString& kind, int size) {
    return makeWsWorld(
        size, [](net::WorldPlan&) {}, kind == "encrypted" ? Wire::Encrypted : Wire::Plain);
}

namespace {

/// A client that is no rank.
class Stranger {
  public:
    explicit Stranger(std::uint16_t port) { socket_.connect({asio::ip::address_v4::loopback(), port}); }
    void send(const std::string& text) {
        boost::system::error_code ignored;
        asio::write(socket_, asio::buffer(text), ignored);
    }
    /// All bytes until the other side closes.
    std::string readToEnd() {
        std::string all;
        boost::system::error_code ended;
        asio::read(socket_, asio::dynamic_buffer(all), ended);
        return all;
    }

  private:
    asio::io_context context_;
    asio::ip::tcp::socket socket_{context_};
};

const std::string kUpgrade =
    "GET /rondo/1/peer HTTP/1.1\r\nHost: x\r\nUpgrade: websocket\r\nConnection: Upgrade\r\n"
    "Sec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r\nSec-WebSocket-Version: 13\r\n\r\n";

}  // namespace

/// Two ranks try to connect until rank 0 has refused a call. Neither may have a connection by then.
void connectUntilRefused(const auto& listeners, const std::function<void(net::WorldPlan&)>& change) {
    const std::stop_source stop;
    const auto connect = [&](int rank) {
        auto plan = planOf(rank, listeners);
        plan.stop = stop.get_token();
        change(plan);
        return errorIn([&] { net::connectWorld(*listeners[static_cast<std::size_t>(rank)], plan); }).kind();
    };
    auto first = std::async(std::launch::async, connect, 0),
         second = std::async(std::launch::async, connect, 1);
    const bool refused = QTest::qWaitFor([&] { return listeners[0]->counts().refused > 0; }, 60'000);
    stop.request_stop();
    QVERIFY(refused);
    QCOMPARE(first.get(), CommError::Kind::Cancelled);
    QCOMPARE(second.get(), CommError::Kind::Cancelled);
}

class TestWsNetwork : public CommunicatorConformance {
    Q_OBJECT
  public:
    TestWsNetwork() : CommunicatorConformance({{"websocket", "encrypted"}, makeWorld, true}) {}

  private Q_SLOTS:
    void lanes_areSeparateWorlds() {
        const auto world = makeWsWorld(3, [](net::WorldPlan& plan) {
            plan.lanes = {Lane::Compute, Lane::Communication};
        });
        std::vector<float> sums(6);
        onEveryRank(3, [&](int rank) {
            std::thread other([&] {
                std::vector<float> values{10};
                ringAllReduce(world->network(rank).communicator(Lane::Communication), values);
                sums[static_cast<std::size_t>(rank + 3)] = values[0];
            });
            std::vector<float> values{1};
            ringAllReduce(world->network(rank).communicator(Lane::Compute), values);
            sums[static_cast<std::size_t>(rank)] = values[0];
            other.join();
        });
        QCOMPARE(sums, (std::vector<float>{3, 3, 3, 30, 30, 30}));
    }

    void messagesSentBeforeARankLeft_areDelivered_data() {
        QTest::addColumn<bool>("killed");
        QTest::addColumn<bool>("encrypted");
        QTest::newRow("it left") << false << false;
        QTest::newRow("its process ended") << true << false;
        QTest::newRow("it left, encrypted") << false << true;
        QTest::newRow("its process ended, encrypted") << true << true;
    }
    void messagesSentBeforeARankLeft_areDelivered() {
        QFETCH(bool, killed);
        QFETCH(bool, encrypted);
        const auto world = makeWsWorld(
            2, [](net::WorldPlan&) {}, encrypted ? Wire::Encrypted : Wire::Plain);
        const std::vector<float> values(5000, 3.0f);
        send(world->network(0).communicator(Lane::Compute), Rank{1}, parcelOf(values, 1));
        if (killed)
            world->kill(0);
        else
            world->network(0).leave();
        Communicator& comm = world->network(1).communicator(Lane::Compute);
        // Messages to a rank that has left may be lost, but not those it sent before.
        try {
            for (int i = 0; i < 3; ++i) send(comm, Rank{0}, parcelOf(values, 1));
        } catch (const CommError& error) {
            QCOMPARE(error.kind(), CommError::Kind::PeerGone);
        }
        std::vector<float> got(5000);
        receiveInto(comm, Rank{0}, 1, std::as_writable_bytes(std::span(got)));
        QCOMPARE(got, values);
        const CommError error = errorIn([&] { comm.receive(Rank{0}, 1, [](ReceivedBytes) {}); });
        QCOMPARE(error.kind(), CommError::Kind::PeerGone);
        QVERIFY2(QString(error.what()).contains(killed ? "connection lost" : "it has finished"),
                 error.what());
    }

    void killedRank_endsTheWaitOfItsPeer() {
        const auto world = makeWsWorld(3);
        auto waiting = std::async(std::launch::async, [&] {
            return errorIn([&] {
                world->network(0).communicator(Lane::Compute).receive(Rank{1}, 1, [](ReceivedBytes) {});
            });
        });
        world->kill(1);
        QCOMPARE(waiting.get().kind(), CommError::Kind::PeerGone);
        // The others go on.
        std::thread two([&] {
            const std::vector<float> values(10);
            send(world->network(2).communicator(Lane::Compute), Rank{0}, parcelOf(values, 1));
        });
        QCOMPARE(world->network(0).communicator(Lane::Compute).receive(Rank{2}, 1, [](ReceivedBytes) {}), 40);
        two.join();
    }

    void cancel_givesItsReason() {
        const auto world = makeWsWorld(2);
        auto waiting = std::async(std::launch::async, [&] {
            return errorIn([&] {
                world->network(0).communicator(Lane::Compute).receive(Rank{1}, 1, [](ReceivedBytes) {});
            });
        });
        world->network(0).cancel("rank 1 was sent away");
        const CommError error = waiting.get();
        QCOMPARE(error.kind(), CommError::Kind::Cancelled);
        QCOMPARE(error.what(), "rank 1 was sent away");
    }

    void earlyMessages_takeBoundedMemory_andDelayTheirSender() {
        const auto world = makeWsWorld(2, [](net::WorldPlan& plan) { plan.limits.early = 1'000'000; });
        std::atomic<int> sent = 0;
        std::thread sender([&] {
            Communicator& comm = world->network(0).communicator(Lane::Compute);
            const std::vector<float> values(250'000);
            try {
                for (int i = 0; i < 100; ++i) {
                    send(comm, Rank{1}, parcelOf(values, 1));
                    ++sent;
                }
            } catch (const CommError&) {
            }
        });
        Communicator& comm = world->network(1).communicator(Lane::Compute);
        const CommError error = errorIn([&] { comm.receive(Rank{0}, 2, [](ReceivedBytes) {}); });
        QCOMPARE(error.kind(), CommError::Kind::Deadlock);
        QVERIFY2(QString(error.what()).contains("receive buffer is full"), error.what());
        QVERIFY(sent < 100);  // 100 MB don't fit into kernel and room together
        for (int i = 0; i < 100; ++i) comm.receive(Rank{0}, 1, [](ReceivedBytes) {});
        sender.join();
        QCOMPARE(sent.load(), 100);
    }

    void tooLongAMessage_isRefusedBeforeAnythingIsAllocated() {
        const auto world = makeWsWorld(2, [](net::WorldPlan& plan) { plan.limits.longestMessage = 10'000; });
        std::thread sender([&] {
            const std::vector<float> values(2501);
            try {
                send(world->network(0).communicator(Lane::Compute), Rank{1}, parcelOf(values, 1));
            } catch (const CommError&) {
            }
        });
        const CommError error = errorIn(
            [&] { world->network(1).communicator(Lane::Compute).receive(Rank{0}, 1, [](ReceivedBytes) {}); });
        sender.join();
        QCOMPARE(error.kind(), CommError::Kind::PeerGone);
        QVERIFY2(QString(error.what()).contains("the limit is 10000"), error.what());
    }

    void busySender_delaysNoOther() {
        const auto world = makeWsWorld(3);
        const auto sendToRank0 = [&](int rank, int times) {
            const std::vector<float> values(10, static_cast<float>(rank));
            for (int i = 0; i < times; ++i)
                send(world->network(rank).communicator(Lane::Compute), Rank{0}, parcelOf(values, 1));
        };
        Communicator& comm = world->network(0).communicator(Lane::Compute);
        // Rank 0 has emptied the socket of rank 2, so it learns of new messages from the kernel only.
        sendToRank0(1, 1);
        comm.receive(Rank{1}, 1, [](ReceivedBytes) {});
        sendToRank0(1, 1000);
        sendToRank0(2, 1);
        int before = 0;
        while (comm.receiveAny(1, [](Rank, ReceivedBytes) {}) != Rank{2}) ++before;
        QVERIFY2(before < 50, qPrintable(QString::number(before)));
    }

    /// Frames that never make a message, faster than they are read.
    void endlessPongs_delayNoDeadline() {
        const auto listeners = listenersFor(2);
        std::unique_ptr<RankNetwork> rank;
        std::optional<net::test::RawSocket> eve;
        onEveryRank(2, [&](int which) {
            if (which == 0)
                rank = net::connectWorld(*listeners[0], planOf(0, listeners));
            else
                eve.emplace(net::test::joinAsPeer(listeners[0]->port(), {7, Rank{1}, Rank{0}, Lane::Compute},
                                                  pairKey(1, 0)));
        });
        std::string pongs;
        while (pongs.size() < 1'000'000) pongs += net::test::RawSocket::frame(net::test::RawSocket::Pong, "");
        std::atomic<bool> over = false;
        std::thread flood([&] {
            while (!over && eve->send(pongs)) {
            }
        });
        Communicator& comm = rank->communicator(Lane::Compute);
        comm.setDeadline(std::chrono::milliseconds(300));
        const CommError error = errorIn([&] { comm.receive(Rank{1}, 1, [](ReceivedBytes) {}); });
        QCOMPARE(error.kind(), CommError::Kind::Deadline);
        over = true;
        rank.reset();
        flood.join();
    }

    void peerThatBreaksTheProtocol_isDisconnectedWithTheReason_data() {
        QTest::addColumn<QByteArray>("sent");
        QTest::addColumn<int>("code");
        QTest::addColumn<QString>("why");
        using R = net::test::RawSocket;
        using Header = net::FrameHeader;
        const auto row = [](const char* name, const std::string& sent, int code, const char* why) {
            QTest::newRow(name) << QByteArray::fromStdString(sent) << code << why;
        };
        const Header good{.generation = 7, .from = 1, .to = 0, .tag = 1, .payloadBytes = 100};
        const auto changed = [&](auto&& change) {
            Header header = good;
            change(header);
            return R::frame(R::Binary, net::test::dataMessage(header));
        };
        const std::string message = net::test::dataMessage(good);
        row("unmasked", R::frame(R::Binary, message, false), 1002, "unmasked frame");
        row("text", R::frame(R::Text, message), 1003, "text instead of data");
        row("less than a header", R::frame(R::Binary, message.substr(0, 47)), 4003, "47 bytes");
        row("noise", R::frame(R::Binary, std::string(148, '\xff')), 4003, "a bad header");
        row("an event", changed([](Header& h) { h.kind = Header::Kind::Events; }), 4003, "isn't data");
        row("of another world", changed([](Header& h) { h.generation = 8; }), 4003, "generation 8");
        row("of another rank", changed([](Header& h) { h.from = 2; }), 4003, "from rank 2");
        row("of no rank", changed([](Header& h) { h.from = 1000; }), 4003, "from rank 1000");
        row("for another rank", changed([](Header& h) { h.to = 2; }), 4003, "for another rank or lane");
        row("of another lane", changed([](Header& h) { h.communicationLane = true; }), 4003,
            "for another rank or lane");
        row("shorter than it says", changed([](Header& h) { h.payloadBytes = 101; }), 4003, "length differs");
        row("longer than it says", changed([](Header& h) { h.payloadBytes = 99; }), 4003, "length differs");
        row("nothing, it says", changed([](Header& h) { h.payloadBytes = 0; }), 4003, "length differs");
        row(
            "four gigabytes",
            R::head(R::Binary, (std::uint64_t{4} << 30) + 48) +
                [&] {
                    Header header = good;
                    header.payloadBytes = std::uint64_t{4} << 30;
                    return net::test::dataMessage(header);
                }(),
            1009, "4294967296 bytes; the limit");
    }
    /// The peer knows the key, which doesn't make its messages valid.
    void peerThatBreaksTheProtocol_isDisconnectedWithTheReason() {
        QFETCH(QByteArray, sent);
        QFETCH(int, code);
        QFETCH(QString, why);
        const auto listeners = listenersFor(3);
        std::unique_ptr<RankNetwork> ranks[3];
        std::optional<net::test::RawSocket> eve[2];
        onEveryRank(3, [&](int rank) {
            if (rank != 1) {
                auto plan = planOf(rank, listeners);
                for (PeerPlace& place : plan.peers)
                    if (place.rank.value == 1) place.dial = false;
                ranks[rank] = net::connectWorld(*listeners[static_cast<std::size_t>(rank)], plan);
                return;
            }
            for (const int other : {0, 2})
                eve[other / 2].emplace(
                    net::test::joinAsPeer(listeners[static_cast<std::size_t>(other)]->port(),
                                          {7, Rank{1}, Rank{other}, Lane::Compute}, pairKey(1, other)));
        });
        Communicator& comm = ranks[0]->communicator(Lane::Compute);
        const auto good =
            net::test::dataMessage({.generation = 7, .from = 1, .to = 0, .tag = 1, .payloadBytes = 100});
        using R = net::test::RawSocket;
        eve[0]->send(R::frame(R::Binary, good) + sent.toStdString() + std::string(300'000, 'x'));
        QCOMPARE(comm.receive(Rank{1}, 1, [](ReceivedBytes) {}), 100);
        const CommError error = errorIn([&] { comm.receive(Rank{1}, 1, [](ReceivedBytes) {}); });
        QCOMPARE(error.kind(), CommError::Kind::PeerGone);
        QVERIFY2(QString(error.what()).contains(why), error.what());
        // The reason reaches it although the rest of its data stays unread.
        const auto close = eve[0]->readUntil(R::Close);
        QVERIFY(close.has_value());
        QCOMPARE(close->code(), code);
        QVERIFY2(QString::fromStdString(close->reason()).contains(why), close->reason().c_str());
        // The others go on.
        std::thread two([&] {
            const std::vector<float> values(10);
            send(ranks[2]->communicator(Lane::Compute), Rank{0}, parcelOf(values, 1));
        });
        QCOMPARE(comm.receive(Rank{2}, 1, [](ReceivedBytes) {}), 40);
        two.join();
    }

    void callOfAnotherWorld_isNotAccepted() {
        const auto listeners = listenersFor(2);
        std::unique_ptr<RankNetwork> ranks[2];
        onEveryRank(2, [&](int rank) {
            ranks[rank] =
                net::connectWorld(*listeners[static_cast<std::size_t>(rank)], planOf(rank, listeners));
        });
        QCOMPARE(ranks[0]->worldSize(), 2);
        // Both worlds have the same keys; only the generation differs.
        auto plan = planOf(1, listeners);
        plan.generation = 8;
        plan.deadline = std::chrono::milliseconds(300);
        const CommError error = errorIn([&] { net::connectWorld(*listeners[1], plan); });
        QCOMPARE(error.kind(), CommError::Kind::Deadline);
    }

    void wire_isPayloadHeaderAndFraming() {
        const auto world = makeWsWorld(2);
        std::thread other([&] {
            Communicator& comm = world->network(1).communicator(Lane::Compute);
            const std::vector<float> values(25);
            comm.receive(Rank{0}, 1, [](ReceivedBytes) {});
            send(comm, Rank{0}, parcelOf(values, 1));
        });
        struct Watch final : DeliveryObserver {
            std::vector<Delivery> all;
            void delivered(const Delivery& delivery) override { all.push_back(delivery); }
        } watch;
        world->network(0).observe(Lane::Compute, &watch);
        Communicator& comm = world->network(0).communicator(Lane::Compute);
        const std::vector<float> values(25);
        send(comm, Rank{1}, parcelOf(values, 1));
        comm.receive(Rank{1}, 1, [](ReceivedBytes) {});
        other.join();
        // Rank 1 has called: what it sends is masked, and 4 bytes longer.
        const auto sent = world->network(0).meter(Lane::Compute).sentTo().at(Rank{1});
        QCOMPARE(sent, (LinkTraffic{100, 100 + 48 + 4, 1}));
        QCOMPARE(world->network(1).meter(Lane::Compute).sentTo().at(Rank{0}),
                 (LinkTraffic{100, 100 + 48 + 8, 1}));
        QCOMPARE(watch.all.size(), 1u);
        QCOMPARE(watch.all[0].wireBytes, 100 + 48 + 8);
        QVERIFY(watch.all[0].begin <= watch.all[0].end);
    }

    void arrivals_areNeverReportedBeforeTheirDeparture() {
        // Rank 0's clock is an hour behind.
        const auto world = makeWsWorld(2, [](net::WorldPlan& plan) {
            if (plan.rank.value == 0) plan.now = [] { return steadyNow() - std::chrono::hours(1); };
        });
        struct Watch final : DeliveryObserver {
            Delivery last;
            void delivered(const Delivery& delivery) override { last = delivery; }
        } watch;
        world->network(0).observe(Lane::Compute, &watch);
        std::thread other([&] {
            const float value = 1;
            send(world->network(1).communicator(Lane::Compute), Rank{0}, parcelOf({&value, 1}, 1));
        });
        world->network(0).communicator(Lane::Compute).receive(Rank{1}, 1, [](ReceivedBytes) {});
        other.join();
        QCOMPARE(watch.last.begin, watch.last.end);
    }

    void unreachableRank_dialsItsPeerInstead() {
        const auto listeners = listenersFor(2);
        std::unique_ptr<net::WsNetwork> ranks[2];
        // Rank 1 knows a port of rank 0 at which no program listens.
        std::uint16_t closedPort = 0;
        {
            const net::PeerListener closed({.address = "127.0.0.1"});
            closedPort = closed.port();
        }
        onEveryRank(2, [&](int rank) {
            auto plan = planOf(rank, listeners);
            plan.reverseAfter = std::chrono::milliseconds(50);
            if (rank == 1) plan.peers[0].port = closedPort;
            ranks[rank] = net::connectWorld(*listeners[static_cast<std::size_t>(rank)], plan);
        });
        QVERIFY(ranks[0]->routes().at(Rank{1}).dialled);
        QVERIFY(!ranks[1]->routes().at(Rank{0}).dialled);
        std::thread one([&] {
            std::vector<float> values{2};
            ringAllReduce(ranks[1]->communicator(Lane::Compute), values);
        });
        std::vector<float> values{1};
        ringAllReduce(ranks[0]->communicator(Lane::Compute), values);
        one.join();
        QCOMPARE(values[0], 3.0f);
    }

    void callBeforeTheWorldIsKnown_isKeptForIt() {
        const auto listeners = listenersFor(2);
        auto early = std::async(std::launch::async,
                                [&] { return net::connectWorld(*listeners[1], planOf(1, listeners)); });
        QTRY_COMPARE(listeners[0]->counts().unproven, 1u);
        auto late = net::connectWorld(*listeners[0], planOf(0, listeners));
        QCOMPARE(early.get()->routes().size(), 1u);
        QCOMPARE(late->routes().at(Rank{1}).dialled, false);
        QCOMPARE(listeners[0]->counts().refused, 0u);
    }

    void missingPeer_isNamedWithItsReason() {
        auto listeners = listenersFor(2);
        auto plan = planOf(1, listeners);
        listeners[0].reset();
        plan.deadline = std::chrono::seconds(2);
        const CommError error = errorIn([&] { net::connectWorld(*listeners[1], plan); });
        QCOMPARE(error.kind(), CommError::Kind::Deadline);
        QVERIFY2(QString(error.what()).contains("rank 0") && QString(error.what()).contains("refused"),
                 error.what());
    }

    void latePeer_isAwaitedWhileBytesMove() {
        const auto listeners = listenersFor(2);
        auto plan = planOf(1, listeners);
        plan.deadline = std::chrono::milliseconds(300);
        plan.progress = [] { return steadyNow().count(); };
        auto early = std::async(std::launch::async, [&] { return net::connectWorld(*listeners[1], plan); });
        QVERIFY(early.wait_for(3 * plan.deadline) == std::future_status::timeout);
        const auto late = net::connectWorld(*listeners[0], planOf(0, listeners));
        QCOMPARE(early.get()->routes().size(), 1u);
    }

    void stop_endsConnecting() {
        const auto listeners = listenersFor(2);
        std::stop_source stop;
        auto plan = planOf(1, listeners);
        plan.stop = stop.get_token();
        auto connecting = std::async(
            std::launch::async, [&] { return errorIn([&] { net::connectWorld(*listeners[1], plan); }); });
        stop.request_stop();
        QCOMPARE(connecting.get().kind(), CommError::Kind::Cancelled);
    }

    void wrongKey_preventsTheConnection() {
        const auto listeners = listenersFor(2);
        connectUntilRefused(listeners, [](net::WorldPlan& plan) {
            if (plan.rank.value == 1) plan.peers[0].key[5] = '!';
        });
    }

    void proxy_readsNothingOfEncryptedRanks_data() {
        QTest::addColumn<bool>("encrypted");
        QTest::newRow("plain: it reads all") << false;
        QTest::newRow("encrypted") << true;
    }
    void proxy_readsNothingOfEncryptedRanks() {
        QFETCH(bool, encrypted);
        const auto listeners = listenersFor(2, encrypted ? Wire::Encrypted : Wire::Plain);
        const net::test::TestProxy eve(listeners[0]->port(), net::test::TestProxy::Does::Listens);
        std::unique_ptr<RankNetwork> ranks[2];
        onEveryRank(2, [&](int rank) {
            auto plan = planOf(rank, listeners);
            if (rank == 1) plan.peers[0].port = eve.port();
            ranks[rank] = net::connectWorld(*listeners[static_cast<std::size_t>(rank)], plan);
        });
        // Rank 0 accepted the connection, so it sends unmasked.
        const std::string secret(400, 's');
        std::thread sender([&] {
            Parcel parcel;
            parcel.bytes = std::as_bytes(std::span(secret));
            parcel.payloadBytes = static_cast<std::int64_t>(secret.size());
            parcel.tag = 1;
            send(ranks[0]->communicator(Lane::Compute), Rank{1}, parcel);
        });
        std::string got(secret.size(), ' ');
        receiveInto(ranks[1]->communicator(Lane::Compute), Rank{0}, 1,
                    std::as_writable_bytes(std::span(got)));
        sender.join();
        QCOMPARE(got, secret);
        const std::string read = eve.read();
        QVERIFY(read.size() > secret.size());
        QCOMPARE(read.find(secret) == std::string::npos, encrypted);
        QCOMPARE(read.find("rondo.p1") == std::string::npos, encrypted);
    }

    void manInTheMiddle_isNotTakenForAPeer() {
        const auto listeners = listenersFor(2, Wire::Encrypted);
        const net::test::TestProxy eve(listeners[0]->port(), net::test::TestProxy::Does::OpensTls);
        connectUntilRefused(listeners, [&](net::WorldPlan& plan) {
            plan.reverseAfter = std::chrono::hours(1);
            if (plan.rank.value == 1) plan.peers[0].port = eve.port();
        });
        // The handshake reached the proof, which is bound to another certificate.
        QVERIFY(QString::fromStdString(eve.read()).contains("rondo.p1"));
    }

    void plainAndEncryptedRanks_dontConnect() {
        const auto secure = listenersFor(2, Wire::Encrypted), plain = listenersFor(2);
        std::vector<CommError::Kind> kinds(2);
        onEveryRank(2, [&](int rank) {
            const auto own = static_cast<std::size_t>(rank);
            auto plan = planOf(rank, rank == 0 ? plain : secure);
            plan.deadline = std::chrono::milliseconds(500);
            kinds[own] = errorIn([&] { net::connectWorld(rank == 0 ? *secure[0] : *plain[1], plan); }).kind();
        });
        QCOMPARE(kinds, (std::vector{CommError::Kind::Deadline, CommError::Kind::Deadline}));
    }

    void clientsThatAreNoRanks_areClosedAndCounted_data() {
        QTest::addColumn<QByteArray>("sent");
        QTest::addColumn<bool>("secure");
        const auto row = [](const char* name, const QByteArray& sent, bool secure = false) {
            QTest::newRow(name) << sent << secure;
        };
        row("nothing", {});
        row("not HTTP", QByteArray(3000, 'x') + "\r\n\r\n");
        row("endless header", "GET /rondo/1/peer HTTP/1.1\r\nHost: " + QByteArray(100'000, 'x'));
        row("another path", "GET / HTTP/1.1\r\nHost: x\r\n\r\n");
        const QByteArray upgrade = QByteArray::fromStdString(kUpgrade);
        row("upgrade and nothing", upgrade);
        row("unmasked frame", upgrade + QByteArray("\x82\x01x", 3));
        row("text", upgrade + QByteArray("\x81\x81\0\0\0\0x", 7));
        row("four gigabytes", upgrade + QByteArray("\x82\xff\0\0\0\1\0\0\0\0\0\0\0\0", 14));
        row("a hello of zeros", upgrade + QByteArray("\x82\xd0\0\0\0\0", 6) + QByteArray(80, '\0'));
        row("secure: nothing", {}, true);
        row("secure: plain HTTP", upgrade, true);
        row("secure: half a hello of TLS", QByteArray("\x16\x03\x01\x02\x00\x01\x00\x01", 8), true);
        row("secure: a TLS record of 64 KB", QByteArray("\x16\x03\x01\xff\xff", 5) + QByteArray(70'000, 'x'),
            true);
    }
    void clientsThatAreNoRanks_areClosedAndCounted() {
        QFETCH(QByteArray, sent);
        QFETCH(bool, secure);
        std::string why;
        auto listener = std::make_unique<net::PeerListener>(
            net::PeerListener::Options{.address = "127.0.0.1",
                                       .secure = secure,
                                       .deadline = std::chrono::milliseconds(200),
                                       .log = [&](const std::string& line) { why = line; }});
        {
            Stranger stranger(listener->port());
            stranger.send(sent.toStdString());
            const std::string answer = stranger.readToEnd();
            // Only the protocol's name and a nonce; no rank, no world.
            QVERIFY2(answer.size() < 400, answer.c_str());
        }
        QTRY_COMPARE(listener->counts().refused, 1u);
        QTRY_COMPARE(listener->counts().unproven, 0u);
        listener.reset();  // joins the thread that writes the log
        QVERIFY2(QString::fromStdString(why).contains("refused: "), why.c_str());
    }

    void thousandHalfOpenConnections_keepNoRankOut() {
        auto listeners = listenersFor(2);
        listeners[0] = std::make_unique<net::PeerListener>(
            net::PeerListener::Options{.address = "127.0.0.1", .mostUnproven = 64});
        std::vector<std::unique_ptr<Stranger>> strangers;
        for (int i = 0; i < 400; ++i) strangers.push_back(std::make_unique<Stranger>(listeners[0]->port()));
        QTRY_COMPARE(listeners[0]->counts().called, 400u);
        QVERIFY(listeners[0]->counts().unproven <= 65);
        std::unique_ptr<RankNetwork> ranks[2];
        onEveryRank(2, [&](int rank) {
            ranks[rank] =
                net::connectWorld(*listeners[static_cast<std::size_t>(rank)], planOf(rank, listeners));
        });
        QVERIFY(ranks[0] && ranks[1]);
    }

    void keysAndPeers_areCheckedFirst() {
        const auto listeners = listenersFor(3);
        auto plan = planOf(1, listeners);
        plan.peers[0].key.pop_back();
        QVERIFY_THROWS_EXCEPTION(std::invalid_argument, net::connectWorld(*listeners[1], plan));
        plan = planOf(1, listeners);
        plan.peers.pop_back();
        QVERIFY_THROWS_EXCEPTION(std::invalid_argument, net::connectWorld(*listeners[1], plan));
        plan = planOf(1, listeners);
        plan.peers[1].rank = plan.peers[0].rank;
        QVERIFY_THROWS_EXCEPTION(std::invalid_argument, net::connectWorld(*listeners[1], plan));
    }
};

RONDO_TEST(TestWsNetwork)

}  // namespace tst_ws_network

#include "tst_ws_network.moc"
