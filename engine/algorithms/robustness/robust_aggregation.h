#pragma once

#include <cstdint>
#include <span>
#include <vector>

#include "engine/base/functions.h"
#include "engine/spec/robustness_spec.h"

namespace rondo {

/// The result of robust aggregation.
struct RobustAggregate {
    std::vector<float> mean;
    std::vector<std::uint8_t> rejected;  ///< 1 for each rejected update; empty unless rejectsUpdates()
};

/// The number f of Byzantine updates that the defence assumes among n: ⌊fraction·n⌋.
std::int64_t assumedByzantine(const AssumedAttackersSpec& assumedAttackers, std::int64_t updates);

/// Aggregates one or more updates of equal size with finite values. All have the same weight, because a
/// Byzantine client could claim any number of samples.
///
///   none              the mean
///   median            the coordinate-wise median
///   trimmed_mean      the coordinate-wise mean without the f largest and f smallest (Yin et al. 2018)
///   krum              the update closest to its n − f − 2 nearest neighbours (Blanchard et al. 2017)
///   multi_krum        the mean of the n − f updates with the lowest Krum scores
///   geometric_median  the point that minimises the sum of distances to all updates (Pillutla et al. 2022)
///   norm_clipping     the mean after clipping each update's L2 norm
///   held_out          the mean without the f updates for which `lossAfter` is highest
///
/// The result depends only on the updates and their order, not on the number of cores.
RobustAggregate robustAggregate(const DefenceSpec& defence, const AssumedAttackersSpec& assumedAttackers,
                                std::span<const std::span<const float>> updates,
                                FunctionRef<double(std::span<const float>)> lossAfter);

/// Rules that use pairwise distances take O(n²·d) time, so n is limited.
inline constexpr std::int64_t kMaxPairwiseUpdates = 1000;

/// True for Krum, Multi-Krum and the geometric median.
bool usesPairwiseDistances(const DefenceSpec& defence);
/// True if the rule treats each coordinate separately, so shards can be aggregated independently.
bool isCoordinateWise(const DefenceSpec& defence);
/// True if the rule rejects whole updates.
bool rejectsUpdates(const DefenceSpec& defence);

/// The number of Byzantine updates among n that the rule tolerates; 0 if it has no guarantee. Krum needs n ≥
/// 2f + 3, the medians and the trimmed mean f < n/2, and held_out f < n. A rule that takes f as a parameter
/// tolerates no more than that.
std::int64_t maxByzantine(const DefenceSpec& defence, const AssumedAttackersSpec& assumedAttackers,
                          std::int64_t updates);

}  // namespace rondo
