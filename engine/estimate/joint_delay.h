#pragma once

#include <cstddef>
#include <functional>
#include <optional>
#include <vector>

namespace rondo {

struct JointCause {
    std::vector<std::size_t> suspects;  ///< the most costly first
    double stepSeconds = 0;             ///< that repairing all of them gains
};

/// The time of a step after the suspects for which the flag is true have been repaired.
using StepSecondsAfterRepairs = std::function<double(const std::vector<bool>&)>;

/// Two slow links hide each other: repairing either one gains little. This repairs the suspects cumulatively,
/// and returns the fewest that explain half of the step, or most of what all of them cost. Empty if all of
/// them cost less than the fraction `notable`. It simulates at most two repairs for each suspect.
std::optional<JointCause> findJointCause(std::size_t suspects, double stepSeconds, double notable,
                                         const StepSecondsAfterRepairs& stepSecondsAfter);

}  // namespace rondo
