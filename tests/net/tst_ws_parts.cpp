#include <QTest>

#include "net/control/outbox.h"
#include "net/control/rate_limited_log.h"
#include "net/membership/member_registry.h"
#include "net/security/certificate.h"
#include "net/websocket/url.h"
#include "tests/support/test_main.h"

namespace tst_ws_parts {

using namespace rondo;
using namespace rondo::net;
using namespace std::chrono_literals;

namespace {

Outgoing bytes(std::size_t count) {
    return Outgoing(std::vector<std::byte>(count));
}

}  // namespace

class TestWsParts : public QObject {
    Q_OBJECT
  private Q_SLOTS:
    // Outbox.

    void outbox_neverHoldsMoreThanItsLimit() {
        Outbox box(100);
        QVERIFY(box.put(bytes(60)) == Outbox::Put::First);
        QVERIFY(box.put(bytes(40)) == Outbox::Put::Queued);
        QVERIFY(box.put(bytes(1)) == Outbox::Put::Full);
        QVERIFY(box.put(bytes(0)) == Outbox::Put::Queued);
        QCOMPARE(box.bytes(), std::size_t{100});
        QVERIFY(box.next().has_value());
        QVERIFY(box.put(bytes(1)) == Outbox::Put::Full);  // the message that is being sent counts, too
        box.sent();
        QVERIFY(box.put(bytes(60)) == Outbox::Put::Queued);
        QCOMPARE(box.mostBytes(), std::size_t{100});
    }

    void outbox_wakesItsReaderWhenItWasEmpty() {
        Outbox box(100);
        QVERIFY(box.put(bytes(1)) == Outbox::Put::First);
        QVERIFY(box.next().has_value());
        QVERIFY(!box.next().has_value());  // the next only after this one was sent
        QVERIFY(box.put(bytes(1)) == Outbox::Put::Queued);
        box.sent();
        QVERIFY(box.next().has_value());
        box.sent();
        QVERIFY(box.put(bytes(1)) == Outbox::Put::First);
    }

    void hugeMessage_isRefusedInAnEmptyOutboxToo() {
        Outbox box(100);
        QVERIFY(box.put(bytes(101)) == Outbox::Put::Full);
        QCOMPARE(box.bytes(), std::size_t{0});
    }

    void closedOutbox_isReadToItsEnd() {
        Outbox box(100);
        box.put(Outgoing(std::string("farewell")));
        box.close();
        QVERIFY(box.put(bytes(1)) == Outbox::Put::Closed);
        const auto message = box.next();
        QVERIFY(message && message->text() && message->bytes().size() == 8);
        box.sent();
        box.discard();
        QVERIFY(box.empty());
    }

    void messageForMany_isInMemoryOnce() {
        const auto shared = std::make_shared<const std::vector<std::byte>>(1000);
        Outbox one(5000), other(5000);
        const Outgoing message(shared);
        one.put(message);
        other.put(message);
        QCOMPARE(one.next()->bytes().data(), shared->data());
        QCOMPARE(other.next()->bytes().data(), shared->data());
    }

    // The log.

    void log_writesEachKindAFewTimes_andCountsTheRest() {
        std::vector<std::string> lines;
        RateLimitedLog log([&](const std::string& line) { lines.push_back(line); });
        RateLimitedLog::Time now{};
        for (int i = 0; i < 1000; ++i) log.say("knock", "knock " + std::to_string(i), now);
        log.say("joined", "ann has joined", now);
        QCOMPARE(lines.size(), std::size_t{RateLimitedLog::kAtOnce + 1});
        QCOMPARE(lines.back(), std::string("ann has joined"));
        log.say("knock", "again", now + 1s);
        QCOMPARE(lines.back(), std::string("again (and 992 more like this)"));
        log.say("knock", "again", now + 1s);
        QCOMPARE(lines.size(), std::size_t{RateLimitedLog::kAtOnce + 2});
        QCOMPARE(log.leftOut(), std::uint64_t{993});
    }

    // Addresses.

    void urls_areReadAsTyped_data() {
        QTest::addColumn<QString>("typed");
        QTest::addColumn<QString>("written");
        QTest::newRow("usual") << "ws://10.0.0.7:7000"
                               << "ws://10.0.0.7:7000";
        QTest::newRow("encrypted") << " wss://teacher.local "
                                   << "wss://teacher.local:7077";
        QTest::newRow("with a path") << "ws://teacher:80/rondo/1"
                                     << "ws://teacher:80";
        QTest::newRow("bare") << "teacher:9000"
                              << "ws://teacher:9000";
        QTest::newRow("version 6") << "ws://[fe80::1]:7000"
                                   << "ws://[fe80::1]:7000";
        QTest::newRow("capitals") << "WS://10.0.0.7:7000"
                                  << "ws://10.0.0.7:7000";
        QTest::newRow("as a telephone writes it") << "Wss://teacher.local"
                                                  << "wss://teacher.local:7077";
    }
    void urls_areReadAsTyped() {
        QFETCH(QString, typed);
        QFETCH(QString, written);
        const auto url = readUrl(typed.toStdString());
        QVERIFY2(url.ok(), url ? "" : url.error().c_str());
        QCOMPARE(QString::fromStdString(textOf(*url)), written);
    }

