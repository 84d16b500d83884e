#include <QTest>
#include <algorithm>
#include <boost/asio/read_until.hpp>
#include <set>

#include "engine/base/platform/default_routes.h"
#include "net/rendezvous/connect_world.h"
#include "net/rendezvous/peer_listener.h"
#include "tests/support/net/fake_resolver.h"
#include "tests/support/net/raw_socket.h"
#include "tests/support/net/test_proxy.h"
#include "tests/support/net/test_room.h"
#include "tests/support/test_main.h"

namespace tst_join {

using namespace rondo;
using namespace rondo::net;
using namespace rondo::net::test;
using namespace std::chrono_literals;

class TestJoin : public QObject {
    Q_OBJECT
  private Q_SLOTS:
    void rightCode_joins() {
        TestRoom room;
        QVERIFY(room.place.port > 0);
        QCOMPARE(
            QString::fromStdString(room.place.joinLine),
            QString("rondo-cli worker --plain --join ws://127.0.0.1:%1 --code K7M-Q2X").arg(room.place.port));
        TestMember ann(room, "ann");
        QVERIFY(ann.untilJoined());
        QCOMPARE(ann.welcome->member, 1u);
        QCOMPARE(ann.welcome->name, std::string("ann"));
        QVERIFY(room.untilState(1, MemberState::Joining));
        ann.member->send(Ready{4, 12.5, 40000, ownSoftware()});
        QVERIFY(room.untilState(1, MemberState::Ready));
        const MemberInfo info = room.latest(1);
        QCOMPARE(info.cores, 4u);
        QCOMPARE(info.gflops, 12.5);
        QCOMPARE(info.peerPort, std::uint16_t{40000});
        QCOMPARE(info.address, std::string("127.0.0.1"));
    }

    void workerOfAnotherVersion_isRefusedOnBothScreens_data() {
        QTest::addColumn<QString>("software");
        QTest::addColumn<QString>("why");
        const QString host = ", but the host has Rondo 1.10.2. Update the ";
        QTest::newRow("another patch") << "rondo/1.10.0"
                                       << "";
        QTest::newRow("earlier") << "rondo/0.8.0 (serving probe)"
                                 << "has Rondo 0.8.0" + host + "worker";
        QTest::newRow("a prefix") << "rondo/1.1.2"
                                  << "has Rondo 1.1.2" + host + "worker";
        QTest::newRow("later") << "rondo/2.10.2"
                               << "has Rondo 2.10.2" + host + "host";
        QTest::newRow("no version") << "rondo 0.1"
                                    << "has an unknown version of Rondo" + host + "worker";
    }
    void workerOfAnotherVersion_isRefusedOnBothScreens() {
        QFETCH(QString, software);
        QFETCH(QString, why);
        HostOptions options = quickHost();
        options.software = "rondo/1.10.2";
        // Either side may be the only one that compares them.
        for (const std::string& checked : {options.software, software.toStdString()}) {
            TestRoom room(options);
            TestMember ann(room, "ann", [&](MemberOptions& own) { own.software = checked; });
            if (checked == options.software || why.isEmpty()) {
                QVERIFY(ann.untilJoined());
                ann.member->send(Ready{.software = software.toStdString()});
            }
            if (why.isEmpty()) {
                QVERIFY(room.untilState(1, MemberState::Ready));
                continue;
            }
            QVERIFY(ann.untilEnd() && !ann.end->mayRetry);
            QVERIFY2(QString::fromStdString(ann.end->why).contains(why), ann.end->why.c_str());
            QVERIFY(room.untilState(1, MemberState::Left));
            QCOMPARE(room.latest(1).detail, ann.end->why);
        }
    }

    void wrongCode_isRefusedAfterItsDelay() {
        TestRoom room;
        TestMember eve(room, "eve", [](MemberOptions& options) { options.code.secret = "AAAAAA"; });
        QVERIFY(eve.untilEnd());
        QVERIFY(!eve.end->joined);
        QVERIFY(!eve.end->mayRetry);
        QCOMPARE(static_cast<int>(eve.end->code), static_cast<int>(CloseCode::WrongProof));
        QCOMPARE(eve.end->why, std::string("wrong code"));
        QVERIFY(room.untilLogged("wrong code"));
        QVERIFY(room.host->roster().empty());
    }

