#include "engine/results/client_scores.h"

#include <algorithm>
#include <bitset>
#include <cmath>

#include "engine/data/data_words.h"

namespace rondo {

namespace {

struct TestTally {
    double sum = 0;  ///< of correct predictions, or of squared errors
    std::int64_t samples = 0;

    double mean() const { return sum / static_cast<double>(samples); }
};

/// `groups` has each test sample's client or class. Samples outside the `count` groups are left out.
std::vector<TestTally> tallyBy(const auto& groups, std::size_t count, const Samples& test,
                               std::span<const std::uint8_t> predicted, std::span<const float> outputs) {
    std::vector<TestTally> tallies(count);
    for (std::size_t i = 0; i < groups.size(); ++i)
        if (const auto group = static_cast<std::size_t>(groups[i]); group < count) {
            ++tallies[group].samples;
            if (test.shape.isRegression())
                tallies[group].sum += std::pow(double{outputs[i]} - test.targets[i], 2);
            else
                tallies[group].sum += predicted[i] == test.labels[i] ? 1 : 0;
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
        sum += classes[label].mean();
        ++count;
    }
    if (count > 0) score.federated = sum / count;
    return score;
}

/// Agresti and Caffo's estimate, which stays positive at accuracies of 0 and 1.
double errorOfDifference(double one, double other, std::int64_t samples) {
    const auto count = static_cast<double>(samples);
    const auto variance = [count](double accuracy) {
        const double adjusted = (accuracy * count + 1) / (count + 2);
        return adjusted * (1 - adjusted) / (count + 2);
    };
    return std::sqrt(variance(one) + variance(other));
}

/// What a client gains by federating, and the standard error of that.
std::pair<double, double> gainOf(const ClientScore& score, TargetKind target) {
    if (target == TargetKind::Class)
        return {*score.federated - *score.alone,
                errorOfDifference(*score.federated, *score.alone, score.testSamples)};
    // With normal errors, the logarithm of the ratio of two RMSEs has a variance of about 1 / (n − 1).
    return {std::log(*score.alone / *score.federated),
            1 / std::sqrt(static_cast<double>(score.testSamples - 1))};
}

}  // namespace

std::string describeGains(const Report& report) {
    constexpr std::size_t kMaxNamed = 3;
    const bool isNamed = std::holds_alternative<ColumnSplit>(report.spec.split);
    std::vector<std::pair<double, std::string>> clear;
    std::vector<std::string> undecided;
    for (const ClientScore& score : report.clientScores) {
        if (!score.alone || !score.federated) continue;
        const auto [gain, error] = gainOf(score, report.data.targetKind());
        std::string name = isNamed ? score.name : "client " + score.name;
        if (std::abs(gain) > 2 * error)
            clear.emplace_back(gain, std::move(name));
        else
            undecided.push_back(std::move(name));
    }
    if (clear.empty())
        return undecided.empty() ? ""
                                 : "No client clearly gains or loses by federating: every difference from "
                                   "training alone could be chance.";
    std::ranges::stable_sort(clear, std::greater(), [](const auto& one) { return std::abs(one.first); });
    std::vector<std::string> winners, losers;
    for (const auto& [gain, name] : clear) (gain > 0 ? winners : losers).push_back(name);
    if (winners.size() > 1 && winners.size() == report.clientScores.size())
        return "Federating beats training alone for all " + std::to_string(winners.size()) + " clients.";
    std::string text;
    if (!winners.empty())
        text += "Federating beats training alone for " + listOfNames(winners, kMaxNamed) + ". ";
    if (!losers.empty()) text += "Training alone is better for " + listOfNames(losers, kMaxNamed) + ". ";
    if (!undecided.empty())
        text += "For " + listOfNames(undecided, kMaxNamed) + ", the difference could be chance. ";
    text.pop_back();
    return text;
}

void scoreClients(Report& report, const Dataset& data, const ClientSplit& split,
                  std::span<const std::uint8_t> predicted, std::span<const float> outputs) {
    const auto clients = static_cast<std::size_t>(split.clients());
    const std::vector<std::string>& names = data.schema.clients();
    const bool isNamed = std::holds_alternative<ColumnSplit>(report.spec.split) && names.size() == clients;
    const bool hasOwnTests =
        isNamed && std::ranges::any_of(data.testClients, [](std::int32_t client) { return client >= 0; });
    report.clientScoresAreEstimates =
        !hasOwnTests && !std::holds_alternative<DifferentialPrivacySpec>(report.spec.privacy);
    const auto byClient = tallyBy(data.testClients, clients, data.test, predicted, outputs);
    const auto byClass = tallyBy(data.test.labels, UINT8_MAX + 1, data.test, predicted, outputs);
    report.clientScores.assign(clients, {});
    for (std::size_t client = 0; client < clients; ++client) {
        ClientScore& score = report.clientScores[client];
        if (report.clientScoresAreEstimates)
            score = weightedByLabels(split.samplesOf(static_cast<std::int64_t>(client)), data.train, byClass);
        else if (hasOwnTests && byClient[client].samples > 0)
            score = {{}, byClient[client].samples, byClient[client].mean()};
        score.name = isNamed ? names[client] : std::to_string(client);
        if (score.federated && data.schema.target)
            score.federated = data.schema.target->std * std::sqrt(*score.federated);
        else if (score.federated)
            report.worstClientAccuracy = std::min(report.worstClientAccuracy.value_or(1), *score.federated);
    }
}

}  // namespace rondo
