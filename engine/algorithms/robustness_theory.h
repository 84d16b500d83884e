#pragma once

#include <cstdint>
#include <optional>

#include "engine/base/result.h"
#include "engine/spec/run_spec.h"

namespace rondo {

/// What the settings predict about the attack and the defence.
struct RobustnessTheory {
    std::int64_t updates = 0;  ///< aggregated in a round
    double liars = 0;          ///< the expected number of Byzantine updates in a round
    /// How many of them the defence tolerates; empty if it gives no guarantee.
    std::optional<std::int64_t> maxByzantine;
    double failing = 0;  ///< the fraction of rounds that exceed this limit
    /// Warnings about an attack without effect, or a defence that may fail.
    Problems doubts;
};

/// The number of updates in one aggregation. Empty if it varies, as in gossip, or if no updates are sent.
std::optional<std::int64_t> updatesPerAggregation(const RunSpec& spec);

/// The settings must be valid. Gossip, where each worker aggregates its own neighbours, is not covered.
RobustnessTheory predictRobustness(const RunSpec& spec);

/// The hypergeometric tail P(X > limit): X counts the successes among `draws` draws without replacement.
double hypergeometricTail(std::int64_t limit, std::int64_t population, std::int64_t successes,
                          std::int64_t draws);

}  // namespace rondo
