#pragma once

#include <vector>

#include "engine/studies/run_order.h"

namespace rondo {

/// The search for a run's best learning rate, among its own rate times the powers of two.
///
/// It tries every second power in both directions. A direction ends only at a rate that is clearly worse
/// than the best and also has a higher loss, so the search crosses a flat stretch where nothing is learnt
/// yet. Last, it tries the two neighbours of the best rate.
struct RateSearch {
    std::vector<RunOrder> missing = {};  ///< to train next, in any order; empty once the search is over
    double rate = 0;                     ///< the best one so far
    bool isTuned = false;                ///< false if no run has given a result
};

/// Retraces the search through the known results. Its runs have `seed`, and are judged by `metric` on a
/// validation set.
RateSearch searchRate(const RunSpec& spec, Metric metric, std::int64_t seed, const KnownRuns& known);

/// A seed that none of the repeats of `spec` has (repeatOf()).
std::int64_t tuningSeedOf(const RunSpec& spec);

/// `spec` at a rate that searchRate() has found.
RunSpec withTunedRate(const RunSpec& spec, double rate);

/// About how many runs a search takes.
inline constexpr std::size_t kTypicalRateRuns = 6;

}  // namespace rondo
