#include <QTest>
#include <array>
#include <numeric>
#include <set>

#include "net/membership/authenticator.h"
#include "net/security/authentication.h"
#include "net/security/join_code.h"
#include "tests/support/net/raw_socket.h"
#include "tests/support/test_main.h"

namespace tst_authentication {

using namespace rondo;
using namespace rondo::net;
using rondo::net::test::counting;
using namespace std::chrono_literals;

namespace {

QString hex(const Secret32& bytes) {
    return QByteArray(reinterpret_cast<const char*>(bytes.data()), static_cast<qsizetype>(bytes.size()))
        .toHex();
}

Handshake vectorOf(std::span<const unsigned char> fingerprint) {
    return {counting(0x20), counting(0x40), "viewer", fingerprint};
}

}  // namespace

class TestAuthentication : public QObject {
    Q_OBJECT
  private Q_SLOTS:
    void vectorsOfTheProtocol_comeOut() {
        std::array<unsigned char, 16> salt{};
        std::iota(salt.begin(), salt.end(), static_cast<unsigned char>(0));
        const Secret32 key = keyOfCode("K7MQ2X", salt, 20000);
        QCOMPARE(hex(key), "4cb2a646ea19fa31be9228d8f4b8235855a0844d23236895944a8a686a37eb0f");
        const Secret32 fingerprint = counting(0x60);
        QCOMPARE(hex(proofOfClient(key, vectorOf({}))),
                 "50d42e63b098f3fd5e88bcd0c854c4a56dde7409dc7784c65592afd207804880");
        QCOMPARE(hex(proofOfHost(key, vectorOf({}))),
                 "f7a5dd274cf32e376f619249708648e5ca3088d2c9ff793932b2a1c7abec451c");
        QCOMPARE(hex(proofOfClient(key, vectorOf(fingerprint))),
                 "5ee67aac4f537e77eeb36cdbbc156df914a61ca9a55b17bdaf8612876dcad123");
        QCOMPARE(hex(proofOfHost(key, vectorOf(fingerprint))),
                 "f6c38bb1ff5a64095edfddbe39d1393d7664fc4a6f3426eae9b2405a36398df1");
    }

    void challenge_takesOneAnswerOnly() {
        const Secret32 key = counting(1);
        OpenChallenge open;
        Handshake handshake = vectorOf({});
        handshake.hostNonce = open.nonce();
        const Secret32 right = proofOfClient(key, handshake);
        QVERIFY(open.answeredBy(right, key, handshake));
        QVERIFY(!open.answeredBy(right, key, handshake));
    }

    void challengeAnsweredWrongly_isUsedUp() {
        const Secret32 key = counting(1);
        OpenChallenge open;
        Handshake handshake = vectorOf({});
        handshake.hostNonce = open.nonce();
        QVERIFY(!open.answeredBy(counting(9), key, handshake));
        QVERIFY(!open.answeredBy(proofOfClient(key, handshake), key, handshake));
    }

    void proof_isOfThisChallengeRoleAndCertificate() {
        const Secret32 key = counting(1), other = counting(2), certificate = counting(3);
        OpenChallenge first;
        Handshake handshake = vectorOf({});
        handshake.hostNonce = first.nonce();
        const Secret32 right = proofOfClient(key, handshake);

        const auto accepts = [&](const Secret32& proof, const Secret32& with, Handshake about) {
            // A challenge with the same nonce each time: its copy hasn't been used.
            OpenChallenge again = first;
            return again.answeredBy(proof, with, about);
        };
        QVERIFY(accepts(right, key, handshake));
        QVERIFY(!accepts(right, other, handshake));
        Handshake as = handshake;
        as.role = "worker";
        QVERIFY(!accepts(right, key, as));
        Handshake through = handshake;
        through.fingerprint = certificate;  // a proxy with a certificate of its own
        QVERIFY(!accepts(right, key, through));
        QVERIFY(!OpenChallenge().answeredBy(right, key, handshake));  // replayed on another connection
        QVERIFY(!accepts(proofOfHost(key, handshake), key, handshake));
    }

