#include "engine/scale/pipeline_seconds.h"

#include <algorithm>
#include <vector>

#include "engine/scale/passes_in_flight.h"

namespace rondo {

namespace {

/// The time from the start of a step until a stage has ended its last backward pass and all earlier stages
/// have passed its gradient on, if the stage is the bottleneck: it waits only in the warm-up and the
/// cool-down.
double pipelineSecondsThrough(const ParallelPlan& plan, std::span<const PartSeconds> parts,
                              std::int64_t stage) {
    const std::int64_t p = plan.pipeline, v = plan.chunks, inFlight = passesInFlight(plan, stage);
    const auto chunk = [&](std::int64_t index) { return parts[static_cast<std::size_t>(index * p + stage)]; };
    const auto sum = [&](std::int64_t first, std::int64_t end) {
        double seconds = 0;
        for (std::int64_t part = first; part < end; ++part)
            seconds += parts[static_cast<std::size_t>(part)].both();
        return seconds;
    };
    double busy = 0;
    for (std::int64_t c = 0; c < v; ++c) busy += static_cast<double>(plan.microBatches) * chunk(c).both();

    // The first micro-batch must go through the later stages and come back. Meanwhile the stage makes further
    // forward passes. The same happens with backward passes at the end.
    const double roundTrip = sum((v - 1) * p + stage + 1, v * p);
    PartSeconds meanwhile;
    for (std::int64_t pass = (v - 1) * p + 1; pass < inFlight; ++pass) {
        meanwhile.forward += chunk(pass / p % v).forward;
        meanwhile.backward += chunk(pass / p % v).backward;
    }
    const double warmUp = std::max(0.0, roundTrip - meanwhile.forward),
                 coolDown = std::max(0.0, roundTrip - meanwhile.backward);
    const bool onePhase = inFlight == plan.microBatches * v;
    return sum(0, stage) + busy + (onePhase ? std::max(warmUp, coolDown) : warmUp + coolDown);
}

/// Plays the schedule for this many micro-batches. Without the spans and diagnostics of
/// playSchedule, it is fast enough for a search over hundreds of plans.
double playedSeconds(ParallelPlan plan, std::span<const PartSeconds> parts, std::int64_t microBatches) {
    const std::int64_t p = plan.pipeline, v = plan.chunks, last = plan.parts() - 1;
    plan.microBatches = microBatches;
    struct StageClock {
        std::int64_t forwards = 0, backwards = 0;
        double now = 0;
    };
    std::vector<StageClock> clocks(static_cast<std::size_t>(p));
    // When each micro-batch left each part; negative until it has.
    std::vector<PartSeconds> ends(parts.size() * static_cast<std::size_t>(plan.microBatches), {-1, -1});
    const auto advance = [&](std::int64_t stage, StageClock& clock) {
        const bool forward = clock.forwards < plan.microBatches * v &&
                             clock.forwards - clock.backwards < passesInFlight(plan, stage);
        std::int64_t& place = forward ? clock.forwards : clock.backwards;
        if (place == plan.microBatches * v) return false;
        const std::int64_t chunk = place / p % v, part = (forward ? chunk : v - 1 - chunk) * p + stage;
        const auto at = static_cast<std::size_t>((place / (p * v) * p + place % p) * plan.parts() + part);
        const double ready =
            forward ? (part > 0 ? ends[at - 1].forward : 0) : (part < last ? ends[at + 1].backward : 0);
        if (ready < 0) return false;
        const auto pass = forward ? &PartSeconds::forward : &PartSeconds::backward;
        ends[at].*pass = clock.now = std::max(clock.now, ready) + parts[static_cast<std::size_t>(part)].*pass;
        ++place;
        return true;
    };
    for (bool moved = true; moved;) {
        moved = false;
        for (std::int64_t stage = 0; stage < p; ++stage)
            while (advance(stage, clocks[static_cast<std::size_t>(stage)])) moved = true;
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

}  // namespace

double pipelineSeconds(const ParallelPlan& plan, std::span<const PartSeconds> parts) {
    constexpr std::int64_t kPlayedRounds = 4;
    const std::int64_t p = plan.pipeline, played = kPlayedRounds * p;
    // With one chunk and many micro-batches, the slowest stage decides even if the parts are irregular.
    if (plan.chunks > 1 ? plan.microBatches == p || areIrregular(parts)
                        : plan.microBatches <= 2 * p && areIrregular(parts)) {
        if (plan.microBatches <= played) return playedSeconds(plan, parts, plan.microBatches);
        // Each further round of p micro-batches takes as long as the last one that was played.
        const double seconds = playedSeconds(plan, parts, played),
                     round = seconds - playedSeconds(plan, parts, played - p);
        return seconds + round * static_cast<double>(plan.microBatches - played) / static_cast<double>(p);
    }
    double seconds = 0;
    for (std::int64_t stage = 0; stage < plan.pipeline; ++stage)
        seconds = std::max(seconds, pipelineSecondsThrough(plan, parts, stage));
    return seconds;
}

}  // namespace rondo
