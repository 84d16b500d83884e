#include "engine/outside/profiler/replay.h"

#include <cmath>
#include <map>
#include <set>

namespace rondo::profiler {

namespace {

Time scaled(Time time, double factor) {
    return std::llround(static_cast<double>(time) * factor);
}

/// Maps a track's measured times to those of a replay. Between two anchors, it does its own work.
class TimeWarp {
  public:
    /// Each of the track's segments takes `factor` times as long. `start` stays in place.
    TimeWarp(const Track& track, Time start, FunctionRef<double(const Segment&)> factor)
        : anchors_{{start, start}} {
        for (const Segment& segment : track.segments) {
            const Time saved = segment.length() - scaled(segment.length(), factor(segment));
            if (saved != 0)
                changed_.push_back({&segment, saved + (changed_.empty() ? 0 : changed_.back().savedAtEnd)});
        }
    }

    Time operator()(Time measured) const {
        const auto next = std::ranges::upper_bound(anchors_, measured, {}, &Anchor::measured);
        if (next == anchors_.begin()) return measured;
        const Anchor& last = *(next - 1);
        const Time replayed =
            last.replayed + measured - last.measured - (savedUntil(measured) - savedUntil(last.measured));
        return next == anchors_.end() ? replayed : std::min(replayed, next->replayed);
    }
    /// The track, which was `blocked` in the measurement, continues at `until` at the earliest.
    void block(Interval blocked, Time until) {
        const Time known = anchors_.back().measured, reached = (*this)(std::max(blocked.begin, known));
        if (blocked.end >= known && (blocked.length() > 0 || until > reached))
            anchors_.push_back({blocked.end, std::max(reached, until)});
    }

  private:
    struct Anchor {
        Time measured, replayed;
    };
    struct Changed {
        const Segment* segment;
        Time savedAtEnd;
    };
    Time savedUntil(Time time) const {
        const auto next =
            std::ranges::upper_bound(changed_, time, {}, [](const Changed& one) { return one.segment->end; });
        const Time before = next == changed_.begin() ? 0 : (next - 1)->savedAtEnd;
        if (next == changed_.end() || time <= next->segment->begin) return before;
        return before + scaled(next->savedAtEnd - before,
                               toSeconds(time - next->segment->begin) / toSeconds(next->segment->length()));
    }

    std::vector<Anchor> anchors_;
    std::deque<Changed> changed_;
};

class Replay {
  public:
    struct Call : Interval {
        Time transfer = 0;
        std::size_t awaited = 0;
    };
    struct RankState {
        TimeWarp device;
        std::optional<TimeWarp> ownHost;
        std::vector<Call> calls;
        Time linkFree = 0, measuredLinkFree = 0;
        std::map<std::uint64_t, std::size_t> lastEnded = {};  ///< calls, by stream
        std::set<std::size_t> starvedSteps = {};              ///< that waited for the loader's workers

        TimeWarp& host() { return ownHost ? *ownHost : device; }
    };

    Replay(const JobModel& model, const WhatIf& change)
        : model_(model),
          job_(model.job),
          change_(change),
          measuredStep_(meanSeconds(model.steps)),
          arrivals_(job_.matches.size()) {
        ranks_.reserve(job_.ranks.size());
        for (std::size_t rank = 0; rank < job_.ranks.size(); ++rank) addRank(rank);
        for (const Dependency& dependency : model.dependencies) play(dependency);
    }
    RankState& operator[](std::size_t rank) { return ranks_[rank]; }

    double stepSeconds() {
        std::vector<std::vector<Interval>> periods;
        double shortest = 0;
        for (std::size_t rank = 0; rank < ranks_.size(); ++rank) {
            periods.push_back(job_.ranks[rank].periods(ranks_[rank].device, ranks_[rank].host()));
            shortest = std::max(shortest, shortestSustainedStep(rank));
        }
        return std::max(meanSeconds(commonSteps(periods)), shortest);
    }

  private:
    using Kind = Dependency::Kind;
    /// The latest begin among some calls.
    struct Arrival {
        Time measured = std::numeric_limits<Time>::min(), replayed = measured;
        std::size_t rank = 0;
    };
    static constexpr Time kMaxLatency = 20'000, kLaunchGap = 20'000;

    double loadingFactor() const { return change_.noLoading ? 0 : 1 / change_.loading; }

    bool keepsUp(std::size_t rank) const {
        return change_.noStraggler &&
               (change_.stragglers.empty() || std::ranges::binary_search(change_.stragglers, rank));
    }