    void rightCode_isAcceptedAtOnce_besideWrongOnesOfTheSameAddress() {
        HostOptions options = quickHost();
        options.firstDelay = options.mostDelay = 1h;  // a wrong code is answered after the end of this test
        TestRoom room(options);
        std::vector<std::unique_ptr<TestMember>> wrong;
        wrong.reserve(5);
        for (int i = 0; i < 5; ++i)
            wrong.push_back(std::make_unique<TestMember>(
                room, "eve", [](MemberOptions& options) { options.code.secret = "AAAAAA"; }));
        TestMember ann(room, "ann");
        QVERIFY(ann.untilJoined());
        for (const auto& one : wrong) QVERIFY(one->notes.look([&] { return !one->end; }));
    }

    void messages_goBothWaysInOrder() {
        TestRoom room;
        TestMember ann(room, "ann");
        QVERIFY(ann.untilJoined());
        for (std::uint32_t i = 0; i < 200; ++i)
            QVERIFY(ann.send(i, std::string(i * 997 % 70000, static_cast<char>(i))) == Connection::Sent::Yes);
        QVERIFY(room.notes.until([&] { return room.received.size() == 200; }));
        for (std::uint32_t i = 0; i < 200; ++i) {
            QCOMPARE(room.received[i].tag, i);
            QVERIFY(room.received[i].body == std::string(i * 997 % 70000, static_cast<char>(i)));
        }
        const std::string big(30'000'000, 'x');
        FrameHeader header;
        header.kind = FrameHeader::Kind::RankMessage;
        header.payloadBytes = big.size();
        QVERIFY(room.host->send(1, header, std::as_bytes(std::span(big))) == Connection::Sent::Yes);
        QVERIFY(ann.notes.until([&] { return ann.bytes.size() == big.size(); }));
        QVERIFY(ann.bytes == big);
        ann.send(9999, big);
        QVERIFY(room.notes.until([&] { return room.received.back().tag == 9999; }));
        QVERIFY(room.received.back().body == big);
    }

    void encryptedHost_isKnownByItsFingerprint() {
        HostOptions options = quickHost();
        options.secure = true;
        TestRoom room(options);
        QVERIFY(room.place.url.starts_with("wss://"));
        QCOMPARE(room.place.code.fingerprint.size(), std::size_t{10});
        TestMember byCode(room, "by code");
        QVERIFY(byCode.untilJoined());
        TestMember byFile(room, "by file", [&](MemberOptions& options) {
            options.code.fingerprint.clear();
            options.fingerprint = readFingerprint(hexOf(*room.place.fingerprint)).value();
        });
        QVERIFY(byFile.untilJoined());
        byFile.send(5, "hello");
        QVERIFY(room.notes.until([&] { return room.received.size() == 1; }));

        TestMember other(room, "other",
                         [](MemberOptions& options) { options.code.fingerprint = "AAAAAAAAAA"; });
        QVERIFY(other.untilEnd());
        QVERIFY2(other.end->why.find("certificate") != std::string::npos, other.end->why.c_str());
        TestMember none(room, "none", [](MemberOptions& options) { options.code.fingerprint.clear(); });
        QVERIFY(none.untilJoined());
        // Without the fingerprint, the proof still covers the certificate that the member has seen.
        const TestProxy eve(room.place.port, TestProxy::Does::OpensTls);
        TestMember relayed(room, "relayed", [&](MemberOptions& options) {
            options.code.fingerprint.clear();
            options.url.port = eve.port();
        });
        QVERIFY(relayed.untilEnd() && !relayed.end->joined);
    }

    void manInTheMiddle_learnsNothing() {
        HostOptions options = quickHost();
        options.secure = true;
        TestRoom room(options);
        const TestProxy eve(room.place.port, TestProxy::Does::OpensTls);
        TestMember ann(room, "ann", [&](MemberOptions& options) { options.url.port = eve.port(); });
        QVERIFY(ann.untilEnd());
        QVERIFY(!ann.end->joined && !ann.end->mayRetry);
        QVERIFY2(ann.end->why.find("certificate") != std::string::npos, ann.end->why.c_str());
        QVERIFY(eve.called() > 0);
        QCOMPARE(eve.read(), std::string());
        // A member that trusts the proxy's certificate sends a proof bound to it, which the host refuses.
        TestMember bob(room, "bob", [&](MemberOptions& options) {
            options.url.port = eve.port();
            options.code.fingerprint.clear();
            options.fingerprint = eve.fingerprint();
        });
        QVERIFY(bob.untilEnd());
        QVERIFY(!bob.end->joined);
        QCOMPARE(bob.end->why, std::string("wrong code"));
    }