    void nonces_differ() {
        std::set<Secret32> seen;
        for (int i = 0; i < 1000; ++i) QVERIFY(seen.insert(OpenChallenge().nonce()).second);
    }

    // Codes.

    void codes_useEachCharacterEquallyOften() {
        std::map<char, int> counts;
        constexpr int kCodes = 20000;
        for (int i = 0; i < kCodes; ++i) {
            const std::string code = makeJoinCode().secret;
            QCOMPARE(code.size(), std::size_t{6});
            for (const char c : code) ++counts[c];
        }
        QCOMPARE(counts.size(), std::size_t{32});
        const double mean = kCodes * 6 / 32.0;  // 3750 ± 60 (one standard deviation)
        for (const auto& [character, count] : counts) {
            QVERIFY(std::string("0O1I").find(character) == std::string::npos);
            QVERIFY2(std::abs(count - mean) < 6 * 61,
                     qPrintable(QString("%1: %2").arg(character).arg(count)));
        }
    }

    void codesArePrinted_asTheyAreRead() {
        QCOMPARE(shown({"K7MQ2X", ""}), std::string("K7M-Q2X"));
        QCOMPARE(shown({"K7MQ2X", "ABCDEFGHJK"}), std::string("K7M-Q2X-ABCDE-FGHJK"));
        for (int i = 0; i < 100; ++i) {
            const JoinCode code = makeJoinCode();
            QCOMPARE(*readJoinCode(shown(code)), code);
        }
        QCOMPARE(joinLine("ws://10.0.0.7:7077", {"K7MQ2X", ""}),
                 std::string("rondo-cli worker --plain --join ws://10.0.0.7:7077 --code K7M-Q2X"));
    }

    void typedCodes_areRead_data() {
        QTest::addColumn<QString>("typed");
        QTest::addColumn<QString>("secret");
        QTest::addColumn<QString>("fingerprint");
        QTest::newRow("as shown") << "K7M-Q2X"
                                  << "K7MQ2X"
                                  << "";
        QTest::newRow("small, without a dash") << "k7mq2x"
                                               << "K7MQ2X"
                                               << "";
        QTest::newRow("blanks") << "  k7m q2x\n"
                                << "K7MQ2X"
                                << "";
        QTest::newRow("a word processor's dash") << QString::fromUtf8("K7M–Q2X") << "K7MQ2X"
                                                 << "";
        QTest::newRow("long") << "k7m-q2x-abcde-fghjk"
                              << "K7MQ2X"
                              << "ABCDEFGHJK";
    }
    void typedCodes_areRead() {
        QFETCH(QString, typed);
        QFETCH(QString, secret);
        QFETCH(QString, fingerprint);
        const auto code = readJoinCode(typed.toStdString());
        QVERIFY2(code.ok(), code ? "" : code.error().c_str());
        QCOMPARE(QString::fromStdString(code->secret), secret);
        QCOMPARE(QString::fromStdString(code->fingerprint), fingerprint);
    }

    void invalidCodes_areRefusedWithTheReason_data() {
        QTest::addColumn<QString>("typed");
        QTest::addColumn<QString>("says");
        QTest::newRow("nothing") << " - "
                                 << "no code given";
        QTest::newRow("short") << "K7M-Q2"
                               << "too short";
        QTest::newRow("between") << "K7M-Q2X-ABC"
                                 << "6 or 16";
        QTest::newRow("long") << "K7M-Q2X-ABCDE-FGHJKL"
                              << "too long";
        QTest::newRow("letter O") << "K7M-O2X"
                                  << "contains O";
        QTest::newRow("one") << "K7M-12X"
                             << "contains 1";
        QTest::newRow("sign") << "K7M-Q2!"
                              << "only letters and digits";
        QTest::newRow("endless") << QString(100000, 'A') << "too long";
    }
    void invalidCodes_areRefusedWithTheReason() {
        QFETCH(QString, typed);
        QFETCH(QString, says);
        const auto code = readJoinCode(typed.toStdString());
        QVERIFY(!code.ok());
        QVERIFY2(QString::fromStdString(code.error()).contains(says), code.error().c_str());
        QVERIFY(code.error().size() < 300);
    }

