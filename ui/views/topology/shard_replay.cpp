#include "ui/views/topology/shard_replay.h"

#include <algorithm>
#include <cmath>
#include <utility>

namespace rondo::ui {

namespace {

void appendSpansOfStep(const SpanLane& lane, int step, std::vector<LaneSpan>& found) {
    const std::span<const LaneSpan> spans = lane.spans();
    // Spans outside a step, such as an evaluation, would break the order of steps.
    const auto stepAt = [&](const LaneSpan& span) {
        const auto next = std::find_if(&span, spans.data() + spans.size(),
                                       [](const LaneSpan& one) { return one.step != kNone; });
        return next == spans.data() + spans.size() ? step : next->step;
    };
    for (auto span = std::ranges::lower_bound(spans, step, {}, stepAt);
         span != spans.end() && span->step <= step; ++span)
        if (span->step == step) found.push_back(*span);
}

}  // namespace

ShardReplay::ShardReplay(const DiagramScene& scene, ShardLayout layout)
    : scene_(scene), layout_(std::move(layout)) {}

void ShardReplay::update() {
    const RunStore& events = scene_.events();
    const auto index = scene_.showsMoment() ? stepIndexAt(events.steps(), scene_.moment()) : std::nullopt;
    const int step = index ? events.steps()[*index].step : latestStep();
    if (step != step_ || (!settled_ && eventsSeen_ != events.eventsSeen())) load(step);
    moment_ = scene_.showsMoment() ? std::llround(scene_.moment() * 1e9) : stillMoment();
}

int ShardReplay::latestStep() const {
    const RunStore& events = scene_.events();
    const auto& steps = events.steps();
    if (steps.empty()) return events.messages().empty() ? 0 : events.messages().back().step;
    const bool settled = events.over() || steps.size() == 1;
    return steps[steps.size() - (settled ? 1 : 2)].step;
}

void ShardReplay::load(int step) {
    step_ = step;
    eventsSeen_ = scene_.events().eventsSeen();
    settled_ = !scene_.events().steps().empty() && step < scene_.events().steps().back().step;
    activities_.clear();
    messages_.clear();
    for (const Message& message : scene_.events().messages())
        if (message.step == step) messages_.push_back(message);
    leader_ = 0;
    while (leader_ + 1 < scene_.workers() && !scene_.isPresent(leader_)) ++leader_;
}

const ShardActivity& ShardReplay::activityOf(int rank) {
    const auto [found, isNew] = activities_.try_emplace(rank);
    if (!isNew) return found->second;
    std::vector<LaneSpan> spans;
    for (const Lane which : {Lane::Compute, Lane::Communication})
        if (const SpanLane* lane = step_ ? laneOf(scene_.events(), rank, which) : nullptr)
            appendSpansOfStep(*lane, *step_, spans);
    const auto* zero = std::get_if<ZeroAlgorithm>(&scene_.spec().algorithm);
    return found->second = ShardActivity(std::move(spans), layout_, !zero || zero->reshardAfterForward);
}

/// In the second collective of the kind that tells most: with prefetch, it overlaps the first computation.
std::int64_t ShardReplay::stillMoment() {
    const ShardWork telling = layout_.sharding().parameters() ? ShardWork::AllGather
                              : layout_.groupSize() > 1       ? ShardWork::ReduceScatter
                                                              : ShardWork::AllReduce;
    std::int64_t moment = -1;
    int seen = 0;
    for (const ShardActivity::Collective& one : activityOf(leader_).collectives())
        if (one.label.work == telling && ++seen <= 2) moment = one.begin + (one.end - one.begin) * 11 / 20;
    return moment;
}

ShardActivity::Moment ShardReplay::momentOf(int rank) {
    return activityOf(rank).at(moment_);
}

std::vector<TravellingMessage> ShardReplay::messages() const {
    std::vector<TravellingMessage> travelling;
    for (const Message& message : messages_) {
        const std::int64_t sent = message.begin.count(), arrived = message.stamp.at.count();
        if (sent <= moment_ && moment_ < arrived)
            travelling.push_back(
                {message, static_cast<double>(moment_ - sent) / static_cast<double>(arrived - sent)});
    }
    return travelling;
}

}  // namespace rondo::ui
