#include "engine/spec/optimizer_spec.h"

#include "engine/spec/spec_visitor.h"

namespace rondo {

void SgdOptimizer::describe(SpecVisitor& v) {
    v.real({"learning_rate", "Learning rate", "Step size: the factor by which the gradient is multiplied"},
           learningRate, RealLimits::positive());
    v.real({"momentum", "Momentum", "Fraction of the previous step that is added to the next"}, momentum,
           RealLimits::belowOne());
    v.real({"weight_decay", "Weight decay",
            "Coefficient of the L2 penalty, which pulls the weights towards zero"},
           weightDecay, RealLimits::notNegative());
}

void AdamOptimizer::describe(SpecVisitor& v) {
    v.real(
        {"learning_rate", "Learning rate", "Step size: roughly the largest change of a weight in one step"},
        learningRate, RealLimits::positive());
    v.real({"beta1", "Beta 1", "Decay rate of the running mean of the gradient"}, beta1,
           RealLimits::belowOne());
    v.real({"beta2", "Beta 2", "Decay rate of the running mean of the squared gradient"}, beta2,
           RealLimits::belowOne());
    v.real({"epsilon", "Epsilon", "Added to the denominator for numerical stability"}, epsilon,
           RealLimits::positive());
    v.real({.key = "weight_decay",
            .label = "Weight decay",
            .help = "Decoupled weight decay (AdamW): each step shrinks the weights by this fraction of the "
                    "learning rate",
            .unset = weightDecay == 0},
           weightDecay, RealLimits::notNegative());
}

void NesterovOptimizer::describe(SpecVisitor& v) {
    v.real({"learning_rate", "Learning rate", "Step size: the factor by which the gradient is multiplied"},
           learningRate, RealLimits::positive());
}

void RateScheduleSpec::describe(SpecVisitor& v) {
    const RateScheduleSpec defaults;
    v.integer({.key = "warmup_steps",
               .label = "Warm-up steps",
               .help = "Steps over which the learning rate rises linearly to its full value",
               .unit = "steps",
               .unset = warmupSteps == 0},
              warmupSteps, {0, RunLimits::steps});
    choose(v,
           {.key = "schedule",
            .label = "Rate schedule",
            .help = "How the learning rate decays after the warm-up. step multiplies it by a factor at "
                    "regular intervals or at milestones; cosine anneals it along half a cosine",
            .unset = kind == defaults.kind},
           kind);
    v.optionalInteger({.key = "decay_steps",
                       .label = "Decay steps",
                       .help = "For step, the steps between two decays. For cosine, the step at which the "
                               "rate reaches its minimum; if empty, the end of the run",
                       .unit = "steps",
                       .applies = kind != RateSchedule::Constant},
                      decaySteps, {1, RunLimits::steps});
    constexpr std::size_t kMaxMilestones = 256;
    v.integers({.key = "milestones",
                .label = "Milestones",
                .help = "The steps at which the step schedule decays, as in MultiStepLR. They replace the "
                        "decay steps",
                .unit = "steps",
                .applies = kind == RateSchedule::Step,
                .unset = milestones.empty()},
               milestones, {1, RunLimits::steps}, kMaxMilestones);
    v.real({.key = "decay_factor",
            .label = "Decay factor",
            .help = "Factor by which each decay of the step schedule multiplies the learning rate",
            .applies = kind == RateSchedule::Step,
            .unset = decayFactor == defaults.decayFactor},
           decayFactor, {.low = 0, .high = 1, .aboveLow = true});
    v.real({.key = "final_fraction",
            .label = "Final fraction",
            .help = "The minimum of the cosine schedule, as a fraction of the learning rate",
            .applies = kind == RateSchedule::Cosine,
            .unset = finalFraction == defaults.finalFraction},
           finalFraction, {.low = 0, .high = 1});
}

}  // namespace rondo