    void proxy_readsNothingOfAnEncryptedHost() {
        HostOptions options = quickHost();
        options.secure = true;
        TestRoom room(options);
        const TestProxy eve(room.place.port, TestProxy::Does::Listens);
        TestMember ann(room, "ann", [&](MemberOptions& options) { options.url.port = eve.port(); });
        QVERIFY(ann.untilJoined());
        const std::string secret(400, 's');
        FrameHeader header;
        header.kind = FrameHeader::Kind::RankMessage;
        header.payloadBytes = secret.size();
        room.host->send(ann.welcome->member, header, std::as_bytes(std::span(secret)));
        QVERIFY(ann.notes.until([&] { return ann.bytes == secret; }));
        const std::string read = eve.read();
        QVERIFY(read.size() > secret.size());
        QVERIFY(read.find(secret) == std::string::npos && read.find("challenge") == std::string::npos);
    }

    /// Many libraries close TCP without closing TLS first.
    void closeReasonOverTls_isReadAtOnce() {
        HostOptions options = quickHost();
        options.secure = true;
        options.handshake = 1h;
        TestRoom room(options);
        boost::asio::io_context context;
        auto tls = asioContext(clientContext());
        boost::asio::ssl::stream<boost::asio::ip::tcp::socket> ann(context, tls);
        ann.next_layer().connect({boost::asio::ip::address_v4::loopback(), room.place.port});
        ann.handshake(boost::asio::ssl::stream_base::client);
        boost::asio::write(ann, boost::asio::buffer(RawSocket::request()));
        std::string head;
        boost::asio::read_until(ann, boost::asio::dynamic_buffer(head), "\r\n\r\n");
        QVERIFY2(head.starts_with("HTTP/1.1 101"), head.c_str());
        boost::asio::write(ann,
                           boost::asio::buffer(RawSocket::frame(RawSocket::Close, "\x03\xe8good night")));
        QVERIFY(room.untilLogged("failed to join: good night"));  // while both connections are still open
    }

    void tlsHello_namesTheHost_unlessItIsAnAddress_data() {
        QTest::addColumn<QString>("host");
        QTest::addColumn<QString>("called");
        QTest::newRow("name") << "localhost"
                              << "localhost";
        QTest::newRow("address") << "127.0.0.1" << QString();
    }
    void tlsHello_namesTheHost_unlessItIsAnAddress() {
        QFETCH(QString, host);
        QFETCH(QString, called);
        using boost::asio::ip::tcp;
        boost::asio::io_context context;
        const Identity identity;
        auto tls = asioContext(serverContext(identity));
        tcp::acceptor acceptor(context, {boost::asio::ip::address_v4::loopback(), 0});
        TestRoom room;
        const TestMember ann(room, "ann", [&](MemberOptions& options) {
            options.url = {true, host.toStdString(), acceptor.local_endpoint().port()};
            options.fingerprint = identity.fingerprint();
        });
        boost::asio::ssl::stream<tcp::socket> here(context, tls);
        acceptor.accept(here.next_layer());
        here.handshake(boost::asio::ssl::stream_base::server);
        const char* name = SSL_get_servername(here.native_handle(), TLSEXT_NAMETYPE_host_name);
        QCOMPARE(QString(name), called);
    }

    void encryptedHost_refusesAWrongCodeToo() {
        HostOptions options = quickHost();
        options.secure = true;
        TestRoom room(options);
        TestMember eve(room, "eve", [](MemberOptions& options) { options.code.secret = "AAAAAA"; });
        QVERIFY(eve.untilEnd());
        QCOMPARE(eve.end->why, std::string("wrong code"));
    }

    void unreachableHost_isExplained() {
        TestRoom room;
        TestMember lost(room, "lost", [](MemberOptions& options) { options.url.port = 1; });
        QVERIFY(lost.untilEnd());
        QCOMPARE(lost.end->why, std::string("connection refused"));
        QVERIFY(lost.end->mayRetry);
        TestMember nowhere(room, "nowhere",
                           [](MemberOptions& options) { options.url.host = "no-such-host.invalid"; });
        QVERIFY(nowhere.untilEnd());
        QCOMPARE(nowhere.end->why, std::string("unknown host name"));
    }

    // The system gives up a silent name server after half a minute, and a look-up can't be cancelled.

