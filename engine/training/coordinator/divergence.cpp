#include "engine/training/coordinator/divergence.h"

#include <algorithm>
#include <cmath>
#include <utility>

namespace rondo {

namespace {

std::string adviceOnDivergence(const RunSpec& spec) {
    if (!std::holds_alternative<NoAttack>(spec.attack))
        return "The cause may be the attack, or a learning rate that is too high.";
    if (std::holds_alternative<DifferentialPrivacySpec>(spec.privacy))
        return "Try a lower noise multiplier or a lower learning rate.";
    return "Try a lower learning rate.";
}

}  // namespace

DivergenceWatch::DivergenceWatch(const RunSpec& spec, std::span<const float> targets)
    : unit_(traitsOf(spec).hasClients() ? "round" : "step"), advice_(adviceOnDivergence(spec)) {
    // Local steps can blow up within the first round, so its loss is no baseline. An untrained model has a
    // cross-entropy of ln(classes), which is below 10 for up to 22,000 classes.
    double meanSquare = 0;
    for (const double target : targets) meanSquare += target * target / static_cast<double>(targets.size());
    if (traitsOf(spec).trainsLocally()) baseline_ = std::max(10.0, meanSquare);
}

std::optional<std::string> DivergenceWatch::afterTraining(std::int64_t steps, double loss) {
    constexpr double kMaxGrowth = 1000;
    if (!std::isfinite(loss)) return warn("the loss is NaN or infinite", steps);
    if (!baseline_) baseline_ = std::max(1.0, loss);
    if (loss <= kMaxGrowth * *baseline_) return std::nullopt;
    return warn("the loss has grown more than 1000×", steps);
}

std::optional<std::string> DivergenceWatch::afterTest(std::int64_t steps, double loss) {
    return std::isfinite(loss) ? std::nullopt : warn("the test loss is NaN or infinite", steps);
}

std::optional<std::string> DivergenceWatch::warn(const std::string& what, std::int64_t steps) {
    if (std::exchange(warned_, true)) return std::nullopt;
    return "Training diverged at " + unit_ + " " + std::to_string(steps) + ": " + what + ". " + advice_;
}

}  // namespace rondo
