#pragma once

#include <cstdint>
#include <optional>
#include <string_view>
#include <variant>
#include <vector>

#include "engine/base/names.h"

namespace rondo {

class SpecVisitor;

struct SgdOptimizer {
    static constexpr std::string_view kind = "sgd";
    double learningRate = 0.1, momentum = 0.0, weightDecay = 0.0;
    void describe(SpecVisitor&);
    bool operator==(const SgdOptimizer&) const = default;
};
struct AdamOptimizer {
    static constexpr std::string_view kind = "adam";
    double learningRate = 0.001, beta1 = 0.9, beta2 = 0.999, epsilon = 1e-8;
    double weightDecay = 0;  ///< decoupled, as in AdamW
    void describe(SpecVisitor&);
    bool operator==(const AdamOptimizer&) const = default;
};
/// Accelerated gradient descent: no momentum to choose, it grows with the steps.
struct NesterovOptimizer {
    static constexpr std::string_view kind = "nesterov";
    double learningRate = 0.1;
    void describe(SpecVisitor&);
    bool operator==(const NesterovOptimizer&) const = default;
};
using OptimizerSpec = std::variant<SgdOptimizer, AdamOptimizer, NesterovOptimizer>;

enum class RateSchedule { Constant, Step, Cosine };
constexpr auto namesOf(RateSchedule) {
    return nameList("constant", "step", "cosine");
}
/// How the learning rate changes during a run. Keys of "optimizer", whatever its kind.
struct RateScheduleSpec {
    std::int64_t warmupSteps = 0;
    RateSchedule kind = RateSchedule::Constant;
    /// Step: the steps between two decays. Cosine: the step at which the rate reaches its minimum.
    std::optional<std::int64_t> decaySteps;
    double decayFactor = 0.1;                   ///< of Step
    double finalFraction = 0;                   ///< of Cosine: the minimum as a fraction of the learning rate
    std::vector<std::int64_t> milestones = {};  ///< of Step: the steps with a decay, instead of `decaySteps`
    void describe(SpecVisitor&);
    bool operator==(const RateScheduleSpec&) const = default;
};

}  // namespace rondo