    void silentNameServer_blocksNoMember() {
        const int before = rondo::test::silentLookUps;
        {
            TestRoom room;
            const TestMember lost(room, "lost",
                                  [](MemberOptions& options) { options.url.host = "teacher.silent"; });
            QTRY_COMPARE(rondo::test::silentLookUps.load(), before + 1);
        }  // ends without waiting for the answer
        QCOMPARE(rondo::test::silentLookUps.load(), before + 1);
    }
    void silentNameServer_blocksNoRank() {
        const int before = rondo::test::silentLookUps;
        std::stop_source stop;
        WorldPlan plan;
        plan.rank = Rank{0};
        plan.worldSize = 2;
        plan.peers = {{Rank{1}, "peer.silent", 7, std::string(32, 'k'), true}};
        plan.now = [] { return Nanoseconds{0}; };
        plan.stop = stop.get_token();
        const std::jthread impatient([&] {
            while (rondo::test::silentLookUps == before) std::this_thread::yield();
            stop.request_stop();
        });
        PeerListener listener({.address = "127.0.0.1"});
        QVERIFY_THROWS_EXCEPTION(CommError, connectWorld(listener, plan));
    }
    void silentNameServer_blocksNoHost() {
        HostOptions options = quickHost();
        options.address = "here.silent";
        std::stop_source stop;
        stop.request_stop();
        options.calledOff = stop.get_token();
        IoThread io;
        Host host(io, options, {});
        const auto started = host.start();
        QVERIFY(!started.ok());
        QVERIFY2(started.error().find("here.silent") != std::string::npos, started.error().c_str());
    }

    void portInUse_isExplained() {
        TestRoom room;
        HostOptions options = quickHost();
        options.port = room.place.port;
        Host second(room.io, options, {});
        const auto started = second.start();
        QVERIFY(!started.ok());
        QVERIFY2(started.error().find("already in use") != std::string::npos, started.error().c_str());
    }

    // Names and returning.

    void joinAddress_followsTheDefaultRoute_andAvoidsDeadInterfaces() {
        const std::string ipv4 =
            "Iface\tDestination\tGateway\tFlags\tRefCnt\tUse\tMetric\tMask\tMTU\tWindow\tIRTT\n"
            "wlan0\t00000000\t0101A8C0\t0003\t0\t0\t600\t00000000\t0\t0\t0\n"
            "eth0\t00000000\t0100000A\t0003\t0\t0\t100\t00000000\t0\t0\t0\n"
            "usb0\t0000100A\t00000000\t0001\t0\t0\t0\t00FFFFFF\t0\t0\t0\n";
        const std::string any(32, '0');
        const std::string ipv6 =
            any + " 00 " + any + " 00 " + any + " 00000400 00000001 00000000 00000003 six0\n";
        const auto routes = platform::defaultRouteInterfaces(ipv4, ipv6);
        QVERIFY((routes == std::vector<std::string>{"eth0", "wlan0", "six0"}));
        const auto sorted = byReachability({{"eth0", "10.0.0.7", false},
                                            {"eth1", "169.254.3.4"},
                                            {"docker0", "172.17.0.1"},
                                            {"usb0", "10.16.0.2"},
                                            {"wlan0", "2001:db8::20"},
                                            {"wlan0", "192.168.1.20"}},
                                           routes);
        QVERIFY((sorted == std::vector<std::string>{"192.168.1.20", "2001:db8::20", "10.16.0.2", "172.17.0.1",
                                                    "169.254.3.4", "10.0.0.7"}));
    }

    void sameName_getsANumber() {
        TestRoom room;
        TestMember first(room, "lab"), second(room, "lab");
        QVERIFY(first.untilJoined() && second.untilJoined());
        std::set<std::string> names{first.welcome->name, second.welcome->name};
        QVERIFY((names == std::set<std::string>{"lab", "lab (2)"}));
    }

    void memberThatReturnsUnderItsName_keepsItsNumber() {
        TestRoom room;
        {
            TestMember ann(room, "ann");
            QVERIFY(ann.untilJoined());
            ann.member->leave("back soon");
            QVERIFY(room.untilState(1, MemberState::Left));
            QCOMPARE(room.latest(1).detail, std::string("back soon"));
        }
        TestMember other(room, "bob");
        QVERIFY(other.untilJoined());
        TestMember again(room, "ann");
        QVERIFY(again.untilJoined());
        QCOMPARE(again.welcome->member, 1u);
        QCOMPARE(again.welcome->name, std::string("ann"));
        QCOMPARE(room.host->roster().size(), std::size_t{2});
    }

