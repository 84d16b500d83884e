#include "ui/views/timeline/latest_steps.h"

#include <algorithm>
#include <cmath>
#include <ranges>
#include <utility>

#include "engine/preview/step_preview.h"
#include "engine/results/step_trace.h"
#include "engine/spec/origin_traits.h"

namespace rondo::ui {

namespace {

TimeWindow latestBatches(const RunStore& store) {
    constexpr std::size_t kBatches = 24;
    const double end = std::max(store.duration(), TimeWindow::kShortest);
    double shortest = end;
    for (const SpanLane& lane : store.lanes())
        if (const auto spans = lane.spans(); spans.size() >= kBatches)
            shortest =
                std::min(shortest,
                         static_cast<double>(spans.back().end - spans[spans.size() - kBatches].begin) * 1e-9);
    // In powers of two, so that the scale changes rarely.
    const double length = std::exp2(std::ceil(std::log2(std::max(shortest, TimeWindow::kShortest))));
    return {std::max(0.0, end - length), end};
}

std::size_t stepsToShow(const RunStore& store) {
    constexpr std::size_t kFewClients = 12, kTracedSteps = 10, kWatchedSteps = 3;
    if (isThinned(store.spec().origin)) return kWatchedSteps;
    if (isRealJob(store.spec().origin)) return kTracedSteps;  // a stall may lie in any of them

    const AlgorithmTraits traits = traitsOf(store.spec());
    if (traits.shardsModel() || traits.sharding) return 1;
    if (traits.stepsPerRound > 1) return static_cast<std::size_t>(2 * traits.stepsPerRound);
    // Each round samples other clients, and each of them needs a lane.
    if (traits.hasClients()) return store.lanes().size() > kFewClients ? 1 : 2;
    return traits.synchrony == Synchrony::Synchronous ? 3 : 5;
}

/// In a pipeline without a bubble, the first stage begins a step before the last stage has ended the previous
/// one.
double beginOnFirstLane(const RunStore& store, const StepPoint& step) {
    if (!traitsOf(store.spec()).shardsLayers || !traitsOf(store.spec()).flushes || store.lanes().empty())
        return step.begin;
    const auto nanoseconds = [](double seconds) { return std::llround(seconds * 1e9); };
    for (const LaneSpan& span :
         store.lanes().front().visible(nanoseconds(2 * step.begin - step.seconds), nanoseconds(step.begin)))
        if (span.step == step.step && isPass(span.phase))
            return std::min(step.begin, static_cast<double>(span.begin) * 1e-9);
    return step.begin;
}

/// The latest consecutive steps that have spans, or all steps if none has.
std::span<const StepPoint> latestTimedSteps(const RunStore& store) {
    const std::span<const StepPoint> steps = store.steps();
    if (store.lanes().empty() || store.lanes().front().spans().empty()) return steps;
    const auto spans = store.lanes().front().spans();
    const auto last = indexOfStep(steps, spans.back().step);
    if (!last) return steps;
    std::size_t count = 1;
    for (auto span = spans.rbegin(); span != spans.rend() && count < stepsToShow(store) && count <= *last;
         ++span) {
        const std::int64_t earlier = std::int64_t{spans.back().step} - span->step;
        if (std::cmp_greater(earlier, count)) break;
        if (std::cmp_equal(earlier, count)) ++count;
    }
    return steps.subspan(*last + 1 - count, count);
}

}  // namespace

TimeWindow latestSteps(const RunStore& store, std::optional<double> playhead) {
    if (serves(store.spec())) return latestBatches(store);
    std::span<const StepPoint> steps = store.steps();
    if (steps.empty()) return {0, std::max(store.duration(), TimeWindow::kShortest)};
    if (const auto steady = store.over() && !playhead ? steadyStep(store) : std::nullopt) return *steady;
    if (playhead) steps = steps.first(*stepIndexAt(steps, *playhead) + 1);
    if (!playhead && isThinned(store.spec().origin)) steps = latestTimedSteps(store);
    const StepPoint& last = steps.back();
    const bool brokeOff =
        store.over() && store.state() != RunState::Finished && store.state() != RunState::Stopped;
    const bool open = brokeOff && steps.size() == store.steps().size() && store.reached() > last.seconds;

    std::size_t count = stepsToShow(store);
    if (open && count > 1) --count;
    const double begin = beginOnFirstLane(store, steps[steps.size() - std::min(count, steps.size())]);
    const double end = open ? store.reached() : last.seconds;
    return {begin, std::max(end, begin + TimeWindow::kShortest)};
}

std::optional<TimeWindow> steadyStep(const RunStore& store) {
    const std::int64_t draining = drainingSteps(store.spec());
    const bool brokeOff =
        store.over() && store.state() != RunState::Finished && store.state() != RunState::Stopped;
    if (traitsOf(store.spec()).flushes || brokeOff || store.lanes().empty()) return {};
    const std::span<const LaneSpan> spans = store.lanes().front().spans();
    const auto endOf = [&spans](std::int64_t step) -> std::optional<double> {
        for (const LaneSpan& span : spans | std::views::reverse)
            if (span.step == step && (isPass(span.phase) || span.phase == Phase::Update))
                return static_cast<double>(span.end) * 1e-9;
        return std::nullopt;
    };
    const auto isScheduled = [](const LaneSpan& span) { return isPass(span.phase); };
    const auto last = std::find_if(spans.rbegin(), spans.rend(), isScheduled);
    if (last == spans.rend() || last->step < 2 * draining) return {};
    const auto begin = endOf(last->step - draining - 1), end = endOf(last->step - draining);
    if (!begin || !end) return {};
    return TimeWindow{*begin, *end};
}

std::optional<TimeWindow> stepsAtFirstFault(const RunStore& store, int rank) {
    const auto fault = std::ranges::find_if(store.faults(), [rank](const FaultHappened& one) {
        return one.stamp.rank.value == rank || one.peer.value == rank;
    });
    const auto& steps = store.steps();
    if (fault == store.faults().end() || steps.empty()) return {};
    const double begin = secondsOf(fault->stamp.at);
    if (begin < steps.front().begin) return {};
    // One step before the fault, for comparison, and two with it.
    const std::size_t struck = *stepIndexAt(steps, begin + TimeWindow::kShortest);
    return TimeWindow{steps[struck > 0 ? struck - 1 : 0].begin,
                      steps[std::min(struck + 1, steps.size() - 1)].seconds};
}

}  // namespace rondo::ui
