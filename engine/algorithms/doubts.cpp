#include "engine/algorithms/doubts.h"

#include "engine/algorithms/robustness_theory.h"
#include "engine/algorithms/unused_settings.h"
#include "engine/base/phrases.h"
#include "engine/base/text.h"
#include "engine/serving/queue_theory.h"
#include "engine/spec/link_sharing.h"
#include "engine/spec/sites.h"

namespace rondo {

namespace {

void addOptimizerDoubts(const RunSpec& spec, const ModelPlan& model, Problems& doubts) {
    if (spec.weights.modelled) return;
    if (stagesOf(spec) && stagesOf(spec)->microBatches > 1 && model.trainsBatchNorm())
        doubts.push_back({"algorithm.micro_batches",
                          "Batch normalisation uses the statistics of each micro-batch, so their number "
                          "changes the result."});
    if (spec.accumulation > 1 && model.trainsBatchNorm())
        doubts.push_back(
            {"accumulation",
             "Batch normalisation uses the statistics of each micro-batch, so accumulation changes "
             "the result. Group normalisation does not depend on the batch."});
    const RateScheduleSpec& schedule = spec.rateSchedule;
    const std::int64_t steps =
        spec.stop.steps.value_or(spec.stop.rounds.value_or(0) * traitsOf(spec).stepsPerRound);
    if (steps > 0 && schedule.warmupSteps > steps)
        doubts.push_back(
            {"optimizer.warmup_steps", "The run ends after " + counted(steps, "step") +
                                           ", before the warm-up reaches the full learning rate."});
    if (schedule.kind == RateSchedule::Cosine && schedule.finalFraction == 0 && schedule.decaySteps &&
        *schedule.decaySteps < steps)
        doubts.push_back({"optimizer.decay_steps",
                          "The learning rate is 0 from step " + std::to_string(*schedule.decaySteps) +
                              " on, so the last " + counted(steps - *schedule.decaySteps, "step") +
                              " will not change the model."});
}

void addSiteDoubts(const RunSpec& spec, Problems& doubts) {
    constexpr std::size_t kMaxNamed = 4;
    if (spec.cluster.sites.empty()) return;
    if (const std::string why = whySitesHaveNoEffect(spec); !why.empty())
        doubts.push_back({"cluster.sites", "The links of the sites have no effect " + why + "."});
    std::vector<std::string> missing;
    for (const SiteSpec& site : spec.cluster.sites)
        for (const std::int64_t worker : site.workers)
            if (worker >= spec.workers)
                missing.push_back("worker " + std::to_string(worker) + " of " + site.name);
    if (missing.empty()) return;
    const bool isOne = missing.size() == 1;
    if (missing.size() > kMaxNamed) missing = {counted(missing.size(), "member") + " of the sites"};
    doubts.push_back({"cluster.sites", capitalised(joinedWithAnd(missing)) + (isOne ? " is" : " are") +
                                           " ignored, because the run has only " +
                                           counted(spec.workers, "worker") + ", counted from 0."});
}

}  // namespace

Problems doubtsAbout(const RunSpec& spec, const ModelPlan& model) {
    Problems doubts;
    if (traitsOf(spec).trains)
        doubts = predictRobustness(spec).doubts;
    else if (std::string overload = predictServing(spec, model).overload; !overload.empty())
        doubts.push_back({"requests.per_second", std::move(overload)});
    if (traitsOf(spec).trains) addOptimizerDoubts(spec, model, doubts);
    if (const std::string_view why = whyShapingCannotShare(spec); !why.empty() && sharesFairly(spec.cluster))
        doubts.push_back({"cluster.shaped", capitalised(std::string(why)) +
                                                ". Each worker therefore has its rack's whole uplink, and a "
                                                "link carries one message at a time."});
    addSiteDoubts(spec, doubts);
    for (Problem& unused : unusedSettings(spec)) doubts.push_back(std::move(unused));
    return doubts;
}

}  // namespace rondo
