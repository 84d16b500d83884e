#include "ui/pages/course/views/client/round_updates.h"

#include <algorithm>
#include <cmath>
#include <numbers>

#include "engine/algorithms/robustness/robust_aggregation.h"
#include "engine/algorithms/updates/client_choice.h"

namespace rondo::ui {

namespace {

bool aggregatesByPlainMean(const RunSpec& spec) {
    const bool mean = std::holds_alternative<NoDefence>(spec.defence) || rejectsUpdates(spec.defence);
    return mean && !std::holds_alternative<DifferentialPrivacySpec>(spec.privacy) &&
           traitsOf(spec).correction != ClientCorrection::Nova;
}

/// The aggregate a is the clipped mean m plus noise n, which is all but orthogonal to m. So |a|² = |a| s +
/// |n|², where s is the component of m along a. The axis then becomes m, so that the noise points away from
/// it.
void estimateNoisyMean(RoundUpdates& round, const RunStore& store) {
    const auto* privacy = std::get_if<DifferentialPrivacySpec>(&store.spec().privacy);
    if (!privacy || privacy->at != NoiseAddedBy::Server || round.updates.empty()) return;
    const auto clients = static_cast<double>(chosenPerRound(*clientsOf(store.spec())));
    double along = 0;
    for (const auto& update : round.updates)
        along += update.along * std::min(1.0, privacy->clip / update.norm) / clients;
    round.noiseNorm = privacy->multiplier * privacy->clip *
                      std::sqrt(static_cast<double>(store.started()->parameters)) / clients;
    const double noisy = (along + std::hypot(along, 2 * round.noiseNorm)) / 2;
    // By chance, a vector has 1/√d of its norm along the noise. A mean that is not far above that is unknown.
    if (along <= 0 || along / noisy < 25 / static_cast<double>(store.started()->parameters)) return;
    round.aggregateNorm = std::sqrt(noisy * along);
    for (auto& update : round.updates) {
        update.along = std::clamp(update.along * std::sqrt(noisy / along), -update.norm, update.norm);
        update.across = std::sqrt(update.norm * update.norm - update.along * update.along);
    }
}

/// Turns the honest updates to the right, and spreads them and the Byzantine ones evenly around the axis.
void orientUpdates(RoundUpdates& round) {
    double honest = 0;
    for (const auto& update : round.updates) honest += update.byzantine ? 0 : update.along;
    round.direction = honest < 0 ? -1 : 1;
    for (const bool byzantine : {false, true}) {
        const auto count = std::ranges::count(round.updates, byzantine, &RoundUpdates::Update::byzantine);
        // With a multiple of four, an honest update would otherwise hide the aggregate.
        double place = byzantine || count % 4 != 0 ? 0 : 0.5;
        for (auto& update : round.updates) {
            if (update.byzantine != byzantine) continue;
            update.along *= round.direction;
            update.turn = 2 * std::numbers::pi * place++ / static_cast<double>(count);
        }
    }
}

}  // namespace

RoundUpdates roundUpdatesOf(const RunStore& store, int round) {
    RoundUpdates result;
    const bool bySamples = std::holds_alternative<NoDefence>(store.spec().defence);
    bool isMean = aggregatesByPlainMean(store.spec());
    double sum = 0, weights = 0;
    for (const ClientReturned& event : store.all<ClientReturned>()) {
        if (event.round + event.staleness != round) continue;
        if (!std::isfinite(event.cosine) || !std::isfinite(event.updateNorm) || event.updateNorm <= 0) {
            isMean &= event.outcome != ClientReturned::Outcome::Counted;
            continue;
        }
        const double cosine = std::clamp(event.cosine, -1.0, 1.0);
        const bool rejected = event.outcome == ClientReturned::Outcome::LeftOut;
        result.updates.push_back({.norm = event.updateNorm,
                                  .along = event.updateNorm * cosine,
                                  .across = event.updateNorm * std::sqrt(1 - cosine * cosine),
                                  .byzantine = store.trust().lies(event.client),
                                  .rejected = rejected});
        if (rejected) continue;
        // The norm of a mean is the mean of the components along it.
        const double weight = bySamples ? static_cast<double>(event.samples) : 1;
        sum += weight * result.updates.back().along;
        weights += weight;
        isMean &= event.staleness == 0;  // stale updates are scaled down
    }
    if (isMean && weights > 0) result.aggregateNorm = sum / weights;
    estimateNoisyMean(result, store);
    orientUpdates(result);
    return result;
}

}  // namespace rondo::ui
