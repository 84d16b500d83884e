#include "ui/views/timeline/pass_chains.h"

#include <algorithm>

#include "ui/run/store/step_history.h"
#include "ui/run/store/store_path.h"

namespace rondo::ui {

namespace {

/// Without its messages, a path would stay on one stage and look like an answer.
bool remembersMessages(const RunStore& store, std::int64_t begin, std::int64_t end) {
    const auto& messages = store.messages();
    return std::ranges::any_of(messages, [&](const Message& message) {
        return message.stamp.at.count() >= begin && message.stamp.at.count() <= end;
    });
}

std::vector<PlacedSpan> passesOn(const RunStore& store, const std::vector<PathPart>& path) {
    std::vector<PlacedSpan> passes;
    for (const PathPart& part : path) {
        if (part.kind != PathPart::Kind::Computes || !isPass(part.phase)) continue;
        const SpanLane* lane = laneOf(store, part.rank.value, Lane::Compute);
        if (const LaneSpan* span = lane->at((part.begin + part.lasts() / 2).count()))
            passes.push_back({part.rank.value, Lane::Compute, *span});
    }
    return passes;
}

}  // namespace

std::vector<PlacedSpan> wayOfMicroBatch(const RunStore& store, const StageHistory& stages,
                                        const PlacedSpan& pass) {
    std::vector<PlacedSpan> way;
    const MeshShape& mesh = stages.plan().mesh;
    MeshPlace place = placeOf(mesh, Rank{pass.rank});
    for (place.stage = 0; place.stage < mesh.pipeline; ++place.stage) {
        const int rank = rankOf(mesh, place).value;
        const SpanLane* lane = laneOf(store, rank, Lane::Compute);
        const StageStep* step = stages.statisticsOf(rank).step(pass.span.step);
        if (!lane || !step) continue;
        for (const LaneSpan& span : lane->visible(step->begin, step->end))
            if (isPass(span.phase) && span.step == pass.span.step && span.microBatch == pass.span.microBatch)
                way.push_back({rank, Lane::Compute, span});
    }
    std::ranges::stable_sort(way, {}, [](const PlacedSpan& one) { return one.span.begin; });
    return way;
}

std::vector<PlacedSpan> criticalPasses(const RunStore& store, std::int64_t begin, std::int64_t end) {
    if (!remembersMessages(store, begin, end)) return {};
    return passesOn(store, criticalPathIn(store, begin, end));
}

std::vector<PlacedSpan> chainBehind(const RunStore& store, const PlacedSpan& gap) {
    const std::span<const LaneSpan> spans = laneOf(store, gap.rank, gap.lane)->spans();
    const auto later = std::ranges::lower_bound(spans, gap.span.end, {}, &LaneSpan::begin);
    const auto next =
        std::find_if(later, spans.end(), [](const LaneSpan& span) { return isPass(span.phase); });
    if (next == spans.end() || !remembersMessages(store, gap.span.begin, next->begin)) return {};
    return passesOn(store, criticalPathIn(store, gap.span.begin, next->end, Rank{gap.rank}));
}

std::optional<PlacedSpan> gapAt(const SpanLane& lane, std::int64_t moment) {
    const std::span<const LaneSpan> spans = lane.spans();
    const auto next = std::ranges::upper_bound(spans, moment, {}, &LaneSpan::begin);
    if (next == spans.begin() || next == spans.end()) return std::nullopt;
    LaneSpan gap = *next;
    gap.phase = Phase::Wait;
    gap.begin = std::prev(next)->end;
    gap.end = next->begin;
    return PlacedSpan{lane.rank(), lane.lane(), gap};
}

}  // namespace rondo::ui