    void memberThatReturnsWithItsToken_replacesItsOldConnection() {
        TestRoom room;
        TestMember ann(room, "ann");
        QVERIFY(ann.untilJoined());
        TestMember again(room, "ann", [&](MemberOptions& options) { options.token = ann.welcome->token; });
        QVERIFY(again.untilJoined());
        QCOMPARE(again.welcome->member, 1u);
        QVERIFY(ann.untilEnd());
        QCOMPARE(static_cast<int>(ann.end->code), static_cast<int>(CloseCode::Replaced));
        QVERIFY(!ann.end->mayRetry);  // otherwise the two would replace each other forever
        QCOMPARE(room.notes.look([&] { return room.gone.size(); }), std::size_t{1});
        again.send(1, "here");
        QVERIFY(room.notes.until([&] { return room.received.size() == 1; }));
        QVERIFY(*again.welcome->token != *ann.welcome->token);
    }

    void rename_isSentToAllMembers() {
        TestRoom room;
        TestMember ann(room, "ann"), bob(room, "bob");
        QVERIFY(ann.untilJoined() && bob.untilJoined());
        const MemberId id = ann.welcome->member;
        room.host->rename(id, "  window seat\t");
        QVERIFY(ann.notes.until([&] {
            return std::any_of(ann.control.begin(), ann.control.end(), [](const ControlMessage& message) {
                const auto* rename = std::get_if<Rename>(&message);
                return rename && rename->name == "window seat";
            });
        }));
        QVERIFY(bob.notes.until([&] {
            return std::any_of(bob.control.begin(), bob.control.end(), [&](const ControlMessage& message) {
                const auto* roster = std::get_if<Roster>(&message);
                return roster &&
                       std::any_of(roster->members.begin(), roster->members.end(), [&](const auto& entry) {
                           return entry.member == id && entry.name == "window seat";
                       });
            });
        }));
        bob.member->send(Rename{"window seat"});
        QVERIFY(room.notes.until([&] {
            return std::any_of(room.changes.begin(), room.changes.end(),
                               [](const MemberInfo& info) { return info.name == "window seat (2)"; });
        }));
    }

    void removedMember_getsTheReason() {
        TestRoom room;
        TestMember ann(room, "ann");
        QVERIFY(ann.untilJoined());
        room.host->remove(1, "please use the other machine");
        QVERIFY(ann.untilEnd());
        QCOMPARE(static_cast<int>(ann.end->code), static_cast<int>(CloseCode::Removed));
        QCOMPARE(ann.end->why, std::string("please use the other machine"));
        QVERIFY(!ann.end->mayRetry);
        QVERIFY(room.untilState(1, MemberState::Removed));
        TestMember again(room, "ann", [&](MemberOptions& options) { options.token = ann.welcome->token; });
        QVERIFY(again.untilJoined());
        QCOMPARE(again.welcome->member, 2u);  // the token isn't valid any more
    }

    void endOfTheHost_isSentToItsMembers() {
        auto room = std::make_unique<TestRoom>();
        TestMember ann(*room, "ann");
        QVERIFY(ann.untilJoined());
        room->host.reset();
        QVERIFY(ann.untilEnd());
        QCOMPARE(ann.end->why, std::string("the host has shut down"));
        QVERIFY(ann.end->mayRetry);
        ann.member.reset();
    }

    void state_followsTheRun() {
        TestRoom room;
        TestMember ann(room, "ann");
        QVERIFY(ann.untilJoined());
        ann.member->send(Ready{1, 0, 0, ownSoftware()});
        QVERIFY(room.untilState(1, MemberState::Ready));
        room.host->setRank(1, Rank{2});
        QVERIFY(room.untilState(1, MemberState::Training));
        QCOMPARE(room.latest(1).rank, Rank{2});
        room.host->setRank(1, std::nullopt);
        QVERIFY(room.untilState(1, MemberState::Ready));
    }

    // Heartbeats and clocks.