    void fingerprintInACode_isItsFirst50Bits() {
        Secret32 bytes{};
        bytes[0] = 0b00000'000;
        bytes[1] = 0b01'00010'0;  // 0, 1, 2, then what is left
        const std::string code = codeOfFingerprint(bytes);
        QCOMPARE(code.size(), std::size_t{10});
        QCOMPARE(code.substr(0, 3), std::string("234"));
        bytes[6] ^= 0b0100'0000;  // bit 49
        QVERIFY(codeOfFingerprint(bytes) != code);
        bytes[6] ^= 0b0110'0000;  // bit 50 is beyond
        QCOMPARE(codeOfFingerprint(bytes), code);
    }

    // Wrong tries.

    void wrongTries_waitLongerEachTime() {
        FailedAttempts tries(1s, 8s);
        FailedAttempts::Clock::time_point now{};
        for (const auto expected : {1s, 2s, 4s, 8s, 8s}) {
            QCOMPARE(tries.delay("10.0.0.7", now).count(), FailedAttempts::Clock::duration(expected).count());
            now += 5s;
        }
        QVERIFY(tries.delay("10.0.0.8", now) == 1s);  // other addresses aren't delayed
        now += 61s;
        QVERIFY(tries.delay("10.0.0.7", now) == 1s);
    }

    void wrongProofs_areCheckedAtTheRate_fromAllAddressesTogether() {
        const ProofQueue::Clock::time_point start{};
        ProofQueue queue({.burst = 10, .perSecond = 20}, start);
        int checked = 0;
        for (int i = 0; i < 200; ++i)
            queue.add("10.0.0." + std::to_string(i % 50),
                      {[] { return false; }, [&] { return ++checked < 0; }});
        for (auto now = start; now <= start + 5s + 20ms; now += 10ms) queue.checkDue(now);
        QCOMPARE(checked, 10 + 5 * 20);
    }

    void rightProofs_useNoneOfTheRate_andAddressesTakeTurns() {
        const ProofQueue::Clock::time_point start{};
        ProofQueue queue({.burst = 1, .perSecond = 1}, start);
        std::string order;
        const auto add = [&](const char* address, char name, bool right, bool abandoned = false) {
            queue.add(address, {[abandoned] { return abandoned; },
                                [&order, name, right] {
                                    order += name;
                                    return right;
                                }});
        };
        add("10.0.0.1", 'x', false);
        add("10.0.0.1", '-', false, true);
        add("10.0.0.1", 'y', false);
        for (const char student : {'a', 'b'}) add("10.0.0.1", student, true);
        for (const char student : {'c', 'd'}) add("10.0.0.2", student, true);
        for (const auto& [after, expected] : {std::pair(0s, "x"), {1s, "xcdy"}, {2s, "xcdyab"}}) {
            queue.checkDue(start + after);
            QCOMPARE(order, std::string(expected));
        }
        QVERIFY(queue.empty());
    }

    void networkOfVersion6_countsAsOneAddress() {
        FailedAttempts tries(1s, 8s);
        const FailedAttempts::Clock::time_point now{};
        QVERIFY(tries.delay("2001:db8:1:2:a::1", now) == 1s);
        QVERIFY(tries.delay("2001:db8:1:2:b:c:d:e", now) == 2s);
        QVERIFY(tries.delay("2001:db8:1:3:a::1", now) == 1s);
    }

    void manyAddresses_costBoundedMemory() {
        FailedAttempts tries(1s, 8s);
        FailedAttempts::Clock::time_point now{};
        for (int i = 0; i < 10000; ++i) tries.delay("host" + std::to_string(i), now += 1ms);
        QCOMPARE(tries.addresses(), FailedAttempts::kMostAddresses);
        QVERIFY(tries.delay("host9999", now) == 2s);  // the latest are remembered
    }
};

RONDO_TEST(TestAuthentication)

}  // namespace tst_authentication

#include "tst_authentication.moc"
