#include "ui/views/memory/step_curve.h"

#include <algorithm>
#include <cmath>
#include <vector>

#include "engine/preview/step_preview.h"

namespace rondo::ui {

namespace {

/// The number of later steps that a rank may begin before it has finished one.
int overlappingSteps(const RunSpec& spec) {
    const StagesSpec* stages = stagesOf(spec);
    return !stages || stages->flushes() ? 0
                                        : meshOf(spec).pipeline / static_cast<int>(stages->microBatches) + 1;
}

/// The index of the last span before `end` that belongs to a step.
std::optional<std::size_t> lastSpanOfAStep(std::span<const LaneSpan> spans, std::size_t end) {
    while (end-- > 0)
        if (spans[end].step != kNone) return end;
    return std::nullopt;
}

/// The spans around `anchor` from `reach` steps before `step` to as many after it.
std::vector<MemorySpan> spansAroundStep(std::span<const LaneSpan> spans, std::size_t anchor, int step,
                                        int reach) {
    std::size_t first = anchor;
    while (first > 0 && (spans[first].step == kNone || spans[first].step >= step - reach)) --first;
    std::vector<MemorySpan> found;
    for (const LaneSpan& span : spans.subspan(first)) {
        if (span.step > step + 2 * reach) break;
        found.push_back({static_cast<double>(span.begin) * 1e-9, static_cast<double>(span.end) * 1e-9,
                         span.phase, span.step, span.microBatch, span.chunk, span.bucket});
    }
    return found;
}

}  // namespace

std::optional<StepCurve> recordedCurve(const MemoryLedger& ledger, const RunStore& store, Rank rank,
                                       std::optional<double> moment) {
    const SpanLane* lane = laneOf(store, rank.value, Lane::Compute);
    if (!lane) return std::nullopt;
    const std::span<const LaneSpan> spans = lane->spans();
    const auto last = lastSpanOfAStep(spans, spans.size());
    if (!last) return std::nullopt;
    const int reach = overlappingSteps(ledger.run().spec());
    const int complete = spans[*last].step - (store.state() == RunState::Finished ? 0 : 1 + reach);
    const auto curveOf = [&](std::size_t anchor, int step) -> std::optional<StepCurve> {
        if (step < 0) return std::nullopt;
        MemoryCurve curve(ledger.stepOf(rank, Step{step}), Step{step},
                          spansAroundStep(spans, anchor, step, reach));
        if (curve.isSchematic()) return std::nullopt;
        return StepCurve{std::move(curve), step};
    };
    if (moment) {
        const auto begun = std::ranges::upper_bound(spans, std::llround(*moment * 1e9), {}, &LaneSpan::begin);
        const auto anchor = lastSpanOfAStep(spans, static_cast<std::size_t>(begun - spans.begin()));
        if (anchor) return curveOf(*anchor, std::min(spans[*anchor].step, complete));
    }
    // The last step may have the smaller last batch of an epoch, or drain the pipeline.
    auto latest = curveOf(*last, complete);
    if (latest && reach == 0 && latest->curve.peak().level.total() >= ledger.ranks()[rank.index()].peak)
        return latest;
    auto earlier = curveOf(*last, complete - std::max(1, reach));
    return earlier ? earlier : latest;
}

StepCurve predictedCurve(const MemoryLedger& ledger, Rank rank) {
    StepMemory memory = ledger.stepOf(rank, Step{0});
    const bool timed = memory.spans != StepMemory::Spans::None;
    return {{std::move(memory), Step{0},
             timed ? computeSpansOf(previewStep(ledger.run()), rank) : std::vector<MemorySpan>()},
            std::nullopt};
}

}  // namespace rondo::ui
