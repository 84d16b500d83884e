#include "engine/algorithms/updates/secure_aggregator.h"

#include <algorithm>
#include <cmath>
#include <utility>

#include "engine/algorithms/updates/private_round.h"
#include "engine/base/invariant.h"
#include "engine/base/random.h"
#include "engine/base/text.h"

namespace rondo {

namespace {

double gridRangeFor(const PrivacySpec& privacy, std::int64_t cohort) {
    const auto* noise = std::get_if<DifferentialPrivacySpec>(&privacy);
    if (!noise) return std::get<SecureAggregationSpec>(privacy).clip;
    // Box–Muller with 53 bits never goes beyond 8.6 standard deviations.
    return noise->clip + (noise->at == NoiseAddedBy::Clients ? 9 * noiseShareDeviation(*noise, cohort) : 0);
}

class SecureAggregator final : public Aggregator {
  public:
    SecureAggregator(const RunSpec& spec, std::size_t elements, std::int64_t round, MaskingCohort& cohort)
        : cohort_(cohort),
          clients_(std::ssize(cohort.clients())),
          sum_(clients_,
               seedFor(static_cast<std::uint64_t>(spec.seed), "masks of a round",
                       static_cast<std::uint64_t>(round)),
               elements),
          grid_(spec.privacy, clients_, cohort.agree(sum_)) {}

    void add(const ReceivedUpdate& update) override {
        sum_.add(static_cast<std::int64_t>(placeInCohort(cohort_.clients(), update.sender)), update.masked);
        weight_ += grid_.weightOf(update.samples);
    }

    Result take() override {
        if (!sum_.canBeUnmasked()) return {.failure = whyMasked()};
        cohort_.reveal(sum_);
        if (weight_ == 0) return {};
        return {fromFixedPoint(sum_.take(), grid_.fraction(weight_), grid_.range())};
    }

  private:
    std::string whyMasked() const {
        const std::int64_t neighbours = maskNeighbours(clients_);
        const std::string group = neighbours + 1 == clients_ ? " responses"
                                                             : " responses from every neighbourhood of " +
                                                                   counted(neighbours + 1, "client");
        return std::to_string(sum_.numResponses()) + " of " + counted(clients_, "client") +
               " responded, but secure aggregation needs " + std::to_string(shareThreshold(neighbours)) +
               group + " to unmask the sum";
    }

    MaskingCohort& cohort_;
    const std::int64_t clients_;
    SecureSum sum_;
    const MaskingGrid grid_;
    std::int64_t weight_ = 0;  ///< of the updates so far
};

}  // namespace

MaskingGrid::MaskingGrid(const PrivacySpec& privacy, std::int64_t cohort, std::int64_t samples)
    : equalWeights_(std::holds_alternative<DifferentialPrivacySpec>(privacy)),
      totalWeight_(equalWeights_ ? cohort : samples),
      range_(gridRangeFor(privacy, cohort)) {}

double MaskingGrid::fraction(std::int64_t weight) const {
    return totalWeight_ > 0 ? static_cast<double>(weight) / static_cast<double>(totalWeight_) : 0;
}

double maxRoundingNorm(const DifferentialPrivacySpec& noise, std::int64_t cohort, std::size_t elements) {
    const double step = gridRangeFor(noise, cohort) * static_cast<double>(cohort) / kFixedPointRange;
    return std::sqrt(static_cast<double>(elements)) * step / 2;
}

std::unique_ptr<Aggregator> makeSecureAggregator(const RunSpec& spec, std::size_t elements,
                                                 std::int64_t round, MaskingCohort& cohort) {
    return std::make_unique<SecureAggregator>(spec, elements, round, cohort);
}

LocalCohort::LocalCohort(std::vector<std::int64_t> clients, std::int64_t samples)
    : clients_(std::move(clients)), samples_(samples), keys_(clients_.size()) {}

const MaskingClient& LocalCohort::keysOf(std::int64_t client) const {
    return keys_[placeInCohort(clients_, client)];
}

std::int64_t LocalCohort::agree(SecureSum& sum) {
    const auto forEach = [this](const auto& act) {
        for (std::size_t i = 0; i < keys_.size(); ++i) act(static_cast<std::int64_t>(i), keys_[i]);
    };
    forEach([&](std::int64_t i, MaskingClient& keys) { sum.addPublicKeys(i, keys.publicKeys()); });
    forEach([&](std::int64_t i, MaskingClient& keys) {
        sum.addEncryptedShares(i, keys.shareSecrets(sum.neighbourKeysOf(i)));
    });
    forEach([&](std::int64_t i, MaskingClient& keys) { keys.storeShares(sum.encryptedSharesFor(i)); });
    return samples_;
}

void LocalCohort::reveal(SecureSum& sum) {
    for (std::int64_t i = 0; i < std::ssize(keys_); ++i)
        if (sum.responded(i))
            sum.reveal(i, keys_[static_cast<std::size_t>(i)].reveal(sum.respondingNeighbours(i)));
}

std::size_t placeInCohort(std::span<const std::int64_t> clients, std::int64_t client) {
    const auto place = std::ranges::lower_bound(clients, client);
    checkInvariant(place != clients.end() && *place == client,
                   "each client is in the secure aggregation cohort of its round");
    return static_cast<std::size_t>(place - clients.begin());
}

}  // namespace rondo