    void clockOffset_isMeasuredAndSentToTheMember() {
        TestRoom room;
        // Its clock is an hour ahead.
        RawSocket ahead(room.place.port);
        QVERIFY(join(ahead, Role::Worker));
        constexpr std::int64_t kAhead = std::chrono::nanoseconds(1h).count();
        std::optional<ClockTold> estimate;
        for (int i = 0; i < 100 && !estimate; ++i) {
            const auto frame = ahead.readUntil(RawSocket::Text);
            QVERIFY(frame.has_value());
            const auto message = readControlMessage(frame->payload);
            const auto* asked = message ? std::get_if<ClockAsked>(&*message) : nullptr;
            if (!asked) continue;
            estimate = asked->told;
            const std::int64_t now = std::chrono::steady_clock::now().time_since_epoch().count() + kAhead;
            ahead.send(
                RawSocket::frame(RawSocket::Text, toText(ClockAnswered{asked->id, asked->t0, now, now})));
        }
        QVERIFY(estimate.has_value());
        QVERIFY(estimate->uncertainty > 0);
        QVERIFY2(std::abs(estimate->offset - kAhead) <= estimate->uncertainty,
                 qPrintable(QString::number(estimate->offset)));
        QVERIFY(room.notes.until([&] {
            return std::any_of(room.changes.begin(), room.changes.end(),
                               [](const MemberInfo& info) { return info.clockKnown; });
        }));
        const MemberInfo info = room.latest(1);
        QVERIFY(info.roundTrip > Nanoseconds{0});
        QVERIFY(std::abs(info.clockOffset.count() - kAhead) <= info.clockUncertainty.count());
        // The member keeps the offset it was sent.
        TestMember ann(room, "ann");
        QVERIFY(ann.untilJoined());
        QVERIFY(room.notes.until([&] {
            return std::any_of(room.changes.begin(), room.changes.end(),
                               [](const MemberInfo& info) { return info.member == 2 && info.clockKnown; });
        }));
        QTRY_VERIFY_WITH_TIMEOUT(ann.member->clock().has_value(), 60'000);
        QVERIFY(std::abs(ann.member->clock()->offset.count()) <= ann.member->clock()->uncertainty.count());
    }

    /// Clocks have to be known before a run of a second is over.
    void clocks_arePublishedAsSoonAsTheyAreKnown() {
        HostOptions options = quickHost();
        options.heartbeat = options.silence = 1h;
        TestRoom room(options);
        TestMember ann(room, "ann");
        QVERIFY(ann.untilJoined());
        QVERIFY(room.notes.until([&] {
            return std::any_of(room.changes.begin(), room.changes.end(),
                               [](const MemberInfo& info) { return info.clockKnown; });
        }));
    }

    // Bounds.

    void messageThatTheHostCannotHandle_endsOnlyItsMember() {
        HostHandlers handlers;
        handlers.binaryMessage = [](MemberId, const FrameHeader& header, std::span<const std::byte>) {
            if (header.tag == 13) throw std::length_error("no memory for that");
        };
        handlers.wanted = [](MemberId, const Want&) { throw std::runtime_error("no samples left"); };
        TestRoom room(quickHost(), std::move(handlers));
        TestMember ann(room, "ann"), bob(room, "bob"), eve(room, "eve");
        QVERIFY(ann.untilJoined() && bob.untilJoined() && eve.untilJoined());
        ann.send(13, "x");
        bob.member->send(Want{std::string(64, 'a')});
        QVERIFY(room.untilState(ann.welcome->member, MemberState::Lost));
        QCOMPARE(room.latest(ann.welcome->member).detail,
                 std::string("its message could not be processed: no memory for that"));
        QVERIFY(room.untilState(bob.welcome->member, MemberState::Lost));
        eve.send(1, "x");
        QCOMPARE(room.host->figures().members, std::size_t{1});
    }

    void fullRoom_refusesFurtherMembers() {
        HostOptions options = quickHost();
        options.mostMembers = 2;
        TestRoom room(options);
        TestMember a(room, "a"), b(room, "b");
        QVERIFY(a.untilJoined() && b.untilJoined());
        TestMember c(room, "c");
        QVERIFY(c.untilEnd());
        QCOMPARE(static_cast<int>(c.end->code), static_cast<int>(CloseCode::Full));
        QVERIFY(c.end->mayRetry);
    }

    void fortyWorkers_joinAtOnce() {
        TestRoom room;
        QElapsedTimer timer;
        timer.start();
        std::vector<std::unique_ptr<TestMember>> members;
        members.reserve(40);
        for (int i = 0; i < 40; ++i)
            members.push_back(std::make_unique<TestMember>(room, "lab " + std::to_string(i)));
        for (const auto& member : members) QVERIFY(member->untilJoined());
        qInfo("40 members joined in %lld ms", timer.elapsed());
        QCOMPARE(room.host->figures().members, std::size_t{40});
    }
};

RONDO_TEST(TestJoin)

}  // namespace tst_join

#include "tst_join.moc"
