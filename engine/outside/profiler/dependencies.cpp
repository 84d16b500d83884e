#include "engine/outside/profiler/dependencies.h"

namespace rondo::profiler {

namespace {

void sortDependencies(std::vector<Dependency>& all) {
    std::ranges::stable_sort(all, {}, [](const Dependency& one) {
        return std::pair(
            one.kind == Dependency::Kind::Sync ? std::max(one.blocked.end, one.cause) : one.blocked.end,
            one.kind);
    });
}

class RankDependencies {
  public:
    RankDependencies(const RankTrace& trace, std::size_t rank, std::vector<Dependency>& all)
        : trace_(trace), periods_(trace.periods()), rank_(rank), all_(all) {
        for (const Work& work : trace.work) {
            computing_.add(work);
            if (work.phase == Phase::Update) updates_.push_back(work.begin);
        }
    }

    void addCalls() {
        std::vector<Dependency> edges;
        for (std::size_t index = 0; index < trace_.comms.size(); ++index) {
            const Time begin = trace_.comms[index].begin, end = std::max(trace_.comms[index].end, begin + 1);
            edges.push_back({Kind::CallBegin, rank_, index, {begin, begin}});
            edges.push_back({Kind::CallEnd, rank_, index, {end, end}});
        }
        sortDependencies(edges);
        Time previous = trace_.extent().begin;
        for (const Dependency& edge : edges) {
            all_.push_back(edge);
            const Comm& comm = trace_.comms[edge.index];
            const Time time = edge.blocked.end;
            if (edge.kind == Kind::CallEnd && comm.blocksFrom > time) continue;
            if (edge.kind == Kind::CallEnd) add(Kind::Need, needOf(previous, time), edge.index);
            previous = time;
        }
    }

    void addLaunchesAndSyncs() {
        std::vector<const Work*> events;
        trace_.forEachEvent([&](const Work& event) { events.push_back(&event); });
        std::vector<const Work*> byEnd = events;
        std::ranges::sort(events, {}, &Interval::begin);
        std::ranges::sort(byEnd, {}, &Interval::end);
        addLaunches(events, byEnd);
        for (const Interval& sync : trace_.syncs) {
            // The GPU's clock may be a little ahead of the CPU's.
            auto after = std::ranges::upper_bound(byEnd, sync.end + kLaunchLatency, {}, &Interval::end);
            while (after != byEnd.begin() && (*(after - 1))->launch >= sync.end) --after;
            if (after == byEnd.begin()) continue;
            const Time drained = (*(after - 1))->end;
            add(Kind::Sync, {drained >= sync.begin ? sync.begin : sync.end, sync.end}, 0, drained);
        }
    }

    /// A long wait for a loader's worker processes shows when they had the batch ready. A short one is the
    /// hand-over.
    void addBatches(const EventNames& names) {
        constexpr Time kMinWait = 2'000'000;
        for (const Work& scope : trace_.scopes) {
            const std::size_t step = indexAt(trace_.steps, scope.begin);
            if (scope.phase == Phase::Load &&
                scope.length() > std::max(kMinWait, periods_[step].length() / 20) &&
                names[scope.name].text.find("MultiProcessingDataLoader") != std::string::npos)
                add(Kind::Batch, scope, step);
        }
    }

  private:
    using Kind = Dependency::Kind;

    void add(Kind kind, Interval blocked, std::size_t index, Time cause = 0) {
        all_.push_back({kind, rank_, index, blocked, cause});
    }

    /// The end of the last computation that began before `time`, or `earliest`.
    Time computedUntil(Time time, Time earliest) const {
        const auto later = std::ranges::lower_bound(computing_.parts(), time, {}, &Interval::begin);
        return later == computing_.parts().begin() ? earliest : std::max(earliest, (later - 1)->end);
    }

    /// A rank needed a call when it ended, if the rank had stopped for it. A call that computation hid is
    /// needed by the next optimiser step at the latest.
    Interval needOf(Time previousEdge, Time end) const {
        if (const Time since = computedUntil(end, previousEdge); since <= end) return {since, end};
        const auto update = std::ranges::lower_bound(updates_, end);
        const Time stepEnd = computedUntil(periods_[indexAt(periods_, end)].end, end);
        const Time needed = update == updates_.end() ? stepEnd : std::min(*update, stepEnd);
        return {needed, needed};
    }

    /// Of the kernels that were queued in time, a sample is enough to keep a faster GPU behind its CPU.
    void addLaunches(const std::vector<const Work*>& byBegin, const std::vector<const Work*>& byEnd) {
        const Time sampling = periods_.back().length() / 100;
        Time previousEdge = trace_.extent().begin, sampled = previousEdge - sampling;
        auto ended = byEnd.begin();
        for (const Work* event : byBegin) {
            for (; ended != byEnd.end() && (*ended)->end <= event->begin; ++ended)
                previousEdge = std::max(previousEdge, (*ended)->end);
            const Time idleSince = computedUntil(event->begin, std::exchange(previousEdge, event->begin));
            if (!event->hasLaunch) continue;
            const Interval* sync = intervalAt(trace_.syncs, event->launch);
            const Time launch = sync && event->launch < sync->end ? sync->begin : event->launch;
            if (idleSince < event->begin && waitsForLaunch(idleSince, launch))
                add(Kind::Launch, {idleSince, std::min(event->begin, launch + kLaunchLatency)}, 0, launch);
            else if (launch >= sampled + sampling)
                add(Kind::Launch, {event->begin, event->begin}, 0, sampled = launch);
        }
    }

    const RankTrace& trace_;
    const std::vector<Interval> periods_;
    const std::size_t rank_;
    std::vector<Dependency>& all_;
    Coverage computing_;
    std::vector<Time> updates_;
};

}  // namespace

std::vector<Dependency> dependenciesOf(const TracedJob& job, const std::vector<TimeUse>& uses) {
    std::vector<Dependency> all;
    for (std::size_t rank = 0; rank < job.ranks.size(); ++rank) {
        RankDependencies own(job.ranks[rank], rank, all);
        own.addCalls();
        own.addBatches(job.names);
        if (uses[rank].knowsHost()) own.addLaunchesAndSyncs();
    }
    sortDependencies(all);
    return all;
}

}  // namespace rondo::profiler
