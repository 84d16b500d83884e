#include "ui/views/timeline/playhead_stops.h"

#include <algorithm>
#include <numeric>

#include "ui/run/store/run_forks.h"
#include "ui/views/timeline/time_window.h"

namespace rondo::ui {

namespace {

/// Keeps the nearest of the stops that lie in one direction. Times are in nanoseconds.
struct NearestStop {
    std::int64_t from = 0;
    int direction = 1;
    std::optional<std::int64_t> found = {};

    /// Considers the middle of an interval, and returns false if it does not lie in that direction. Ranks are
    /// rarely aligned exactly, so a middle that is almost reached counts as reached.
    bool consider(std::int64_t begin, std::int64_t end) {
        const std::int64_t stop = std::midpoint(begin, end);
        if ((stop - from) * direction <= (end - begin) / 10) return false;
        if (!found || (stop - *found) * direction < 0) found = stop;
        return true;
    }
};

/// A backward pass alternates between the input and weight gradients of its layers, but is one phase.
bool continuesPhase(const LaneSpan& before, const LaneSpan& span) {
    const auto phaseOf = [](const LaneSpan& one) {
        return one.phase == Phase::BackwardWeight && one.microBatch == kNone ? Phase::BackwardInput
                                                                             : one.phase;
    };
    return phaseOf(before) == phaseOf(span) && before.step == span.step &&
           before.microBatch == span.microBatch && before.chunk == span.chunk;
}

void considerPhases(NearestStop& nearest, std::span<const LaneSpan> spans, std::int64_t minDuration) {
    const auto at = [&](std::ptrdiff_t index) -> const LaneSpan& {
        return spans[static_cast<std::size_t>(index)];
    };
    const auto later = std::ranges::upper_bound(spans, nearest.from, {}, &LaneSpan::begin) - spans.begin();
    for (auto i = std::max<std::ptrdiff_t>(0, later - 1); i >= 0 && i < std::ssize(spans);) {
        std::ptrdiff_t first = i, last = i;
        while (first > 0 && continuesPhase(at(first - 1), at(first))) --first;
        while (last + 1 < std::ssize(spans) && continuesPhase(at(last), at(last + 1))) ++last;
        if (at(last).end - at(first).begin > minDuration && nearest.consider(at(first).begin, at(last).end))
            return;
        i = nearest.direction > 0 ? last + 1 : first - 1;
    }
}

/// An all-reduce has its result when the last message of the step has arrived.
void considerResults(NearestStop& nearest, const RunStore& store) {
    std::map<int, std::int64_t> arrivals;
    for (const Message& message : store.messages())
        arrivals[message.step] = std::max<std::int64_t>(arrivals[message.step], message.stamp.at.count());
    for (const auto& [step, arrival] : arrivals) nearest.consider(arrival, arrival);
}

/// A phase that takes less than a thousandth of its step is too short to see.
std::int64_t minPhaseDuration(const RunStore& store, double seconds) {
    const auto index = stepIndexAt(store.steps(), seconds);
    return index ? nsOf(secondsOfStep(store.steps(), *index)) / 1000 : 0;
}

}  // namespace

std::optional<double> nextPlayheadStop(const RunStore& store, double seconds, PlayheadUnit unit,
                                       bool forwards, std::optional<int> rank) {
    NearestStop nearest{nsOf(seconds), forwards ? 1 : -1};
    switch (unit) {
        case PlayheadUnit::Message:
            for (const Message& message : store.messages())
                if (!rank || message.from.value == rank || message.to.value == rank)
                    nearest.consider(message.begin.count(), message.stamp.at.count());
            if (traitsOf(store.spec()).collective) considerResults(nearest, store);
            break;
        case PlayheadUnit::Phase:
            for (const SpanLane& lane : store.lanes())
                if (!rank || lane.rank() == rank)
                    considerPhases(nearest, lane.spans(), minPhaseDuration(store, seconds));
            break;
        case PlayheadUnit::Step:
            for (const StepPoint& step : ownSteps(store))
                nearest.consider(nsOf(step.begin), nsOf(step.begin));
            break;
    }
    return nearest.found ? std::optional(secondsOf(Nanoseconds{*nearest.found})) : std::nullopt;
}

}  // namespace rondo::ui
