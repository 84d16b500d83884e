#include "engine/estimate/joint_delay.h"

#include <algorithm>
#include <numeric>

namespace rondo {

std::optional<JointCause> findJointCause(std::size_t suspects, double stepSeconds, double notable,
                                         const StepSecondsAfterRepairs& stepSecondsAfter) {
    constexpr double kMostOfGain = 0.75, kNegligible = 0.02;
    if (suspects == 0) return std::nullopt;
    std::vector<bool> repaired(suspects, true);
    const double best = stepSecondsAfter(repaired), possibleGain = stepSeconds - best;
    if (possibleGain < notable * stepSeconds) return std::nullopt;

    // What a suspect costs when nothing else hides it.
    std::vector<std::pair<double, std::size_t>> costs;
    for (std::size_t suspect = 0; suspect < suspects; ++suspect) {
        repaired[suspect] = false;
        if (const double cost = stepSecondsAfter(repaired) - best; cost > kNegligible * possibleGain)
            costs.emplace_back(cost, suspect);
        repaired[suspect] = true;
    }
    std::ranges::stable_sort(costs, std::greater(),
                             [](const auto& entry) { return static_cast<float>(entry.first); });

    JointCause joint;
    repaired.assign(suspects, false);
    for (const auto& [cost, suspect] : costs) {
        repaired[suspect] = true;
        joint.suspects.push_back(suspect);
        joint.stepSeconds = stepSeconds - stepSecondsAfter(repaired);
        if (joint.stepSeconds >= std::min(stepSeconds / 2, kMostOfGain * possibleGain)) return joint;
    }
    // Each of them hides behind the others even when they are repaired, as two faults of one link do.
    joint.suspects.resize(suspects);
    std::iota(joint.suspects.begin(), joint.suspects.end(), 0);
    return JointCause{joint.suspects, possibleGain};
}

}  // namespace rondo
