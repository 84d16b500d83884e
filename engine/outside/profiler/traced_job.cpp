#include "engine/outside/profiler/traced_job.h"

namespace rondo::profiler {

std::vector<Interval> RankTrace::periods(Retiming onDevice, Retiming onHost) const {
    std::vector<Interval> all;
    Time end = backlogEnd ? onDevice(*backlogEnd) : std::numeric_limits<Time>::min();
    for (const TracedStep& step : steps) {
        const Time begin = std::max(end, onHost(step.begin));
        end = std::max({begin, onHost(step.end), step.deviceEnd ? onDevice(*step.deviceEnd) : begin});
        all.push_back({begin, end});
    }
    return all;
}

std::vector<Interval> RankTrace::periods() const {
    const auto unchanged = [](Time time) { return time; };
    return periods(unchanged, unchanged);
}

Interval RankTrace::extent() const {
    return hullOf(window, {steps.front().begin, steps.back().end});
}

void RankTrace::retime(Retiming onDevice, Retiming onHost) {
    const auto move = [](Interval& one, Retiming change) { one = {change(one.begin), change(one.end)}; };
    const auto moveEvent = [&](Work& event) {
        move(event, onDevice);
        event.launch = std::min(event.begin, onHost(event.launch));
    };
    move(window, onDevice);
    for (auto* list : {&work, &copies}) std::ranges::for_each(*list, moveEvent);
    for (Work& scope : scopes) move(scope, onHost);
    for (Interval& sync : syncs) move(sync, onHost);
    for (TracedStep& step : steps) {
        move(step, onHost);
        if (step.deviceEnd) step.deviceEnd = onDevice(*step.deviceEnd);
    }
    if (backlogEnd) backlogEnd = onDevice(*backlogEnd);
    for (Comm& comm : comms) {
        moveEvent(comm);
        comm.ready = onDevice(comm.ready);
        comm.blocksFrom = onDevice(comm.blocksFrom);
    }
}

void RankTrace::shift(Time offset) {
    const auto shifted = [offset](Time time) { return time + offset; };
    if (offset != 0) retime(shifted, shifted);
}

bool TracedJob::anyCall(FunctionRef<bool(const Comm&)> fits) const {
    return std::ranges::any_of(
        ranks, [&](const RankTrace& trace) { return std::ranges::any_of(trace.comms, fits); });
}

std::vector<Interval> TracedJob::steps() const {
    std::vector<std::vector<Interval>> periods(ranks.size());
    std::ranges::transform(ranks, periods.begin(), [](const RankTrace& trace) { return trace.periods(); });
    return commonSteps(periods);
}

std::vector<Interval> commonSteps(const std::vector<std::vector<Interval>>& periodsByRank) {
    std::vector<Interval> steps = std::ranges::max(periodsByRank, {}, &std::vector<Interval>::size);
    for (const std::vector<Interval>& own : periodsByRank)
        for (std::size_t step = 0; own.size() == steps.size() && step < own.size(); ++step)
            steps[step] = {std::max(steps[step].begin, own[step].begin),
                           std::max(steps[step].end, own[step].end)};
    return steps;
}

double meanSeconds(const std::vector<Interval>& steps) {
    double seconds = 0;
    for (const Interval& step : steps) seconds += toSeconds(step.length());
    return seconds / static_cast<double>(steps.size());
}

Time headStartOf(const RankTrace& trace, const std::vector<Interval>& jobSteps) {
    const std::vector<Interval> own = trace.periods();
    const Time endsEarlier = std::max<Time>(0, jobSteps.back().end - own.back().end);
    return std::max<Time>(0, jobSteps.front().begin - own.front().begin - endsEarlier);
}

}  // namespace rondo::profiler
