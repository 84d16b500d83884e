#include "engine/algorithms/updates/private_round.h"

#include <algorithm>
#include <cmath>
#include <numbers>
#include <utility>

#include "engine/algorithms/compression/tally.h"
#include "engine/algorithms/privacy/privacy_random.h"
#include "engine/algorithms/updates/client_choice.h"

namespace rondo {

namespace {

std::uint64_t noiseSeed(std::int64_t seed, std::int64_t round) {
    return seedFor(static_cast<std::uint64_t>(seed), "noise for privacy", static_cast<std::uint64_t>(round));
}

template <class Number>
void addNoise(std::span<Number> values, double deviation, PrivacyRandom random) {
    if (deviation <= 0) return;
    for (Number& value : values) value += static_cast<Number>(deviation * random.normal());
}

class PrivateAggregator final : public Aggregator {
  public:
    PrivateAggregator(const RunSpec& spec, std::size_t elements, const RoundTerms& round,
                      std::unique_ptr<Aggregator> secure)
        : noise_(std::get<DifferentialPrivacySpec>(spec.privacy)),
          round_(round),
          expectedClients_(static_cast<double>(chosenPerRound(*clientsOf(spec)))),
          seed_(noiseSeed(spec.seed, round.number)),
          secure_(std::move(secure)),
          sums_(elements) {}

    void add(const ReceivedUpdate& update) override {
        ++updates_;
        if (secure_) return secure_->add(update);
        addToSum(update.values, clientsClip(noise_) ? 1 : clippingFactor(update.values, noise_.clip));
    }

    Result take() override {
        Result result = secure_ ? secure_->take() : Result{};
        addToSum(result.mean, updates_);
        if (!result.failure.empty()) updates_ = 0;
        const bool shared = noise_.at == NoiseAddedBy::Clients && round_.cohort > 0;
        const double missing = shared ? 1 - updates_ / static_cast<double>(round_.cohort) : 1;
        addNoise(std::span(sums_), std::sqrt(missing) * noise_.multiplier * noise_.clip,
                 {round_.secure, seed_});
        result.mean.resize(sums_.size());
        for (std::size_t i = 0; i < sums_.size(); ++i)
            result.mean[i] = static_cast<float>(sums_[i] / expectedClients_);
        return result;
    }

  private:
    void addToSum(std::span<const float> values, double factor) {
        for (std::size_t i = 0; i < values.size(); ++i) sums_[i] += factor * static_cast<double>(values[i]);
    }

    const DifferentialPrivacySpec noise_;
    const RoundTerms round_;
    const double expectedClients_;
    const std::uint64_t seed_;
    const std::unique_ptr<Aggregator> secure_;
    std::vector<double> sums_;
    double updates_ = 0;
};

PrivacyPeriod oneRoundOf(const RunSpec& spec) {
    const auto* noise = std::get_if<DifferentialPrivacySpec>(&spec.privacy);
    return {1, samplingRate(*clientsOf(spec)), noise ? noise->multiplier : 0};
}

}  // namespace

std::optional<RdpAccountant> accountantOf(const RunSpec& spec, PrivacyHistory earlier) {
    return machineAccountantOf(spec, 1, std::move(earlier));
}

std::optional<RdpAccountant> machineAccountantOf(const RunSpec& spec, std::int64_t clients,
                                                 PrivacyHistory earlier) {
    const auto* noise = std::get_if<DifferentialPrivacySpec>(&spec.privacy);
    if (!noise || !clientsOf(spec)) return std::nullopt;
    const auto of = [&](const PrivacyPeriod& period) {
        const auto group = static_cast<double>(clients);
        const double anySampled =
            clients == 1 ? period.sampleRate : 1 - std::pow(1 - period.sampleRate, group);
        return RdpAccountant(anySampled, period.noiseMultiplier / group, noise->delta.value_or(kUsualDelta));
    };
    const PrivacyPeriod current = oneRoundOf(spec);
    // If the settings stay, the last period continues, so that ε equals that of an uninterrupted run to the
    // bit.
    if (!earlier.empty() && earlier.back().spendsLike(current)) earlier.pop_back();
    RdpAccountant accountant = of(current);
    for (const PrivacyPeriod& period : earlier) accountant.addEarlier(of(period), period.rounds);
    return accountant;
}

void addRound(PrivacyHistory& history, const RunSpec& spec) {
    const PrivacyPeriod round = oneRoundOf(spec);
    if (!history.empty() && history.back().spendsLike(round))
        ++history.back().rounds;
    else
        history.push_back(round);
}

std::optional<RdpAccountant> serverAccountantOf(const RunSpec& spec) {
    const auto* noise = std::get_if<DifferentialPrivacySpec>(&spec.privacy);
    const ClientsSpec* clients = clientsOf(spec);
    if (!noise || !clients || noise->at != NoiseAddedBy::Clients || !noise->secureAggregation)
        return std::nullopt;
    return RdpAccountant(samplingRate(*clients), noise->multiplier / std::numbers::sqrt2,
                         noise->delta.value_or(kUsualDelta), RdpAccountant::Cohort::Known);
}

std::optional<std::int64_t> roundsInBudget(const RunSpec& spec, const PrivacyHistory& earlier,
                                           std::int64_t machineClients) {
    const auto* noise = std::get_if<DifferentialPrivacySpec>(&spec.privacy);
    if (!noise || !noise->budget || !traitsOf(spec).privacy) return std::nullopt;
    return machineAccountantOf(spec, machineClients, earlier)->maxRounds(*noise->budget);
}

bool hasRoundLimit(const RunSpec& spec) {
    const auto* noise = std::get_if<DifferentialPrivacySpec>(&spec.privacy);
    return spec.stop.rounds || spec.stop.steps || spec.stop.epochs || (noise && noise->budget);
}

RunSpec withBudgetAsRounds(RunSpec spec, const PrivacyHistory& earlier, std::int64_t machineClients) {
    const auto rounds = roundsInBudget(spec, earlier, machineClients);
    if (!rounds) return spec;
    spec.stop.rounds = std::min(spec.stop.rounds.value_or(*rounds), *rounds);
    std::get<DifferentialPrivacySpec>(spec.privacy).budget.reset();
    return spec;
}

double clippingFactor(std::span<const float> update, double norm) {
    return std::min(1.0, norm / std::sqrt(squaredLength(update)));
}

double noiseShareDeviation(const DifferentialPrivacySpec& noise, std::int64_t cohort) {
    return noise.multiplier * noise.clip / std::sqrt(static_cast<double>(std::max<std::int64_t>(1, cohort)));
}

void addNoiseShare(const DifferentialPrivacySpec& noise, std::int64_t seed, const RoundTerms& round,
                   std::int64_t client, std::span<float> update) {
    const std::uint64_t own =
        seedFor(noiseSeed(seed, round.number), "part of a client", static_cast<std::uint64_t>(client));
    addNoise(update, noiseShareDeviation(noise, round.cohort), {round.secure, own});
}

std::unique_ptr<Aggregator> makePrivateAggregator(const RunSpec& spec, std::size_t elements,
                                                  const RoundTerms& round,
                                                  std::unique_ptr<Aggregator> secure) {
    return std::make_unique<PrivateAggregator>(spec, elements, round, std::move(secure));
}

}  // namespace rondo
