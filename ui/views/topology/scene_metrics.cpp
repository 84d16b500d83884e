#include "ui/views/topology/scene_metrics.h"

#include <algorithm>

namespace rondo::ui {

namespace {

/// Asynchronous workers finish their predicted steps at different times, and are only idle after that because
/// the prediction ends.
double steadyEndOf(const RunStore& predicted) {
    double end = predicted.duration();
    for (const SpanLane& lane : predicted.lanes()) {
        if (traitsOf(predicted.spec()).lockStep() || lane.rank() >= predicted.workers() ||
            lane.lane() != Lane::Compute)
            continue;
        const auto spans = lane.spans();
        const auto last = std::find_if(spans.rbegin(), spans.rend(),
                                       [](const LaneSpan& span) { return span.phase != Phase::Wait; });
        if (last != spans.rend()) end = std::min(end, 1e-9 * static_cast<double>(last->end));
    }
    return end;
}

}  // namespace

void showVerdict(DiagramScene& scene, const RunVerdict& verdict) {
    scene.bottleneck = verdict.bottleneck;
    scene.timeSplit = verdict.timeSplit;
    scene.load = {};
    if (!verdict.stale) scene.load = LinkLoad(scene.run(), verdict.interval);
}

LinkLoad predictedLoad(const RunStore& step) {
    return {step, {0, steadyEndOf(step)}};
}

void showPredictedStep(DiagramScene& scene, const RunStore& step, const SpeedVerdict& verdict,
                       LinkLoad load) {
    const RunInterval whole{0, steadyEndOf(step)};
    scene.predictedStep = step.hasRun() ? &step : nullptr;
    scene.bottleneck = verdict.bottleneck;
    scene.load = std::move(load);
    // Unlike the first step, the verdict describes a pipeline that has filled.
    scene.timeSplit = verdict.shares.bubble ? verdict.timeSplit : timeSplitIn(step, whole);
}

}  // namespace rondo::ui
