#include "ui/run/store/lane_sums.h"

#include <algorithm>
#include <cmath>
#include <limits>

#include "engine/results/time_shares.h"

namespace rondo::ui {

namespace {

std::int64_t busyTimeOf(const PhaseTimes& times) {
    std::int64_t busy = 0;
    for (int phase = 0; phase < kPhases; ++phase)
        if (static_cast<Phase>(phase) != Phase::Wait) busy += times[static_cast<std::size_t>(phase)];
    return busy;
}

/// The fraction of a rank's idle time in [from, to) during which its communication lane transfers data,
/// judged by the latest `maxSpans` of that lane.
double exposedFraction(const SpanLane& compute, const SpanLane& network, std::int64_t from, std::int64_t to,
                       std::size_t maxSpans) {
    auto spans = network.visible(from, to);
    if (spans.size() > maxSpans) {
        spans = spans.last(maxSpans);
        from = spans.front().begin;
    }
    const auto idleIn = [&compute](std::int64_t begin, std::int64_t end) {
        return std::max<std::int64_t>(
            0, end - begin - busyTimeOf(phaseTimesOf(compute.visible(begin, end), begin, end)));
    };
    std::int64_t exposed = 0;
    for (const LaneSpan& span : spans)
        if (span.phase == Phase::Synchronise)
            exposed += idleIn(std::max(span.begin, from), std::min(span.end, to));
    return exposed > 0 ? std::min(1.0, static_cast<double>(exposed) / static_cast<double>(idleIn(from, to)))
                       : 0;
}

/// `times` are those of `compute` in [from, to).
TimeSplit splitOfTimes(const RunStore& store, const SpanLane& compute, const PhaseTimes& times,
                       std::int64_t from, std::int64_t to, std::size_t maxSpans) {
    const auto seconds = [](std::int64_t ns) { return static_cast<double>(ns) * 1e-9; };
    TimeSplit split{.transfer = seconds(times[static_cast<std::size_t>(Phase::Synchronise)])};
    for (std::size_t phase = 0; phase < times.size(); ++phase)
        if (computesIn(static_cast<Phase>(phase))) split.compute += seconds(times[phase]);
    const double idle = seconds(std::max<std::int64_t>(0, to - from - busyTimeOf(times)));
    const SpanLane* network = laneOf(store, compute.rank(), Lane::Communication);
    const double exposed = network ? idle * exposedFraction(compute, *network, from, to, maxSpans) : 0;
    split.transfer += exposed;
    split.waiting = idle - exposed;
    return split;
}

}  // namespace

PhaseTimes phaseTimesOf(std::span<const LaneSpan> spans, std::int64_t from, std::int64_t to) {
    PhaseTimes times{};
    for (const LaneSpan& span : spans)
        times[static_cast<std::size_t>(span.phase)] +=
            std::max<std::int64_t>(0, std::min(span.end, to) - std::max(span.begin, from));
    return times;
}

StageShare shareOf(const PhaseTimes& times, std::int64_t ns) {
    return {static_cast<double>(ns), static_cast<double>(busyTimeOf(times))};
}

TimeSplit exactSplitOf(const RunStore& store, const SpanLane& compute, std::int64_t from, std::int64_t to) {
    return splitOfTimes(store, compute, phaseTimesOf(compute.visible(from, to), from, to), from, to,
                        std::numeric_limits<std::size_t>::max());
}

void LaneSums::follow(const SpanLane& lane) {
    follower_.follow(
        lane,
        [&] {
            now_ = {};
            blocks_.clear();
        },
        [&](const LaneSpan& span) {
            if (follower_.taken() % kBlock == 0) blocks_.push_back(now_);
            now_[static_cast<std::size_t>(span.phase)] += span.end - span.begin;
        });
}

PhaseTimes LaneSums::between(const SpanLane& lane, std::int64_t from, std::int64_t to) const {
    const auto seen = lane.visible(from, to);
    if (seen.empty()) return {};
    const auto first = static_cast<std::size_t>(seen.data() - lane.spans().data()),
               last = first + seen.size();
    // Only spans at the ends can reach beyond the range; those in whole blocks between them lie inside.
    const std::size_t firstBlock = first / kBlock + 1, lastBlock = (last - 1) / kBlock;
    if (firstBlock >= lastBlock) return phaseTimesOf(seen, from, to);
    PhaseTimes sums = phaseTimesOf(seen.first(firstBlock * kBlock - first), from, to);
    const PhaseTimes tail = phaseTimesOf(seen.last(last - lastBlock * kBlock), from, to);
    for (std::size_t phase = 0; phase < sums.size(); ++phase)
        sums[phase] += blocks_[lastBlock][phase] - blocks_[firstBlock][phase] + tail[phase];
    return sums;
}

PhaseTimes AreaSums::timesOf(const SpanLane& lane, std::int64_t from, std::int64_t to) {
    LaneSums& sums = lanes_[{lane.rank(), lane.lane()}];
    sums.follow(lane);
    return sums.between(lane, from, to);
}

TimeSplit AreaSums::splitOf(int rank, std::int64_t from, std::int64_t to) {
    constexpr std::size_t kMaxSpansRead = 512;
    const SpanLane* compute = laneOf(store_, rank, Lane::Compute);
    if (!compute || compute->spans().empty()) return {};
    from = std::max(from, compute->spans().front().begin);
    to = std::min<std::int64_t>(to, std::llround(store_.duration() * 1e9));
    if (to <= from) return {};
    const PhaseTimes times = timesOf(*compute, from, to);
    TimeSplit split = splitOfTimes(store_, *compute, times, from, to, kMaxSpansRead);
    if (traitsOf(store_.spec()).hasClients())
        split.waiting = static_cast<double>(times[static_cast<std::size_t>(Phase::Wait)]) * 1e-9;
    return split;
}

}  // namespace rondo::ui
