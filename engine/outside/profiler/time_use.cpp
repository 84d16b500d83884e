#include "engine/outside/profiler/time_use.h"

#include <numeric>

namespace rondo::profiler {

namespace {

Use useOf(Phase phase, bool onGpu) {
    if (phase == Phase::Load && !onGpu) return Use::Loading;
    return phase == Phase::Forward         ? Use::Forward
           : phase == Phase::BackwardInput ? Use::Backward
           : phase == Phase::Update        ? Use::Update
                                           : Use::OtherCompute;
}

/// Cuts `whole` at the edges of sorted, disjoint intervals. Each part comes with the one that it lies in, or
/// null.
template <class Item>
void cutAt(const std::vector<Item>& sorted, Interval whole, const auto& visit) {
    auto next = std::ranges::upper_bound(sorted, whole.begin, {}, &Interval::end);
    while (whole.length() > 0) {
        const Item* inside = next != sorted.end() && next->begin <= whole.begin ? &*next++ : nullptr;
        const Time end = std::min(whole.end, inside                 ? inside->end
                                             : next == sorted.end() ? whole.end
                                                                    : next->begin);
        if (end > whole.begin) visit(Interval{std::exchange(whole.begin, end), end}, inside);
    }
}

/// Adds the parts of the sorted `items` that are still free, which are then taken.
void fillFree(Coverage& taken, const std::vector<Segment>& items, std::deque<Segment>& segments) {
    Coverage added;
    for (const Segment& item : items)
        taken.forEachGap(added.add(item), [&](Interval part) {
            segments.push_back({part, item.event, item.use});
        });
    taken.unite(added);
}

/// `headStart` is taken from the earliest waits.
Track trackOf(std::deque<Segment> segments, const std::vector<Interval>& steps, Time headStart) {
    sortIntervals(segments);
    Track track{{}, std::vector<ByUse>(steps.size())};
    for (; !segments.empty(); segments.pop_front()) {
        const Segment& whole = segments.front();
        cutAt(steps, whole, [&](Interval part, const Interval* step) {
            const auto index = step ? static_cast<std::int32_t>(step - steps.data()) : kNone;
            track.segments.push_back({part, whole.event, whole.use, index});
            if (!step) return;
            const Time starting = whole.use > Use::Transfer ? std::min(headStart, part.length()) : 0;
            headStart -= starting;
            ByUse& seconds = track.steps[static_cast<std::size_t>(index)];
            seconds.of(Use::Starting) += toSeconds(starting);
            seconds.of(whole.use) += toSeconds(part.length() - starting);
        });
    }
    return track;
}

class TimeUseBuilder {
  public:
    TimeUseBuilder(const TracedJob& job, const RankTrace& trace) : job_(job), trace_(trace) {}

    TimeUse build(Time headStart) {
        for (const Work& work : trace_.work)
            segments_.push_back({busy_.add(work), &work, useOf(work.phase, trace_.onGpu)});
        addCalls();
        std::vector<Segment> copies;
        for (const Work& copy : trace_.copies) copies.push_back({copy, &copy, Use::Copying});
        fillFree(busy_, copies, segments_);
        if (trace_.onGpu)
            addGapsOfGpu();
        else
            busy_.forEachGap(trace_.extent(), [this](Interval gap) { addHostWork(gap); });
        use_.device = trackOf(std::exchange(segments_, {}), trace_.periods(), headStart);
        // The CPU's waits for Gloo are not recorded.
        if (!trace_.syncs.empty() && std::ranges::all_of(trace_.comms, &Comm::onGpu)) {
            cutAt(trace_.syncs, trace_.extent(), [this](Interval part, const Interval* sync) {
                if (!sync) addHostWork(part);
            });
            use_.host = trackOf(std::move(segments_), {trace_.steps.begin(), trace_.steps.end()}, 0);
        }
        return std::move(use_);
    }

  private:
    void addCalls() {
        const Time computing = busy_.length();
        Coverage communicating;
        for (const bool waits : {false, true}) {
            std::vector<Segment> parts, blocking;
            for (const Comm& comm : trace_.comms) {
                const Time arrived = comm.end - comm.transfer;
                Segment part = waits ? Segment{{comm.begin, arrived}, &comm, Use::Waiting}
                                     : Segment{{arrived, comm.end},
                                               &comm,
                                               job_.isSeparated(comm) ? Use::Transfer : Use::Unmatched};
                parts.push_back(part);
                part.begin = std::max(part.begin, comm.blocksFrom);
                if (part.length() > 0) blocking.push_back(part);
            }
            sortIntervals(parts);
            sortIntervals(blocking);
            fillFree(communicating, parts, use_.calls);
            fillFree(busy_, blocking, segments_);
        }
        sortIntervals(use_.calls);
        if (communicating.length() > 0)
            use_.overlap = 1 - toSeconds(busy_.length() - computing) / toSeconds(communicating.length());
    }

    /// Without a GPU, an annotated block counts as computation only within a known phase.
    void addHostWork(Interval time, Use otherwise = Use::Host) {
        cutAt(trace_.scopes, time, [&](Interval part, const Work* scope) {
            const bool counts =
                scope && (trace_.onGpu ? scope->phase == Phase::Load
                                       : scope->phase != Phase::Other || !scope->isNamedBlock);
            segments_.push_back({part, scope, counts ? useOf(scope->phase, false) : otherwise});
        });
    }

    /// A gap is the CPU's only while nothing is queued, and the CPU is not waiting for the GPU itself.
    void addGapsOfGpu() {
        std::vector<Interval>
            queued;  // from the earliest launch of any event that begins at the end or later
        trace_.forEachEvent([&](const Work& event) { queued.push_back({event.launch, event.begin}); });
        std::ranges::sort(queued, {}, &Interval::end);
        for (std::size_t i = queued.size(); i-- > 1;)
            queued[i - 1].begin = std::min(queued[i - 1].begin, queued[i].begin);
        const Use ofHost = trace_.lacksKernels || trace_.header.truncated ? Use::Unrecorded : Use::Host;
        busy_.forEachGap(trace_.extent(), [&](Interval gap) {
            const auto next = std::ranges::lower_bound(queued, gap.end, {}, &Interval::end);
            const Time launch = next == queued.end() ? gap.end : next->begin;
            const Time fed =
                waitsForLaunch(gap.begin, launch) ? std::min(gap.end, launch + kLaunchLatency) : gap.begin;
            cutAt(trace_.syncs, {gap.begin, fed}, [&](Interval part, const Interval* sync) {
                if (sync && part.length() > kLaunchLatency)
                    segments_.push_back({part, nullptr, Use::Unrecorded});
                else
                    addHostWork(part, ofHost);
            });
            if (gap.end - fed > kLaunchLatency / 5)
                segments_.push_back({{fed, gap.end}, nullptr, Use::Unrecorded});
        });
    }

    const TracedJob& job_;
    const RankTrace& trace_;
    Coverage busy_;
    std::deque<Segment> segments_;
    TimeUse use_;
};

}  // namespace

double ByUse::sumBefore(Use end) const {
    return std::accumulate(begin(), begin() + static_cast<std::ptrdiff_t>(end), 0.0);
}

std::vector<TimeUse> timeUseOf(const TracedJob& job) {
    const std::vector<Interval> steps = job.steps();
    std::vector<TimeUse> uses;
    uses.reserve(job.ranks.size());
    for (const RankTrace& trace : job.ranks)
        uses.push_back(TimeUseBuilder(job, trace).build(headStartOf(trace, steps)));
    return uses;
}

}  // namespace rondo::profiler
