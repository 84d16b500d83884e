#include "engine/algorithms/shard_times.h"

#include <cmath>
#include <utility>

namespace rondo {

namespace {

Picoseconds fractionOfTime(Picoseconds whole, double part, double total) {
    return Picoseconds{total > 0 ? std::llround(static_cast<double>(whole.count()) * (part / total)) : 0};
}

}  // namespace

ShardTimes::ShardTimes(const CostModel& costs, const ModelPlan& model, const ShardLayout& layout, Rank rank,
                       const Accumulation& microBatches)
    : microBatches_(microBatches),
      update_(fractionOfTime(costs.update(rank), static_cast<double>(layout.trainedShardSize(rank)),
                             static_cast<double>(model.trainedParameters()))) {
    const std::int64_t samples = microBatches.begin(microBatches.count());
    backward_ = costs.backward(rank, samples);
    // A given time is that of the whole model, so it is divided in proportion to the arithmetic.
    const Picoseconds whole = costs.forward(rank, samples);
    const double allFlops = model.forwardFlops();
    double flops = 0;
    Picoseconds before{0};
    forward_.reserve(model.layers.size());
    for (int layer = 0; layer < layout.layers(); ++layer) {
        flops += model.layers[static_cast<std::size_t>(layer)].forwardFlops();
        const Picoseconds upTo = costs.typedIn() ? fractionOfTime(whole, flops, allFlops)
                                                 : costs.forward(rank, samples, 0, layer + 1);
        forward_.push_back(upTo - std::exchange(before, upTo));
    }
}

}  // namespace rondo