    /// What remains of a use's time in a whole step without the rank's excess.
    double paceOf(std::size_t rank, bool onHost, std::size_t step, Use use) const {
        const double excess =
            keepsUp(rank) ? (onHost ? model_.hostExcess : model_.deviceExcess)[rank][step].of(use) : 0;
        const TimeUse& own = model_.uses[rank];
        return excess > 0 ? 1 - excess / (onHost ? own.host : own.device).steps[step].of(use) : 1;
    }

    double factorOf(std::size_t rank, bool onHost, const Segment& segment) const {
        const Use use = segment.use;
        const double pace = segment.step == kNone || !keepsUp(rank) ? 1
                            : onHost ? paceOf(rank, true, static_cast<std::size_t>(segment.step), use)
                                     : model_.devicePace.of(rank, segment);
        if (use < Use::Loading) return segment.event->isPython ? pace : pace / change_.speed;
        return use == Use::Loading                         ? pace * loadingFactor()
               : use == Use::Host && change_.noCpuOverhead ? 0
                                                           : pace;
    }

    void addRank(std::size_t rank) {
        const RankTrace& trace = job_.ranks[rank];
        const TimeUse& use = model_.uses[rank];
        const auto warpOf = [&](bool onHost) {
            return TimeWarp(onHost ? use.host : use.device, trace.extent().begin,
                            [&](const Segment& segment) { return factorOf(rank, onHost, segment); });
        };
        ranks_.push_back({warpOf(false), use.knowsHost() ? std::optional(warpOf(true)) : std::nullopt,
                          std::vector<Call>(trace.comms.size()), trace.extent().begin, trace.extent().begin});
        for (const Comm& comm : trace.comms) latency_ = std::min(latency_, comm.transfer);
    }

    /// A few steps can live on a queue of kernels or batches, but a job cannot outrun its CPU or its loader.
    double shortestSustainedStep(std::size_t rank) const {
        const double measured = measuredStep_;
        const std::vector<ByUse>& steps = model_.uses[rank].host.steps;
        double host = 0;
        for (std::size_t step = 0;
             job_.ranks[rank].backlogEnd && !change_.noCpuOverhead && step < steps.size(); ++step)
            host += steps[step].of(Use::Host) * paceOf(rank, true, step, Use::Host) /
                    static_cast<double>(steps.size());
        const bool isStarved =
            ranks_[rank].starvedSteps.size() >= std::min<std::size_t>(2, model_.steps.size());
        const auto& markers = job_.ranks[rank].steps;
        const double loader =
            isStarved ? std::min(measured, meanSeconds({markers.begin(), markers.end()})) : 0;
        return std::max(std::min(host, measured), loader * loadingFactor());
    }

    void play(const Dependency& next) {
        RankState& state = ranks_[next.rank];
        const Time delay = next.blocked.length() > 0 ? next.blocked.end - next.cause : 0;
        switch (next.kind) {
            case Kind::CallBegin:
                return begin({next.rank, next.index});
            case Kind::CallEnd:
                return end({next.rank, next.index});
            case Kind::Need:
                return state.device.block(next.blocked, state.calls[next.index].end);
            case Kind::Sync:
                return state.host().block(next.blocked, state.device(next.cause) + delay);
            case Kind::Launch:
                return state.device.block(next.blocked, state.host()(next.cause) + delay);
            case Kind::Batch:
                return awaitBatch(next);
        }
    }

    /// The workers keep their own pace, unless it is what makes this rank a straggler.
    void awaitBatch(const Dependency& batch) {
        RankState& state = ranks_[batch.rank];
        if (paceOf(batch.rank, state.ownHost.has_value(), batch.index, Use::Loading) < 0.8) return;
        // A moderate wait may be no more than unpacking the batch, which must not hide another cause.
        const bool removesCause = change_.noStraggler || change_.noTransfers || change_.noCpuOverhead;
        if (removesCause && toSeconds(batch.blocked.length()) < 0.2 * measuredStep_) return;
        const Time start = job_.ranks[batch.rank].extent().begin;
        state.host().block(batch.blocked, start + scaled(batch.blocked.end - start, loadingFactor()));
        state.starvedSteps.insert(batch.index);
    }

