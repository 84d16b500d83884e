// Secure aggregation without a network: the sum of masked updates is exact, and each alone is noise.
#include <QTest>
#include <algorithm>
#include <cmath>
#include <numeric>
#include <set>

#include "engine/algorithms/privacy/secret_sharing.h"
#include "engine/algorithms/privacy/secure_sum.h"
#include "engine/base/random.h"
#include "tests/support/exhaustive.h"
#include "tests/support/test_main.h"

namespace tst_secure_aggregation {

using namespace rondo;

namespace {

constexpr std::size_t kElements = 5001;
using Update = std::vector<std::uint32_t>;

Update updateOf(std::int64_t client) {
    Random random(static_cast<std::uint64_t>(client));
    Update update(kElements);
    for (auto& value : update) value = static_cast<std::uint32_t>(random.below(2000)) - 1000;
    return update;
}

/// A whole round in which the clients in `dropped` drop out after the key agreement.
struct Round {
    std::vector<MaskingClient> clients;
    SecureSum server;
    std::vector<Update> sent;  ///< by client; empty if it dropped out
    Round(std::int64_t size, const std::set<std::int64_t>& dropped)
        : clients(static_cast<std::size_t>(size)), server(size, 1, kElements), sent(clients.size()) {
        const auto forAll = [&](auto&& act) {
            for (std::int64_t i = 0; i < size; ++i) act(i, clients[static_cast<std::size_t>(i)]);
        };
        forAll([&](std::int64_t i, MaskingClient& client) { server.addPublicKeys(i, client.publicKeys()); });
        forAll([&](std::int64_t i, MaskingClient& client) {
            server.addEncryptedShares(i, client.shareSecrets(server.neighbourKeysOf(i)));
        });
        forAll(
            [&](std::int64_t i, MaskingClient& client) { client.storeShares(server.encryptedSharesFor(i)); });
        forAll([&](std::int64_t i, MaskingClient& client) {
            if (dropped.contains(i)) return;
            Update& masked = sent[static_cast<std::size_t>(i)] = updateOf(i);
            client.mask(masked);
            server.add(i, masked);
        });
    }
    void reveal() {
        for (std::size_t i = 0; i < clients.size(); ++i)
            if (!sent[i].empty())
                server.reveal(static_cast<std::int64_t>(i),
                              clients[i].reveal(server.respondingNeighbours(static_cast<std::int64_t>(i))));
    }
    Update plainSum() const {
        Update sum(kElements);
        for (std::size_t i = 0; i < sent.size(); ++i)
            for (std::size_t at = 0; !sent[i].empty() && at < kElements; ++at)
                sum[at] += updateOf(static_cast<std::int64_t>(i))[at];
        return sum;
    }
};

/// The server of a round of this size, which gets an empty update from every client but those in `dropped`.
bool survives(std::int64_t size, std::uint64_t seed, const std::set<std::int64_t>& dropped) {
    SecureSum server(size, seed, 0);
    for (std::int64_t client = 0; client < size; ++client)
        if (!dropped.contains(client)) server.add(client, {});
    return server.canBeUnmasked();
}

/// χ² of the bytes against equal frequencies: 255 on average, with a standard deviation of 22.6.
double unevenness(const Update& update) {
    std::array<double, 256> counts{};
    const auto bytes = std::as_bytes(std::span(update));
    for (const std::byte byte : bytes) ++counts[static_cast<std::size_t>(byte)];
    const double each = static_cast<double>(bytes.size()) / 256;
    return std::accumulate(counts.begin(), counts.end(), 0.0, [&](double sum, double count) {
        return sum + (count - each) * (count - each) / each;
    });
}

}  // namespace

class TestSecureAggregation : public QObject {
    Q_OBJECT
  private Q_SLOTS:
    void sumOfMaskedUpdates_isExact_data() {
        QTest::addColumn<int>("size");
        QTest::addColumn<int>("dropped");
        for (const auto& [size, dropped] :
             std::vector<std::pair<int, int>>{{3, 0}, {3, 1}, {10, 0}, {10, 4}, {17, 3}, {60, 10}})
            QTest::addRow("clients=%d dropped=%d", size, dropped) << size << dropped;
    }
    void sumOfMaskedUpdates_isExact() {
        SKIP_UNLESS_ROW("clients=3 dropped=1", "clients=10 dropped=4");
        QFETCH(int, size);
        QFETCH(int, dropped);
        std::set<std::int64_t> lost;
        for (int i = 0; i < dropped; ++i) lost.insert(i * size / dropped);
        Round round(size, lost);
        QCOMPARE(round.server.numResponses(), std::int64_t{size - dropped});
        QVERIFY(round.server.canBeUnmasked());
        round.reveal();
        QCOMPARE(round.server.take(), round.plainSum());
    }

