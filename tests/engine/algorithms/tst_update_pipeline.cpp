// The client-side transforms and the aggregators, without a network.
#include <QTest>
#include <cmath>
#include <numeric>

#include "engine/algorithms/compression/tally.h"
#include "engine/algorithms/updates/private_round.h"
#include "engine/algorithms/updates/secure_aggregator.h"
#include "tests/support/test_main.h"

namespace tst_update_pipeline {

using namespace rondo;

namespace {

constexpr std::size_t kElements = 20'000;
constexpr std::int64_t kCohort = 10;
constexpr double kClip = 2;

/// A hundred clients, of which ten are expected in a round.
RunSpec federated(PrivacySpec privacy) {
    RunSpec spec;
    spec.algorithm = FederatedAlgorithm{};
    spec.privacy = privacy;
    return spec;
}

DifferentialPrivacySpec maskedNoise(NoiseAddedBy at, double multiplier) {
    return {.at = at, .clip = kClip, .multiplier = multiplier, .secureAggregation = true};
}

double normOf(std::span<const float> values) {
    return std::sqrt(squaredLength(values));
}

/// One round in which `responses` clients send a constant update of this norm. `beforeServerNoise`: the
/// result is what secure aggregation reveals to the server.
Aggregator::Result roundOf(const RunSpec& spec, std::int64_t responses, double norm,
                           bool beforeServerNoise = false) {
    std::vector<std::int64_t> clients(kCohort);
    std::iota(clients.begin(), clients.end(), 0);
    const RoundTerms terms{.cohort = kCohort, .samples = 55};
    LocalCohort cohort(clients, terms.samples);
    const bool masks = usesSecureAggregation(spec.privacy);
    const auto aggregator = beforeServerNoise
                                ? makeSecureAggregator(spec, kElements, 0, cohort)
                                : makeAggregator(spec, kElements, terms, {}, masks ? &cohort : nullptr);
    const UpdatePipeline pipeline(spec, {});
    for (std::int64_t client = 0; client < responses; ++client) {
        std::vector<float> values(kElements, static_cast<float>(norm / std::sqrt(double{kElements})));
        OutgoingUpdate update{.sender = client,
                              .round = terms,
                              .values = values,
                              .keys = &cohort.keysOf(client),
                              .samples = client + 1};
        pipeline.apply(update);
        const DecodedUpdate decoded = pipeline.decode(update.messages.front().bytes, kElements);
        aggregator->add({client, decoded.values, decoded.masked, client + 1});
    }
    return aggregator->take();
}

void isAbout(double value, double expected, double relative) {
    QVERIFY2(std::abs(value - expected) <= relative * expected,
             qPrintable(QStringLiteral("%1, expected %2").arg(value).arg(expected)));
}

}  // namespace

class TestUpdatePipeline : public QObject {
    Q_OBJECT
  private Q_SLOTS:
    void transforms_runInTheDocumentedOrder() {
        using Names = std::vector<std::string_view>;
        QVERIFY(UpdatePipeline(federated(NoPrivacy{}), {}).names().empty());
        RunSpec spec = federated(maskedNoise(NoiseAddedBy::Clients, 1));
        spec.attack = SignFlipAttack{};
        QVERIFY(UpdatePipeline(spec, {}).names() == (Names{"attack", "clipping", "noise", "masking"}));
        spec.privacy = maskedNoise(NoiseAddedBy::Server, 1);
        QVERIFY(UpdatePipeline(spec, {}).names() == (Names{"attack", "clipping", "masking"}));
        spec.privacy = DifferentialPrivacySpec{};
        spec.compression = TopKCompression{};
        QVERIFY(UpdatePipeline(spec, {}).names() == (Names{"attack", "compression"}));
    }

    void everyVariant_clipsAndAddsTheFullNoise_data() {
        QTest::addColumn<bool>("atClients");
        QTest::addColumn<bool>("masks");
        QTest::addColumn<int>("responses");
        for (const bool atClients : {false, true})
            for (const bool masks : {false, true})
                for (const int responses : {10, 6, 3, 0})
                    QTest::addRow("atClients=%d masks=%d responses=%d", atClients, masks, responses)
                        << atClients << masks << responses;
    }
    void everyVariant_clipsAndAddsTheFullNoise() {
        QFETCH(bool, atClients);
        QFETCH(bool, masks);
        QFETCH(int, responses);
        DifferentialPrivacySpec noise =
            maskedNoise(atClients ? NoiseAddedBy::Clients : NoiseAddedBy::Server, 1.5);
        noise.secureAggregation = masks;
        const Aggregator::Result noisy = roundOf(federated(noise), responses, 0);
        // 20,000 values determine a standard deviation to half a percent.
        isAbout(normOf(noisy.mean) / std::sqrt(double{kElements}), 1.5 * kClip / kCohort, 0.03);
        const bool lost = masks && responses < 6;
        QCOMPARE(!noisy.failure.empty(), lost);
        // Without noise, each client adds one clipping norm, whatever its dataset size.
        noise.multiplier = 0;
        const double sum = kCohort * normOf(roundOf(federated(noise), responses, 100).mean);
        isAbout(sum, lost ? 0 : responses * kClip, 1e-5);
    }

    // The bound that serverAccountantOf relies on.
    void unmaskedSum_keepsMoreThanHalfOfTheNoiseVariance() {
        const RunSpec spec = federated(maskedNoise(NoiseAddedBy::Clients, 1));
        for (const std::int64_t responses : {10, 6}) {
            const double deviation = static_cast<double>(responses) *
                                     normOf(roundOf(spec, responses, 0, true).mean) /
                                     std::sqrt(double{kElements});
            isAbout(deviation, kClip * std::sqrt(static_cast<double>(responses) / kCohort), 0.03);
            QVERIFY(deviation > kClip / std::sqrt(2.0));
        }
        QVERIFY(roundOf(spec, 5, 0, true).mean.empty());
        // A server that adds the noise itself sees the exact sum.
        QCOMPARE(normOf(roundOf(federated(maskedNoise(NoiseAddedBy::Server, 1)), 10, 0, true).mean), 0.0);
    }

    void secureNoise_isGaussian_andIgnoresTheSeed() {
        const DifferentialPrivacySpec noise{.at = NoiseAddedBy::Clients, .clip = 1, .multiplier = 1};
        const auto draw = [&](bool secure) {
            std::vector<float> values(kElements);
            addNoiseShare(noise, 1, {.cohort = 1, .secure = secure}, 0, values);
            return values;
        };
        QCOMPARE(draw(false), draw(false));
        const std::vector<float> secure = draw(true);
        // Each bound is at least six standard errors wide.
        isAbout(squaredLength(secure) / kElements, 1, 0.06);
        const auto within = std::ranges::count_if(secure, [](float value) { return std::abs(value) < 1; });
        isAbout(static_cast<double>(within) / kElements, 0.6827, 0.03);
        for (const std::vector<float>& other : {draw(true), draw(false)})
            QVERIFY(std::abs(std::inner_product(secure.begin(), secure.end(), other.begin(), 0.0)) /
                        kElements <
                    0.05);
    }
};

RONDO_TEST(TestUpdatePipeline)

}  // namespace tst_update_pipeline

#include "tst_update_pipeline.moc"
