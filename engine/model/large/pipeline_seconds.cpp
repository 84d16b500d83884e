#include "engine/model/large/pipeline_seconds.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "engine/model/large/passes_in_flight.h"

namespace rondo {

namespace {

/// The time of the pipeline if one stage is the bottleneck, and so waits only in the warm-up and the
/// cool-down. `before` and `after` are the times of a micro-batch in the earlier and in the later stages.
double pipelineSecondsThrough(const ParallelPlan& plan, std::span<const PartSeconds> parts,
                              std::int64_t stage, double before, double after) {
    const std::int64_t p = plan.pipeline, v = plan.chunks, inFlight = passesInFlight(plan, stage);
    const auto chunk = [&](std::int64_t index) { return parts[static_cast<std::size_t>(index * p + stage)]; };
    double busy = 0;
    for (std::int64_t c = 0; c < v; ++c) busy += static_cast<double>(plan.microBatches) * chunk(c).both();

    // While the first micro-batch goes through the later stages and comes back, the stage makes further
    // forward passes, p of each chunk. The same happens with backward passes at the end.
    PartSeconds meanwhile;
    for (std::int64_t group = v - 1; group * p < inFlight; ++group) {
        const auto passes = static_cast<double>(std::min(p, inFlight - group * p) - (group == v - 1 ? 1 : 0));
        meanwhile.forward += passes * chunk(group % v).forward;
        meanwhile.backward += passes * chunk(group % v).backward;
    }
    const double warmUp = std::max(0.0, after - meanwhile.forward),
                 coolDown = std::max(0.0, after - meanwhile.backward);
    const bool onePhase = inFlight == plan.microBatches * v;
    return before + busy + (onePhase ? std::max(warmUp, coolDown) : warmUp + coolDown);
}

/// Plays the schedule for this many micro-batches. Without the spans and diagnostics of playSchedule, it is
/// fast enough for a search over thousands of plans.
double playedSeconds(ParallelPlan plan, std::span<const PartSeconds> parts, std::int64_t microBatches) {
    plan.microBatches = microBatches;
    const auto p = static_cast<std::size_t>(plan.pipeline), m = static_cast<std::size_t>(microBatches);
    struct OrderedPass {
        std::size_t microBatch, firstPart;  ///< the part that stage 0 has in this chunk
    };
    std::vector<OrderedPass> order;  // of the forward passes; backward passes take the chunks in reverse
    const InterleavedOrder rounds(plan.pipeline, microBatches, plan.chunks);
    order.reserve(static_cast<std::size_t>(rounds.passes()));
    for (std::int64_t i = 0; i < rounds.passes(); ++i) {
        const auto pass = rounds.at(i);
        order.push_back(
            {static_cast<std::size_t>(pass.microBatch), static_cast<std::size_t>(pass.chunk) * p});
    }

    struct StageClock {
        std::size_t forwards = 0, backwards = 0;
        double now = 0;
    };
    std::vector<StageClock> clocks(p);
    // Each micro-batch makes its passes one after the other: how many it has made, and when the last one
    // ended.
    std::vector<std::pair<std::size_t, double>> progress(m);
    const auto advance = [&](std::size_t stage, std::size_t inFlight) {
        StageClock& clock = clocks[stage];
        const bool forward = clock.forwards < order.size() && clock.forwards - clock.backwards < inFlight;
        std::size_t& place = forward ? clock.forwards : clock.backwards;
        if (place == order.size()) return false;
        const std::size_t part =
            (forward ? order[place].firstPart : parts.size() - p - order[place].firstPart) + stage;
        auto& [made, ended] = progress[order[place].microBatch];
        if (made != (forward ? part : 2 * parts.size() - 1 - part)) return false;
        ended = clock.now =
            std::max(clock.now, ended) + (forward ? parts[part].forward : parts[part].backward);
        ++made;
        ++place;
        return true;
    };
    const auto catchUp = [&](std::size_t stage) {
        const auto inFlight =
            static_cast<std::size_t>(passesInFlight(plan, static_cast<std::int64_t>(stage)));
        while (advance(stage, inFlight)) {
        }
    };
    while (clocks.front().backwards <
           order.size()) {  // forward passes go up the stages, and backward passes down
        for (std::size_t stage = 0; stage < p; ++stage) catchUp(stage);
        for (std::size_t stage = p; stage-- > 0;) catchUp(stage);
    }
    return clocks.front().now;
}

/// True if the parts between the two ends differ, so that the bottleneck may move from stage to stage.
bool areIrregular(std::span<const PartSeconds> parts) {
    if (parts.size() < 4) return false;
    const auto differ = [&](double PartSeconds::*pass) {
        const auto [least, most] = std::ranges::minmax(parts.subspan(1, parts.size() - 2), {}, pass);
        return most.*pass > 1.02 * least.*pass;
    };
    return differ(&PartSeconds::forward) || differ(&PartSeconds::backward);
}

/// The micro-batches that are played: all, or four rounds and the remainder.
std::int64_t playedMicroBatches(const ParallelPlan& plan) {
    constexpr std::int64_t kPlayedRounds = 4;
    return std::min(plan.microBatches, kPlayedRounds * plan.pipeline + plan.microBatches % plan.pipeline);
}

/// False if the closed form is exact enough.
bool needsPlaying(const ParallelPlan& plan, bool irregular) {
    const std::int64_t p = plan.pipeline, m = plan.microBatches;
    if (plan.chunks > 1) return irregular || m == p || m % p != 0;
    // With one chunk and many micro-batches, the slowest stage decides even if the parts are irregular.
    return irregular && m <= 2 * p;
}

double computePipelineSeconds(const ParallelPlan& plan, std::span<const PartSeconds> parts) {
    const std::int64_t p = plan.pipeline, played = playedMicroBatches(plan);
    if (needsPlaying(plan, areIrregular(parts))) {
        if (plan.microBatches == played) return playedSeconds(plan, parts, played);
        // Each further round of p micro-batches takes as long as the last one that was played.
        const double seconds = playedSeconds(plan, parts, played),
                     round = seconds - playedSeconds(plan, parts, played - p);
        return seconds + round * static_cast<double>(plan.microBatches - played) / static_cast<double>(p);
    }
    const auto firstChunks = parts.first(static_cast<std::size_t>(p)),
               lastChunks = parts.last(static_cast<std::size_t>(p));
    double seconds = 0, before = 0, after = 0;
    for (const PartSeconds& part : lastChunks) after += part.both();
    for (std::size_t stage = 0; stage < firstChunks.size(); ++stage) {
        after -= lastChunks[stage].both();
        seconds = std::max(
            seconds, pipelineSecondsThrough(plan, parts, static_cast<std::int64_t>(stage), before, after));
        before += firstChunks[stage].both();
    }
    return seconds;
}

}  // namespace

std::int64_t maxPlayedPasses(const ParallelPlan& plan) {
    if (!needsPlaying(plan, true)) return 0;
    const std::int64_t played = playedMicroBatches(plan);
    return 2 * plan.parts() * (played == plan.microBatches ? played : 2 * played - plan.pipeline);
}

double pipelineSeconds(const ParallelPlan& plan, std::span<const PartSeconds> parts) {
    // In a search, consecutive plans often differ only in their ZeRO stage, which leaves the passes as they
    // are.
    thread_local struct {
        std::int64_t stages = 0, microBatches = 0;
        std::vector<PartSeconds> parts;
        double seconds = 0;
    } last;
    const auto same = [](const PartSeconds& a, const PartSeconds& b) {
        return a.forward == b.forward && a.backward == b.backward;
    };
    if (last.stages != plan.pipeline || last.microBatches != plan.microBatches ||
        !std::ranges::equal(last.parts, parts, same))
        last = {plan.pipeline,
                plan.microBatches,
                {parts.begin(), parts.end()},
                computePipelineSeconds(plan, parts)};
    return last.seconds;
}

}  // namespace rondo
