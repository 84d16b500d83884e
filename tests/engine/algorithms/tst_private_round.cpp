// DP-FedAvg: clipping, Gaussian noise and Poisson sampling of clients.
#include <QTest>
#include <cmath>
#include <numeric>
#include <set>

#include "engine/algorithms/federated/client_timeline.h"
#include "engine/algorithms/updates/client_choice.h"
#include "engine/algorithms/updates/private_round.h"
#include "tests/support/test_main.h"

namespace tst_private_round {

using namespace rondo;

namespace {

constexpr std::size_t kElements = 20'000;
constexpr double kClip = 2, kMultiplier = 1.5;

/// A hundred clients, ten in a round.
RunSpec specWith(NoiseAddedBy at, double multiplier = kMultiplier) {
    RunSpec spec;
    spec.seed = 3;
    spec.algorithm = FederatedAlgorithm{};
    spec.privacy = DifferentialPrivacySpec{.at = at, .clip = kClip, .multiplier = multiplier};
    return spec;
}

std::vector<float> changeOf(double length) {
    return std::vector<float>(kElements, static_cast<float>(length / std::sqrt(double{kElements})));
}

double deviation(std::span<const float> values, double mean = 0) {
    double squares = 0;
    for (const float value : values) squares += (value - mean) * (value - mean);
    return std::sqrt(squares / static_cast<double>(values.size()));
}

double correlation(std::span<const float> a, std::span<const float> b) {
    return std::inner_product(a.begin(), a.end(), b.begin(), 0.0) /
           (static_cast<double>(a.size()) * deviation(a) * deviation(b));
}

void isAbout(double value, double expected, double relative) {
    QVERIFY2(std::abs(value - expected) <= relative * expected,
             qPrintable(QStringLiteral("%1, expected %2").arg(value).arg(expected)));
}

/// The result of a round without any answer.
std::vector<float> noiseOf(const RunSpec& spec, std::int64_t round) {
    return makePrivateAggregator(spec, kElements, {round}, nullptr)->take().mean;
}

void transform(const RunSpec& spec, std::int64_t client, const RoundTerms& round,
               std::vector<float>& change) {
    OutgoingUpdate update{.sender = client, .round = round, .values = change};
    UpdatePipeline(spec, {}).apply(update);
}

}  // namespace

class TestPrivateRound : public QObject {
    Q_OBJECT
  private Q_SLOTS:
    void server_addsNoiseOfThePromisedDeviation_newForEachRound() {
        const RunSpec spec = specWith(NoiseAddedBy::Server);
        const std::vector<float> first = noiseOf(spec, 0), second = noiseOf(spec, 1);
        // Ten clients are expected in a round. 20,000 values tell the deviation to half a percent.
        isAbout(deviation(first), kMultiplier * kClip / 10, 0.02);
        isAbout(deviation(second), kMultiplier * kClip / 10, 0.02);
        QVERIFY(std::abs(std::accumulate(first.begin(), first.end(), 0.0) / kElements) < 0.01);
        QVERIFY(std::set(first.begin(), first.end()).size() > kElements * 9 / 10);
        QVERIFY(std::abs(correlation(first, second)) < 0.04);
        QCOMPARE(noiseOf(spec, 0), first);
        RunSpec other = spec;
        other.seed = 4;
        QVERIFY(std::abs(correlation(first, noiseOf(other, 0))) < 0.04);
    }

    void updates_areClipped_andWeightedEqually() {
        const RunSpec spec = specWith(NoiseAddedBy::Server, 0);
        const auto mean = makePrivateAggregator(spec, kElements, {}, nullptr);
        mean->add({1, changeOf(100), {}, 5});  // clipped to norm 2
        mean->add({2, changeOf(1), {}, 5000});
        const std::vector<float> expected = changeOf((2 + 1) / 10.0), got = mean->take().mean;
        for (std::size_t i = 0; i < kElements; ++i) QVERIFY(std::abs(got[i] - expected[i]) < 1e-7);
    }

    void noiseShares_addUpToTheFullNoise_data() {
        QTest::addColumn<int>("answers");
        QTest::newRow("all answer") << 1000;
        QTest::newRow("some drop out") << 3;
        QTest::newRow("none answers") << 0;
    }
    void noiseShares_addUpToTheFullNoise() {
        QFETCH(int, answers);
        const RunSpec spec = specWith(NoiseAddedBy::Clients);
        for (const std::int64_t round : {0, 1}) {
            const std::vector<std::int64_t> drawn = drawClients(*clientsOf(spec), 3, round);
            QVERIFY(drawn.size() > 3);
            const RoundTerms terms{round, std::ssize(drawn)};
            const auto mean = makePrivateAggregator(spec, kElements, terms, nullptr);
            std::vector<float> before;
            for (std::size_t i = 0; i < drawn.size() && i < static_cast<std::size_t>(answers); ++i) {
                std::vector<float> change(kElements);
                transform(spec, drawn[i], terms, change);
                isAbout(deviation(change), kMultiplier * kClip / std::sqrt(static_cast<double>(drawn.size())),
                        0.03);
                if (!before.empty()) QVERIFY(std::abs(correlation(before, change)) < 0.04);
                mean->add({drawn[i], change});
                before = change;
            }
            isAbout(deviation(mean->take().mean), kMultiplier * kClip / 10, 0.03);
        }
    }

    void clients_clipTheirOwnUpdates() {
        std::vector<float> change = changeOf(100);
        transform(specWith(NoiseAddedBy::Clients, 0), 7, {}, change);
        isAbout(deviation(change) * std::sqrt(double{kElements}), kClip, 1e-4);
        std::vector<float> untouched = changeOf(100);
        transform(specWith(NoiseAddedBy::Server), 7, {}, untouched);
        QCOMPARE(untouched, changeOf(100));
    }

    // The accounting holds for draws that don't depend on each other.
    void clients_areDrawnIndependently() {
        const RunSpec spec = specWith(NoiseAddedBy::Server);
        ClientTimeline timeline(spec, {{1, 1, 1}});
        double sum = 0, squares = 0, together = 0;
        constexpr int kRounds = 5000;
        for (int round = 0; round < kRounds; ++round) {
            std::vector<std::int64_t> chosen;
            for (const ClientTask& task : timeline.next().begins) chosen.push_back(task.client);
            QCOMPARE(chosen, drawClients(*clientsOf(spec), 3, round));
            const auto count = static_cast<double>(chosen.size());
            sum += count;
            squares += count * count;
            together += std::ranges::count(chosen, 4) * std::ranges::count(chosen, 5);
        }
        const double mean = sum / kRounds;
        isAbout(mean, 10, 0.02);
        isAbout(squares / kRounds - mean * mean, 100 * 0.1 * 0.9, 0.1);
        isAbout(together / kRounds, 0.1 * 0.1, 0.5);
    }

    void secureSampling_hasTheSameRate_andIgnoresTheSeed() {
        const ClientsSpec clients{.clients = 20'000, .fraction = 0.1};
        const std::vector<std::int64_t> drawn = drawClients(clients, 1, 0, true);
        isAbout(static_cast<double>(drawn.size()), 2000, 0.15);  // seven standard deviations
        QVERIFY(drawn != drawClients(clients, 1, 0, true));
        QVERIFY(drawn != drawClients(clients, 1, 0));
    }

    void allClients_areDrawnIfAllTakePart() {
        QCOMPARE(drawClients({.clients = 50, .fraction = 1}, 1, 0).size(), std::size_t{50});
    }
};

RONDO_TEST(TestPrivateRound)

}  // namespace tst_private_round

#include "tst_private_round.moc"
