#pragma once

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "engine/estimate/delay.h"
#include "engine/spec/cluster_spec.h"

namespace rondo {

/// A part of a cluster that may cost time.
struct SuspectPart {
    BottleneckKind kind = BottleneckKind::None;
    std::optional<std::int32_t> rank;
    std::string name;  ///< as within a sentence: "worker 2's 5 Mbit/s link"
    std::function<void(ClusterSpec&)> repair;
};

struct JointCause {
    std::vector<SuspectPart> parts;  ///< the most costly first
    double stepSeconds = 0;          ///< that repairing all of them gains
};

/// Two slow links hide each other: repairing either one gains little. This repairs the suspects cumulatively,
/// and returns the fewest that explain half of the step, or most of what all of them cost. Empty if one is
/// enough, or if all of them cost little. It simulates at most two clusters for each suspect.
std::optional<JointCause> findJointCause(
    const std::vector<SuspectPart>& suspects, const ClusterSpec& cluster, double stepSeconds,
    const std::function<std::optional<double>(const ClusterSpec&)>& stepSecondsOn);

}  // namespace rondo
