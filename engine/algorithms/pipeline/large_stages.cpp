#include "engine/algorithms/pipeline/large_stages.h"

#include "engine/model/large/stage_costs.h"

namespace rondo {

std::vector<LayerRange> partsOfLargeRun(const LargeRun& run) {
    std::vector<LayerRange> parts(static_cast<std::size_t>(run.plan.parts()));
    int next = 1;
    for (std::size_t part = 0; part < parts.size(); ++part) {
        parts[part].first = next;
        parts[part].end = next += static_cast<int>(run.layersOfPart(static_cast<std::int64_t>(part)));
    }
    --parts.front().first;
    ++parts.back().end;
    return parts;
}

StageTimes stageTimesOfLargeRun(const LargeRun& run) {
    const StageCosts costs(run);
    StageTimes times;
    times.parts.reserve(static_cast<std::size_t>(run.plan.parts()));
    times.updates.reserve(static_cast<std::size_t>(run.plan.pipeline));
    for (std::int64_t part = 0; part < run.plan.parts(); ++part) {
        const PassCost backward = costs.backward(part);
        const double weightGradients = backward.compute / 2;
        times.parts.push_back(
            {costs.forward(part).seconds(), backward.seconds() - weightGradients, weightGradients, 0});
    }
    for (std::int64_t stage = 0; stage < run.plan.pipeline; ++stage)
        times.updates.push_back(costs.stepEnd(stage).seconds());
    return times;
}

}  // namespace rondo
