#include "engine/model/learning_rates.h"

#include <algorithm>
#include <cmath>
#include <numbers>
#include <variant>

namespace rondo {

LearningRates::LearningRates(const RunSpec& spec, std::int64_t plannedSteps)
    : schedule_(spec.rateSchedule),
      configured_(configuredRate(spec)),
      decaySteps_(schedule_.decaySteps.value_or(annealsUntilEnd(spec) ? plannedSteps : 0)) {}

double LearningRates::factor(std::int64_t step) const {
    const std::int64_t warmup = schedule_.warmupSteps;
    if (step < warmup) return static_cast<double>(step + 1) / static_cast<double>(warmup);
    if (schedule_.kind == RateSchedule::Step && !schedule_.milestones.empty()) {
        const auto passed = std::ranges::count_if(
            schedule_.milestones, [step](std::int64_t milestone) { return milestone <= step; });
        return std::pow(schedule_.decayFactor, static_cast<double>(passed));
    }
    if (schedule_.kind == RateSchedule::Constant || decaySteps_ <= 0) return 1;
    if (schedule_.kind == RateSchedule::Step) {
        const std::int64_t decays = (step - warmup) / decaySteps_;
        return std::pow(schedule_.decayFactor, static_cast<double>(decays));
    }
    if (step >= decaySteps_) return schedule_.finalFraction;
    const double progress = static_cast<double>(step - warmup) / static_cast<double>(decaySteps_ - warmup);
    return std::lerp(schedule_.finalFraction, 1.0, (1 + std::cos(std::numbers::pi * progress)) / 2);
}

double configuredRate(const RunSpec& spec) {
    return std::visit([](const auto& rule) { return rule.learningRate; }, spec.optimizer);
}

bool hasRateSchedule(const RunSpec& spec) {
    return traitsOf(spec).trains &&
           (spec.rateSchedule.warmupSteps > 0 || spec.rateSchedule.kind != RateSchedule::Constant);
}

bool annealsUntilEnd(const RunSpec& spec) {
    return spec.rateSchedule.kind == RateSchedule::Cosine && !spec.rateSchedule.decaySteps;
}

}  // namespace rondo
