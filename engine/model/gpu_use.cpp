#include "engine/model/gpu_use.h"

namespace rondo {

std::string whyNoGpu(const RunSpec& spec) {
    const AlgorithmTraits traits = traitsOf(spec);
    if (serves(spec)) return "inference serving runs on the CPU";
    if (spec.weights.modelled || traits.represented) return "a shape-only model computes nothing";
    if (traits.shardsModel()) return "model parallelism runs on the CPU";
    if (traits.sharding) return "ZeRO runs on the CPU";
    if (spec.runOn == RunOn::Gloo) return "the GPU trainer has no Gloo";
    return {};
}

bool gainsFromGpu(const RunSpec& spec, const ModelPlan& model) {
    // Starting CUDA takes seconds, which a run with smaller forward passes seldom wins back. No built-in
    // example or lesson has such a model, so their figures are the same on every computer.
    constexpr double kMinFlopsPerSample = 1e7, kMinFlopsPerPass = 2e8;
    const double flops = model.forwardFlops();
    return whyNoGpu(spec).empty() && flops >= kMinFlopsPerSample &&
           flops * static_cast<double>(spec.batch) >= kMinFlopsPerPass;
}

}  // namespace rondo
