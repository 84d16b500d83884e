#include "engine/training/ranks/shared_run.h"

#include "engine/training/tensors/layers.h"

namespace rondo {

namespace {

std::optional<BatchShares> simulatedShares(const RunSpec& spec) {
    if (spec.batchSplit == BatchSplit::Equal || !hasModelledCompute(spec)) return std::nullopt;
    return BatchShares(replicaSpeeds(spec));
}

std::optional<SharedParts> sharedParts(const SharedRun& run) {
    const auto* parallel = std::get_if<ModelParallel>(&run.algorithm);
    if (!parallel) return std::nullopt;
    return SharedParts{parallel->plan(), PartCosts(run.spec, run.model, parallel->plan()), run.initial,
                       run.bubbles, run.rates};
}

}  // namespace

SharedRun::SharedRun(const RankInputs& inputs)
    : RankInputs(inputs),
      algorithm(makeAlgorithm(spec, model)),
      costs(inputs.spec, inputs.model),
      rates(spec, plannedSteps),
      buckets(planBuckets(inputs.model, inputs.spec.algorithm)),
      batchShares(simulatedShares(spec)),
      parts(sharedParts(*this)) {}

std::vector<float> firstWeights(const RunSpec& spec, const ModelPlan& model) {
    if (spec.weights.modelled) return {};
    const torch::Tensor start = initialWeights(model, static_cast<std::uint64_t>(spec.seed));
    return std::vector<float>(start.data_ptr<float>(), start.data_ptr<float>() + start.numel());
}

FaultPlan::TaskFailures taskFailuresOf(const RunSpec& spec) {
    return {traitsOf(spec).taskFailure.value_or(0), static_cast<std::uint64_t>(spec.seed),
            static_cast<int>(spec.workers)};
}

}  // namespace rondo
