#include "engine/results/client_scores.h"

#include <algorithm>
#include <bitset>

namespace rondo {

namespace {

struct TestTally {
    std::int64_t correct = 0, samples = 0;

    double accuracy() const { return static_cast<double>(correct) / static_cast<double>(samples); }
};

/// `groups` has each test sample's client or class. Samples outside the `count` groups are left out.
std::vector<TestTally> tallyBy(const auto& groups, std::size_t count, const Samples& test,
                               std::span<const std::uint8_t> predicted) {
    std::vector<TestTally> tallies(count);
    for (std::size_t i = 0; i < groups.size(); ++i)
        if (const auto group = static_cast<std::size_t>(groups[i]); group < count) {
            ++tallies[group].samples;
            tallies[group].correct += predicted[i] == test.labels[i] ? 1 : 0;
        }
    return tallies;
}

/// Classes without a test sample are left out.
ClientScore weightedByLabels(std::span<const std::int64_t> samples, const Samples& train,
                             std::span<const TestTally> classes) {
    ClientScore score;
    std::bitset<UINT8_MAX + 1> seen;
    double sum = 0, count = 0;
    for (const std::int64_t sample : samples) {
        const std::uint8_t label = train.labels[static_cast<std::size_t>(sample)];
        if (classes[label].samples == 0) continue;
        if (!seen[label]) score.testSamples += classes[label].samples;
        seen[label] = true;
        sum += classes[label].accuracy();
        ++count;
    }
    if (count > 0) score.testAccuracy = sum / count;
    return score;
}

}  // namespace

void scoreClients(Report& report, const Dataset& data, const ClientSplit& split,
                  std::span<const std::uint8_t> predicted) {
    const auto clients = static_cast<std::size_t>(split.clients());
    const std::vector<std::string>& names = data.schema.clients();
    const bool isNamed = std::holds_alternative<ColumnSplit>(report.spec.split) && names.size() == clients;
    const bool hasOwnTests =
        isNamed && std::ranges::any_of(data.testClients, [](std::int32_t client) { return client >= 0; });
    report.clientScoresAreEstimates =
        !hasOwnTests && !std::holds_alternative<DifferentialPrivacySpec>(report.spec.privacy);
    const auto byClient = tallyBy(data.testClients, clients, data.test, predicted);
    const auto byClass = tallyBy(data.test.labels, UINT8_MAX + 1, data.test, predicted);
    report.clientScores.assign(clients, {});
    for (std::size_t client = 0; client < clients; ++client) {
        ClientScore& score = report.clientScores[client];
        if (report.clientScoresAreEstimates)
            score = weightedByLabels(split.samplesOf(static_cast<std::int64_t>(client)), data.train, byClass);
        else if (hasOwnTests && byClient[client].samples > 0)
            score = {{}, byClient[client].samples, byClient[client].accuracy()};
        score.name = isNamed ? names[client] : std::to_string(client);
        if (score.testAccuracy)
            report.worstClientAccuracy =
                std::min(report.worstClientAccuracy.value_or(1), *score.testAccuracy);
    }
}

}  // namespace rondo