    void hostField_isAsHttpWantsIt() {
        QCOMPARE(hostField({false, "10.0.0.7", 7077}), std::string("10.0.0.7:7077"));
        QCOMPARE(hostField({false, "::1", 7077}), std::string("[::1]:7077"));
        QCOMPARE(hostField({false, "teacher", 80}), std::string("teacher"));
        QCOMPARE(hostField({false, "teacher", 443}), std::string("teacher:443"));
        QCOMPARE(hostField({true, "::1", 443}), std::string("[::1]"));
    }

    void invalidUrls_areRefusedWithTheReason_data() {
        QTest::addColumn<QString>("typed");
        QTest::addColumn<QString>("says");
        QTest::newRow("web") << "http://teacher"
                             << "expected ws://";
        QTest::newRow("nothing") << ""
                                 << "host is missing";
        QTest::newRow("port too high") << "ws://a:70000"
                                       << "not a port";
        QTest::newRow("port 0") << "ws://a:0"
                                << "connect to port 0";
        QTest::newRow("version 6 without brackets") << "ws://fe80::1"
                                                    << "brackets";
        QTest::newRow("open bracket") << "ws://[::1"
                                      << "] is missing";
        QTest::newRow("blank inside") << "ws://a b:1"
                                      << "not a valid host name";
        QTest::newRow("user") << "ws://a@b:1"
                              << "not a valid host name";
    }
    void invalidUrls_areRefusedWithTheReason() {
        QFETCH(QString, typed);
        QFETCH(QString, says);
        const auto url = readUrl(typed.toStdString());
        QVERIFY(!url.ok());
        QVERIFY2(QString::fromStdString(url.error()).contains(says), url.error().c_str());
    }

    void listenAddress_mayLeaveOutEither() {
        QCOMPARE(readListenAddress("127.0.0.1:0")->host, std::string("127.0.0.1"));
        QCOMPARE(readListenAddress("127.0.0.1:0")->port, std::uint16_t{0});
        QCOMPARE(readListenAddress(":7000")->host, std::string());
        QCOMPARE(readListenAddress("7000")->port, std::uint16_t{7000});
        QCOMPARE(readListenAddress("10.0.0.1")->port, kDefaultPort);
        QVERIFY(!readListenAddress("99999"));
    }

    // Certificates.

    void fingerprints_areReadAsWritten() {
        const Identity identity, other;
        QVERIFY(identity.fingerprint() != other.fingerprint());
        const std::string hex = hexOf(identity.fingerprint());
        QCOMPARE(hex.size(), std::size_t{95});
        QVERIFY(*readFingerprint(hex + "\n") == identity.fingerprint());
        QVERIFY(!readFingerprint(hex.substr(1)));
        QVERIFY(!readFingerprint(hex + ":00"));
        QVERIFY(!readFingerprint("not hex at all"));
        QVERIFY((ExpectedCertificate{identity.fingerprint(), ""}).fits(identity.fingerprint()));
        QVERIFY(!(ExpectedCertificate{identity.fingerprint(), ""}).fits(other.fingerprint()));
        QVERIFY(ExpectedCertificate{}.fits(identity.fingerprint()));  // as with a code of six characters
    }

    // Members.

    void machinesOfOneName_returnAsTheSameMembers() {
        MemberRegistry registry;
        for (int i = 0; i < 3; ++i) registry.enter("lab", std::nullopt, "10.0.0.1");
        QCOMPARE(registry.find(3)->name, std::string("lab (3)"));
        for (const MemberId id : {1u, 2u, 3u}) registry.gone(id, MemberState::Lost, "power cut");
        for (int i = 0; i < 3; ++i) QVERIFY(registry.enter("lab", std::nullopt, "10.0.0.1").returned);
        QCOMPARE(registry.all().size(), std::size_t{3});
        QCOMPARE(registry.present(), std::size_t{3});
    }

    void longName_keepsRoomForItsNumber() {
        MemberRegistry registry;
        std::string name;
        while (name.size() + 2 <= kMostNameBytes) name += "ä";
        registry.enter(name, std::nullopt, "");
        registry.enter(name, std::nullopt, "");
        const std::string second = registry.find(2)->name;
        QVERIFY(second.size() <= kMostNameBytes);
        QVERIFY(second.ends_with("ä (2)"));
    }

    void removedMember_isForgotten() {
        MemberRegistry registry;
        const auto first = registry.enter("ann", std::nullopt, "");
        registry.gone(first.member, MemberState::Removed, "why");
        QVERIFY(!registry.ofToken(first.token));
        const auto again = registry.enter("ann", first.token, "");
        QVERIFY(!again.returned);
        QCOMPARE(again.member, 2u);
        QCOMPARE(registry.find(2)->name, std::string("ann"));  // the name is free again
    }

    void registry_keepsABoundedNumberOfFormerMembers() {
        MemberRegistry registry;
        const auto stays = registry.enter("stays", std::nullopt, "").member;
        for (int i = 0; i < 10'000; ++i)
            registry.gone(registry.enter("name " + std::to_string(i), std::nullopt, "").member,
                          MemberState::Left, "");
        QVERIFY(registry.all().size() <= 4096);
        QVERIFY(registry.find(stays)->present());
        QCOMPARE(registry.enter("new", std::nullopt, "").member, 10'002u);  // numbers are never used again
    }
};

RONDO_TEST(TestWsParts)

}  // namespace tst_ws_parts

#include "tst_ws_parts.moc"
