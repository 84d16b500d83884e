#include "engine/estimate/joint_delay.h"

#include <algorithm>

namespace rondo {

std::optional<JointCause> findJointCause(
    const std::vector<SuspectPart>& suspects, const ClusterSpec& cluster, double stepSeconds,
    const std::function<std::optional<double>(const ClusterSpec&)>& stepSecondsOn) {
    constexpr double kNotableGain = 0.3, kMostOfGain = 0.75, kNegligible = 0.02;
    if (suspects.size() < 2) return std::nullopt;
    const auto withAllRepairedBut = [&](const SuspectPart* kept) {
        ClusterSpec repaired = cluster;
        for (const SuspectPart& suspect : suspects)
            if (&suspect != kept) suspect.repair(repaired);
        return stepSecondsOn(repaired).value_or(stepSeconds);
    };
    const double best = withAllRepairedBut(nullptr), possibleGain = stepSeconds - best;
    if (possibleGain < kNotableGain * stepSeconds) return std::nullopt;

    // What a part costs when nothing else hides it.
    std::vector<std::pair<double, const SuspectPart*>> costs;
    for (const SuspectPart& suspect : suspects)
        if (const double cost = withAllRepairedBut(&suspect) - best; cost > kNegligible * possibleGain)
            costs.emplace_back(cost, &suspect);
    std::ranges::stable_sort(costs, std::greater(),
                             [](const auto& entry) { return static_cast<float>(entry.first); });

    JointCause joint;
    ClusterSpec repaired = cluster;
    for (const auto& [cost, suspect] : costs) {
        suspect->repair(repaired);
        joint.parts.push_back(*suspect);
        joint.stepSeconds = stepSeconds - stepSecondsOn(repaired).value_or(stepSeconds);
        if (joint.stepSeconds >= std::min(stepSeconds / 2, kMostOfGain * possibleGain))
            return joint.parts.size() > 1 ? std::optional(joint) : std::nullopt;
    }
    return std::nullopt;
}

}  // namespace rondo