    void begin(Match::Member own) {
        RankState& state = ranks_[own.rank];
        const Comm& comm = job_.commOf(own);
        Time& begin = state.calls[own.comm].begin = state.device(comm.begin);
        const auto previous = state.lastEnded.find(comm.stream);
        if (previous != state.lastEnded.end()) {
            const Time gap = comm.begin - job_.commOf({own.rank, previous->second}).end,
                       streamFree = state.calls[previous->second].end;
            const bool wasQueued = gap < kLaunchGap;
            begin = wasQueued ? std::max(state.device(comm.ready), streamFree + gap)
                              : std::max(begin, streamFree);
        }
        if (comm.match != kNone) include(own, arrivals_[static_cast<std::size_t>(comm.match)]);
    }

    void include(Match::Member member, Arrival& arrival) const {
        const Time begin = ranks_[member.rank].calls[member.comm].begin;
        arrival = {std::max(arrival.measured, job_.commOf(member).begin), std::max(arrival.replayed, begin),
                   begin > arrival.replayed ? member.rank : arrival.rank};
    }

    Arrival arrivalFor(Match::Member own) const {
        const Comm& comm = job_.commOf(own);
        const Match* match = job_.matchOf(comm);
        if (match && comm.messages.empty()) return arrivals_[static_cast<std::size_t>(comm.match)];
        Arrival arrival;
        include(own, arrival);
        if (!match) return arrival;
        for (const Match::Member member : match->members)
            if (comm.dependsOn(job_.commOf(member), job_.ranks[member.rank].header.rank))
                include(member, arrival);
        return arrival;
    }

    void end(Match::Member own) {
        RankState& state = ranks_[own.rank];
        const Comm& comm = job_.commOf(own);
        Call& call = state.calls[own.comm];
        const auto [measuredArrival, arrival, awaited] = arrivalFor(own);
        call.awaited = awaited;
        const Time measured =
            comm.end - std::max(measuredArrival, change_.overlap ? std::min(state.measuredLinkFree, comm.end)
                                                                 : measuredArrival);
        const Time latency = std::min(latency_, measured);
        call.transfer = change_.noTransfers ? 0 : latency + scaled(measured - latency, 1 / change_.bandwidth);
        call.end =
            change_.overlap ? std::max(arrival, state.linkFree + call.transfer) : arrival + call.transfer;
        state.linkFree = call.end;
        state.measuredLinkFree = comm.end;
        if (comm.onGpu || !isPointToPoint(comm.kind)) state.lastEnded[comm.stream] = own.comm;
    }

    const JobModel& model_;
    const TracedJob& job_;
    const WhatIf& change_;
    const double measuredStep_;
    std::vector<Arrival> arrivals_;  ///< by match, of the members that have begun so far
    std::vector<RankState> ranks_;
    Time latency_ = kMaxLatency;  ///< the part of a transfer that more bandwidth does not shorten
};

}  // namespace

JobModel::JobModel(const TracedJob& traced)
    : job(traced),
      steps(job.steps()),
      uses(timeUseOf(job)),
      deviceExcess(excessOf(job, uses, &TimeUse::device)),
      hostExcess(excessOf(job, uses, &TimeUse::host)),
      devicePace(job, uses),
      dependencies(dependenciesOf(job, uses)) {}

double JobModel::stepSecondsWith(const WhatIf& change) const {
    for (const auto& [earlier, seconds] : known_)
        if (earlier == change) return seconds;
    return known_.emplace_back(change, Replay(*this, change).stepSeconds()).second;
}

double JobModel::gainOf(const WhatIf& change) const {
    const double measured = meanSeconds(steps);
    return measured > 0 ? std::max(0.0, 1 - stepSecondsWith(change) / measured) : 0;
}

double applyWhatIf(TracedJob& job, const WhatIf& change) {
    const JobModel model(job);
    Replay replay(model, change);
    const double seconds = replay.stepSeconds();
    for (std::size_t rank = 0; rank < job.ranks.size(); ++rank) {
        job.ranks[rank].retime(replay[rank].device, replay[rank].host());
        for (std::size_t index = 0; index < replay[rank].calls.size(); ++index) {
            const Replay::Call& call = replay[rank].calls[index];
            Comm& comm = job.commOf({rank, index});
            const bool wasOpen = comm.isOpenSend();
            comm.begin = std::min(call.begin, call.end - call.transfer);
            comm.end = call.end;
            comm.transfer = call.transfer;
            comm.awaited = call.awaited;
            if (!wasOpen) comm.blocksFrom = comm.begin;
        }
    }
    for (Match& match : job.matches)
        match.last = std::ranges::max(match.members, {}, [&](Match::Member member) {
                         return job.commOf(member).begin;
                     }).rank;
    return seconds;
}

}  // namespace rondo::profiler
