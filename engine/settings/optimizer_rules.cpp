#include <algorithm>

#include "engine/algorithms/compression/gradient_codec.h"
#include "engine/algorithms/updates/private_round.h"
#include "engine/base/text.h"
#include "engine/settings/rules.h"

namespace rondo {

namespace {

void checkAccumulation(const RunSpec& spec, RuleCheck& check) {
    if (spec.accumulation == 1) return;
    const AlgorithmTraits traits = traitsOf(spec);
    if (traits.shardsModel() || traits.represented)
        return check.require(false, "accumulation", "algorithm.kind ", spec.algorithm,
                             " accumulates gradients over its own micro-batches; use 1 instead of ",
                             spec.accumulation, ", and set algorithm.micro_batches");
    check.require(spec.accumulation <= spec.batch, "accumulation", "a batch of ",
                  counted(spec.batch, "sample"), " cannot be split into ", spec.accumulation,
                  " micro-batches; use at most ", spec.batch);
}

void checkRateSchedule(const RunSpec& spec, RuleCheck& check) {
    const RateScheduleSpec& schedule = spec.rateSchedule;
    check.require(schedule.kind != RateSchedule::Step || schedule.decaySteps || !schedule.milestones.empty(),
                  "optimizer.decay_steps",
                  "the step schedule needs the number of steps between two decays, or optimizer.milestones");
    if (schedule.kind == RateSchedule::Step && !schedule.milestones.empty()) {
        check.require(!schedule.decaySteps, "optimizer.decay_steps",
                      "the step schedule decays either at regular intervals or at optimizer.milestones; "
                      "remove one of them");
        check.require(std::ranges::min(schedule.milestones) >= schedule.warmupSteps, "optimizer.milestones",
                      "a milestone lies within the ", counted(schedule.warmupSteps, "warm-up step"),
                      "; count milestones from the start of the run");
    }
    if (schedule.kind != RateSchedule::Cosine) return;
    if (schedule.decaySteps)
        return check.require(*schedule.decaySteps > schedule.warmupSteps, "optimizer.decay_steps",
                             "the cosine must end after the ", counted(schedule.warmupSteps, "warm-up step"),
                             "; use at least ", schedule.warmupSteps + 1, " instead of ",
                             *schedule.decaySteps);
    const StopSpec& stop = spec.stop;
    check.require(stop.steps || stop.epochs || stop.rounds || roundsInBudget(spec), "optimizer.decay_steps",
                  "the cosine schedule needs to know where it ends, but the length of this run is unknown; "
                  "set this, stop.steps or stop.epochs");
}

void checkClipping(const RunSpec& spec, RuleCheck& check) {
    if (!spec.clipNorm) return;
    const AlgorithmTraits traits = traitsOf(spec);
    check.require(traits.servers <= 1, "optimizer.clip_norm",
                  "clipping needs the norm of the whole gradient, but each of the ", traits.servers,
                  " servers sees only its shard; set algorithm.servers to 1, or turn clipping off");
    check.require(
        traits.flushes, "optimizer.clip_norm",
        "clipping needs the gradients of all stages at once, but without a pipeline flush each stage "
        "updates at a different time; use a schedule such as 1f1b, or turn clipping off");
    check.require(!methodOf(spec.compression).keepsMomentum || traits.trainsLocally(), "optimizer.clip_norm",
                  "compression.kind ", spec.compression,
                  " sends accumulated momentum instead of gradients; use compression.clipping_norm instead");
}

}  // namespace

void checkOptimizer(const RunSpec& spec, RuleCheck& check) {
    checkAccumulation(spec, check);
    checkRateSchedule(spec, check);
    checkClipping(spec, check);
}

}  // namespace rondo
