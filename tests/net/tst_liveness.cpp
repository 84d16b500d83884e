// When a host gives up on a member, and a member on its host.
#include <QTest>

#include "tests/support/net/raw_socket.h"
#include "tests/support/net/test_proxy.h"
#include "tests/support/net/test_room.h"
#include "tests/support/test_main.h"

namespace tst_liveness {

using namespace rondo;
using namespace rondo::net;
using namespace rondo::net::test;
using namespace std::chrono_literals;

/// A worker on a thread of its own that waits for a silent host.
struct PatientMember {
    PatientMember(const TestRoom& room, std::uint16_t port) {
        MemberOptions options{.url = {false, "127.0.0.1", port}, .code = room.place.code, .name = "ann"};
        options.heartbeat = 20ms;
        options.silence = 1s;
        MemberHandlers handlers;
        handlers.joined = [this](const Welcome&) { notes.note([&] { joined = true; }); };
        handlers.closed = [this](const MemberEnd& how) { notes.note([&] { end = how; }); };
        handlers.awaitsSilentHost = [this](const std::string&) {
            notes.note([&] { waits = true; });
            return true;
        };
        handlers.hostIsBack = [this] { notes.note([&] { waits = false; }); };
        member.emplace(io, options, handlers);
    }
    Notes notes;
    bool joined = false, waits = false;
    std::optional<MemberEnd> end;
    IoThread io;
    std::optional<Member> member;
};

class TestLiveness : public QObject {
    Q_OBJECT
  private Q_SLOTS:
    void silentMember_isLost() {
        HostOptions options = quickHost();
        options.silence = 1s;
        TestRoom room(options);
        FrozenMember ann(room, "ann");
        QVERIFY(ann.untilJoined());
        QVERIFY(room.untilState(1, MemberState::Lost));
        QCOMPARE(room.latest(1).detail, std::string("nothing received for 1 s"));
        QCOMPARE(room.notes.look([&] { return room.gone.size(); }), std::size_t{1});
    }

    void suspendedHost_keepsItsConnection() {
        TestRoom room;
        PatientMember ann(room, room.place.port);
        QVERIFY(ann.notes.until([&] { return ann.joined; }));
        bool waited = false;
        room.io.perform([&] { waited = ann.notes.until([&] { return ann.waits; }); });
        QVERIFY(waited);
        QVERIFY(ann.notes.until([&] { return !ann.waits; }));
        ann.member->send(Ready{.software = ownSoftware()});
        QVERIFY(room.untilState(1, MemberState::Ready));
        QVERIFY(room.notes.look([&] { return room.gone.empty(); }));
    }

    void silentConnectionToARunningHost_isGivenUp() {
        HostOptions options = quickHost();
        options.silence = 1h;
        TestRoom room(options);
        TestProxy proxy(room.place.port, TestProxy::Does::Listens);
        PatientMember ann(room, proxy.port());
        QVERIFY(ann.notes.until([&] { return ann.joined; }));
        proxy.cutSilently();
        QVERIFY(ann.notes.until([&] { return ann.end.has_value(); }));
        QVERIFY(ann.end->code == CloseCode::TooSlow && ann.end->mayRetry);
        QVERIFY(proxy.called() >= 2);
    }

    void viewerThatOnlyAnswersPings_isNotLost() {
        HostOptions options = quickHost();
        options.silence = 1s;
        TestRoom room(options);
        // Hosts ask viewers nothing, and this one sends no pings of its own.
        TestMember quiet(room, "quiet", [](MemberOptions& options) {
            options.role = Role::Viewer;
            options.credit = 0;
            options.heartbeat = options.silence = 1h;
        });
        QVERIFY(quiet.untilJoined());
        TestMember ann(room, "ann");
        QVERIFY(ann.untilJoined());
        // ann's clock is measured every 20 ms: 100 changes take 2 s, twice the silence that is allowed.
        QVERIFY(room.notes.until([&] { return room.changes.size() > 100; }));
        QVERIFY(quiet.notes.look([&] { return !quiet.end; }));
        QCOMPARE(room.host->figures().viewers, std::size_t{1});
    }

    void everyReceivedByte_keepsAMember() {
        // A worker may take seconds to send its weights.
        HostOptions options = quickHost();
        options.silence = 1s;
        TestRoom room(options);
        TestMember ann(room, "ann");
        QVERIFY(ann.untilJoined());
        RawSocket slow(room.place.port);
        QVERIFY(join(slow, Role::Worker));
        FrameHeader header;
        header.kind = FrameHeader::Kind::RankMessage;
        header.tag = 7;
        header.payloadBytes = 100;
        const auto head = encode(header);
        slow.send(RawSocket::head(RawSocket::Binary, head.size() + header.payloadBytes) +
                  std::string(reinterpret_cast<const char*>(head.data()), head.size()));
        // It answers no ping and no clock question, but sends a byte each time ann's clock was measured:
        // every 20 ms.
        for (std::uint64_t i = 0; i < header.payloadBytes; ++i) {
            const std::size_t before = room.notes.look([&] { return room.changes.size(); });
            QVERIFY(room.notes.until([&] { return room.changes.size() > before; }));
            QVERIFY(slow.send("w"));
        }
        QVERIFY(room.notes.until([&] { return !room.received.empty() || !room.gone.empty(); }));
        QVERIFY(room.notes.look([&] { return room.gone.empty(); }));
        QCOMPARE(room.received[0].body, std::string(100, 'w'));
        QVERIFY(room.untilState(2, MemberState::Lost));  // once it sends nothing more
    }

    void memberThatDoesNotRead_isLostInsteadOfFillingMemory() {
        HostOptions options = quickHost();
        options.memberOutbox = 4'000'000;
        TestRoom room(options);
        FrozenMember ann(room, "ann");
        QVERIFY(ann.untilJoined());
        const std::string body(1'000'000, 'x');
        FrameHeader header;
        header.kind = FrameHeader::Kind::RankMessage;
        header.payloadBytes = body.size();
        auto sent = Connection::Sent::Yes;
        int messages = 0;
        for (; sent == Connection::Sent::Yes && messages < 1000; ++messages) {
            sent = room.host->send(1, header, std::as_bytes(std::span(body)));
            QVERIFY(room.host->figures().waitingBytes <= options.memberOutbox);
        }
        QVERIFY(sent == Connection::Sent::Full);
        QVERIFY(room.untilState(1, MemberState::Lost));
        QCOMPARE(room.latest(1).detail, std::string("stopped reading messages"));
    }
};

RONDO_TEST(TestLiveness)

}  // namespace tst_liveness

#include "tst_liveness.moc"