    void maskedUpdate_isUniformlyRandom() {
        const Round round(10, {3});
        QVERIFY(unevenness(updateOf(0)) > 10'000);
        for (const Update& update : round.sent)
            QVERIFY(update.empty() || unevenness(update) < 255 + 8 * 22.6);
        // Also the sum, until clients reveal their shares.
        Update sum(kElements);
        for (const Update& update : round.sent)
            for (std::size_t at = 0; at < update.size(); ++at) sum[at] += update[at];
        QVERIFY(unevenness(sum) < 255 + 8 * 22.6);
    }

    void tooFewResponses_revealNothing() {
        Round round(10, {0, 2, 4, 6, 8});
        QVERIFY(!round.server.canBeUnmasked());
        QVERIFY(round.clients[1].reveal(round.server.respondingNeighbours(1)).empty());
        QVERIFY(!Round(1, {}).server.canBeUnmasked());
        QVERIFY(!Round(2, {1}).server.canBeUnmasked());
    }

    // Both secrets of a client together would show its update.
    void clientsReveal_onlyOnce() {
        Round round(5, {2});
        const auto around = round.server.respondingNeighbours(0);
        QCOMPARE(around, (std::vector<std::uint8_t>{1, 0, 1, 1}));
        QCOMPARE(round.clients[0].reveal(around).size(), std::size_t{5});
        QVERIFY(round.clients[0].reveal(std::vector<std::uint8_t>(4, 1)).empty());
    }

    void tamperedShares_areRejected() {
        Round round(3, {});
        auto changed = round.server.encryptedSharesFor(0);
        changed[7] ^= std::byte{1};
        round.clients[0].storeShares(changed);
        QVERIFY_THROWS_EXCEPTION(std::runtime_error,
                                 round.clients[0].reveal(std::array<std::uint8_t, 2>{1, 1}));
    }

    void shamir_needsTheThreshold_data() {
        QTest::addColumn<int>("parts");
        QTest::addColumn<int>("needed");
        for (const auto& [parts, needed] :
             std::vector<std::pair<int, int>>{{1, 1}, {3, 2}, {10, 6}, {255, 128}})
            QTest::addRow("parts=%d needed=%d", parts, needed) << parts << needed;
    }
    void shamir_needsTheThreshold() {
        QFETCH(int, parts);
        QFETCH(int, needed);
        const Key secret = randomKey();
        auto shares = splitSecret(secret, parts, needed);
        Random random(static_cast<std::uint64_t>(parts));
        for (int time = 0; time < 10; ++time) {
            random.shuffle(std::span(shares));
            const auto some = std::span(shares).first(static_cast<std::size_t>(needed));
            QCOMPARE(combineShares(some), secret);
            if (needed > 1) QVERIFY(combineShares(some.subspan(1)) != secret);
        }
    }

    void keyAgreement_givesOnlyThePairTheSameKey() {
        const KeyPair a, b, c;
        QCOMPARE(a.agree(b.publicKey()), b.agree(a.publicKey()));
        QVERIFY(a.agree(b.publicKey()) != a.agree(c.publicKey()));
        QCOMPARE(KeyPair(a.privateKey()).publicKey(), a.publicKey());
        QVERIFY_THROWS_EXCEPTION(std::runtime_error, a.agree(Key{}));
    }

    // Otherwise a mask would not be taken off where it was put on.
    void neighbours_areMutual_andAsManyAsStated() {
        for (const std::int64_t clients : {1, 2, 3, 16, 17, 50, 100, 1000}) {
            const auto groups = sampleNeighbourGraph(clients, 5);
            for (std::int64_t i = 0; i < clients; ++i) {
                const auto& own = groups[static_cast<std::size_t>(i)];
                QCOMPARE(std::ssize(own), maskNeighbours(clients));
                for (const std::int64_t other : own) {
                    QVERIFY(other != i);
                    QVERIFY(std::ranges::binary_search(groups[static_cast<std::size_t>(other)], i));
                }
            }
        }
        QCOMPARE(maskNeighbours(16), 15);
        QCOMPARE(maskNeighbours(100), 26);
        QVERIFY(sampleNeighbourGraph(100, 5) != sampleNeighbourGraph(100, 6));
    }

    // The worst case is that all dropouts are neighbours of one client.
    void halfOfTheNeighbours_mayAlwaysDropOut_andNoMore() {
        for (const std::int64_t size : {3, 10, 17, 18, 100, 1000}) {
            const auto neighbours = sampleNeighbourGraph(size, 1).front();
            std::set dropped(neighbours.begin(), neighbours.begin() + maskNeighbours(size) / 2);
            QVERIFY(survives(size, 1, dropped));
            dropped.insert(0);
            QVERIFY(!survives(size, 1, dropped));
        }
        QCOMPARE(maskNeighbours(100) / 2, 13);
    }

    // The table in the manual.
    void randomDropouts_loseRoundsLongBeforeHalfAreGone_data() {
        QTest::addColumn<int>("dropouts");
        QTest::addColumn<double>("lost");
        QTest::addColumn<double>("tolerance");
        QTest::newRow("20") << 20 << 0.0 << 0.01;
        QTest::newRow("30") << 30 << 0.11 << 0.05;
        QTest::newRow("40") << 40 << 0.90 << 0.05;
    }
    void randomDropouts_loseRoundsLongBeforeHalfAreGone() {
        QFETCH(int, dropouts);
        QFETCH(double, lost);
        QFETCH(double, tolerance);
        std::set<std::int64_t> dropped;
        for (int client = 0; client < dropouts; ++client) dropped.insert(client);
        constexpr int kRounds = 500;
        double failed = 0;
        for (std::uint64_t round = 0; round < kRounds; ++round)
            failed += survives(100, round, dropped) ? 0 : 1;
        QVERIFY2(std::abs(failed / kRounds - lost) <= tolerance, qPrintable(QString::number(failed)));
    }

    // The guarantee in masks.h for rounds in which a fifth of the clients drop out or collude with the
    // server.
    void aFifthMayDropOutOrCollude_inNearlyEveryRound() {
        for (const std::int64_t clients : {50, 100, 1000}) {
            int lost = 0, seen = 0;
            for (std::uint64_t round = 0; round < 300; ++round) {
                const auto groups = sampleNeighbourGraph(clients, round);
                bool isLost = false, isSeen = false;
                for (std::int64_t client = 0; client < clients; ++client) {
                    const auto& group = groups[static_cast<std::size_t>(client)];
                    const bool own = client >= clients / 5;
                    const auto others = std::ranges::count_if(
                        group, [&](std::int64_t other) { return other >= clients / 5; });
                    const std::int64_t needed = shareThreshold(std::ssize(group));
                    isLost = isLost || others + (own ? 1 : 0) < needed;
                    isSeen = isSeen || (own && std::ssize(group) - others >= needed);
                }
                lost += isLost ? 1 : 0;
                seen += isSeen ? 1 : 0;
            }
            QVERIFY2(
                lost <= 9 && seen <= 9,
                qPrintable(QStringLiteral("%1 and %2 of 300, %3 clients").arg(lost).arg(seen).arg(clients)));
        }
    }

    void fixedPoint_keepsTheWeightedMean() {
        constexpr double kClip = 100;
        std::vector<double> mean(kElements);
        Update sum(kElements);
        const std::array shares{0.1, 0.25, 0.15};
        Random random(3);
        for (const double share : shares) {
            std::vector<float> values(kElements);
            for (float& value : values) value = static_cast<float>(random.normal());
            values[0] = -1000;
            values[1] = 1e30f;
            Update grid(kElements);
            QVERIFY(toFixedPoint(values, share, 1, kClip, grid));
            for (std::size_t i = 0; i < kElements; ++i) {
                sum[i] += grid[i];
                mean[i] += share / 0.5 * std::clamp(static_cast<double>(values[i]), -kClip, kClip);
            }
        }
        const auto result = fromFixedPoint(sum, 0.5, kClip);
        for (std::size_t i = 0; i < kElements; ++i)
            QVERIFY(std::abs(static_cast<double>(result[i]) - mean[i]) <=
                    1.5 * kClip / kFixedPointRange / 0.5 + 1e-7 * std::abs(mean[i]));
        for (const float strange : {NAN, INFINITY, -INFINITY})
            QVERIFY(!toFixedPoint(std::array{0.0f, strange}, 1, 1, kClip, std::span(sum).first(2)));
    }
};

RONDO_TEST(TestSecureAggregation)

}  // namespace tst_secure_aggregation

#include "tst_secure_aggregation.moc"
