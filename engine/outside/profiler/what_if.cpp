#include "engine/outside/profiler/what_if.h"

#include <cmath>
#include <cstdlib>
#include <map>
#include <numeric>

#include "engine/base/plain_number.h"
#include "engine/base/typed_input.h"

namespace rondo::profiler {

namespace {

Time scaled(Time time, double factor) {
    return std::llround(static_cast<double>(time) * factor);
}

/// Maps a rank's measured times to those of a replay. Between two anchors, the rank does its own work.
class TimeWarp {
  public:
    TimeWarp(const RankTrace& trace, double speed)
        : saving_(1 - 1 / speed), anchors_{{trace.window.begin, trace.window.begin}} {
        if (speed == 1) return;
        for (const Work& work : trace.work)
            if (!work.hostBound || speed < 1) onDevice_.add(work);
        for (const Interval& part : onDevice_.parts()) sums_.push_back(sums_.back() + part.length());
    }

    Time operator()(Time measured) const {
        const auto next = std::ranges::upper_bound(anchors_, measured, {}, &Anchor::measured);
        if (next == anchors_.begin()) return measured;
        const Anchor& last = *(next - 1);
        const Time saved = scaled(deviceTimeUntil(measured) - deviceTimeUntil(last.measured), saving_);
        const Time replayed = last.replayed + scaled(measured - last.measured - saved, last.pace);
        return next == anchors_.end() ? replayed : std::min(replayed, next->replayed);
    }
    // These two must be called in the order of measured time.
    void setPace(Time from, double pace) { anchors_.push_back({from, (*this)(from), pace}); }
    /// The rank, which was `blocked` in the measurement, continues at `until` at the earliest.
    void block(Interval blocked, Time until) {
        anchors_.push_back({blocked.end, std::max((*this)(blocked.begin), until), anchors_.back().pace});
    }

  private:
    struct Anchor {
        Time measured, replayed;
        double pace = 1;
    };
    Time deviceTimeUntil(Time time) const {
        const auto& parts = onDevice_.parts();
        const auto next = std::ranges::upper_bound(parts, time, {}, &Interval::end);
        return sums_[static_cast<std::size_t>(next - parts.begin())] +
               (next == parts.end() ? 0 : std::max<Time>(0, time - next->begin));
    }

    double saving_;
    std::vector<Anchor> anchors_;
    Coverage onDevice_;
    std::vector<Time> sums_{0};  ///< of the parts before each one
};

/// Every dependency points forward in measured time, so one pass in that order replays the job.
class Replay {
  public:
    struct Call : Interval {
        Time transfer = 0;
    };
    /// A stretch of one phase in a step. The gaps between phases count as Load.
    struct Piece {
        Time begin;
        std::size_t step;
        Phase phase;
    };
    using ByPhase = std::array<double, kPhases>;
    struct RankState {
        TimeWarp warp;
        std::vector<Call> calls;
        std::vector<Piece> pieces = {};
        std::vector<ByPhase> ownSeconds = {}, pace = {};      ///< by step
        std::map<std::uint64_t, std::size_t> lastEnded = {};  ///< calls, by stream
        Time linkFree = 0, measuredLinkFree = 0;

        double& ownSecondsOf(const Piece& piece) {
            return ownSeconds[piece.step][static_cast<std::size_t>(piece.phase)];
        }
    };

    Replay(const TracedJob& job, const WhatIf& change) : job_(job), change_(change) {
        for (std::size_t rank = 0; rank < job.ranks.size(); ++rank) addPointsOf(rank);
        if (change.noStraggler) findPaces();
        std::ranges::stable_sort(points_, {},
                                 [](const Point& point) { return std::pair(point.time, point.kind); });
        for (const Point& point : points_) play(point);
    }
    const RankState& operator[](std::size_t rank) const { return ranks_[rank]; }

  private:
    struct Point {
        Time time;
        enum class Kind { End, Need, Pace, Begin } kind;
        std::size_t rank, index;  ///< of a call or piece
        Time blockedSince = 0;    ///< of a Need
    };
    using Kind = Point::Kind;
    static constexpr Time kMaxLatency = 20'000, kLaunchGap = 20'000;

    void addPointsOf(std::size_t rank) {
        const RankTrace& trace = job_.ranks[rank];
        RankState& state = ranks_.emplace_back(
            RankState{TimeWarp(trace, change_.speed), std::vector<Call>(trace.comms.size())});
        state.linkFree = state.measuredLinkFree = trace.window.begin;
        // On a GPU, a step begins when the kernels of the earlier steps have ended.
        std::vector<Time> starts(trace.steps.size() + 1, trace.window.begin), updates;
        Coverage busy;
        for (const Work& work : trace.work) {
            busy.add(work);
            if (work.phase == Phase::Update) updates.push_back(work.begin);
            starts[static_cast<std::size_t>(work.step) + 1] = work.end;
        }
        starts.back() = trace.window.end;
        for (std::size_t step = 1; step < starts.size(); ++step)
            starts[step] = std::max(starts[step], starts[step - 1]);
        cutIntoPieces(trace, state);
        addCallsOf(rank, busy, starts, updates);
    }

    static void cutIntoPieces(const RankTrace& trace, RankState& state) {
        auto& pieces = state.pieces = {{trace.window.begin, 0, Phase::Load}};
        Time end = trace.window.begin;
        for (const Work& work : trace.work) {
            const auto step = static_cast<std::size_t>(work.step);
            if (work.end > end && (step != pieces.back().step || work.phase != pieces.back().phase))
                pieces.insert(pieces.end(),
                              {{end, step, Phase::Load}, {std::max(end, work.begin), step, work.phase}});
            end = std::max(end, work.end);
        }
        state.ownSeconds.resize(trace.steps.size());
        end = trace.window.end;
        for (auto piece = pieces.rbegin(); piece != pieces.rend(); ++piece)
            state.ownSecondsOf(*piece) += toSeconds(std::exchange(end, piece->begin) - piece->begin);
    }

    /// A rank needed a call when it ended, if the rank had stopped for it. A call that computation hid is
    /// needed by the next optimiser step at the latest.
    void addCallsOf(std::size_t rank, const Coverage& busy, const std::vector<Time>& starts,
                    const std::vector<Time>& updates) {
        const auto& comms = job_.ranks[rank].comms;
        std::vector<Point> own;
        for (std::size_t index = 0; index < comms.size(); ++index) {
            own.push_back({comms[index].begin, Kind::Begin, rank, index});
            own.push_back({std::max(comms[index].end, comms[index].begin + 1), Kind::End, rank, index});
            latency_ = std::min(latency_, comms[index].transfer);
        }
        std::ranges::stable_sort(own, {},
                                 [](const Point& point) { return std::pair(point.time, point.kind); });
        Time previous = starts.front();
        for (const Point& point : own) {
            points_.push_back(point);
            Time since = std::exchange(previous, point.time);
            if (point.kind == Kind::Begin) continue;
            const auto later = std::ranges::lower_bound(busy.parts(), point.time, {}, &Interval::begin);
            if (later != busy.parts().begin()) since = std::max(since, (later - 1)->end);
            const auto stepEnd = std::lower_bound(starts.begin() + 1, starts.end() - 1, point.time);
            if (since <= point.time) {
                points_.push_back({point.time, Kind::Need, rank, point.index, since});
                RankState& state = ranks_[rank];
                state.ownSecondsOf(*(std::ranges::upper_bound(state.pieces, since, {}, &Piece::begin) - 1)) -=
                    toSeconds(point.time - since);
                continue;
            }
            const auto update = std::ranges::lower_bound(updates, point.time);
            const Time needed = update == updates.end() ? *stepEnd : std::min(*update, *stepEnd);
            points_.push_back({needed, Kind::Need, rank, point.index, needed});
        }
    }

    void findPaces() {
        std::map<std::int64_t, std::vector<ByPhase*>> byStep;
        for (std::size_t rank = 0; rank < ranks_.size(); ++rank) {
            RankState& state = ranks_[rank];
            state.pace = state.ownSeconds;
            for (std::size_t step = 0; step < state.pace.size(); ++step)
                byStep[job_.ranks[rank].steps[step].number].push_back(&state.pace[step]);
            for (std::size_t piece = 0; piece < state.pieces.size(); ++piece)
                points_.push_back({state.pieces[piece].begin, Kind::Pace, rank, piece});
        }
        for (const auto& entry : byStep) turnIntoPaces(entry.second);
    }

    /// Replaces the ranks' times in one step by factors. A rank loses the time by which it exceeds the median
    /// rank, in the phases in which it is slow.
    static void turnIntoPaces(const std::vector<ByPhase*>& ranks) {
        const auto sumOf = [](const ByPhase& times) {
            return std::accumulate(times.begin(), times.end(), 0.0);
        };
        const auto medianOf = [&](const auto& figure) {
            std::vector<double> all(ranks.size());
            std::ranges::transform(ranks, all.begin(), [&](const ByPhase* times) { return figure(*times); });
            return lowerMedian(all);
        };
        const double medianSum = medianOf(sumOf);
        ByPhase medians{}, excess{};
        for (std::size_t phase = 0; phase < medians.size(); ++phase)
            medians[phase] = std::max(0.0, medianOf([phase](const ByPhase& times) { return times[phase]; }));
        for (ByPhase* times : ranks) {
            std::ranges::transform(*times, medians, excess.begin(),
                                   [](double own, double median) { return std::max(0.0, own - median); });
            const double removed =
                sumOf(excess) > 0 ? std::clamp((sumOf(*times) - medianSum) / sumOf(excess), 0.0, 1.0) : 0;
            std::ranges::transform(*times, excess, times->begin(), [removed](double own, double extra) {
                return extra > 0 ? 1 - removed * extra / own : 1;
            });
        }
    }

    void play(const Point& point) {
        RankState& state = ranks_[point.rank];
        switch (point.kind) {
            case Kind::Begin:
                return begin(point);
            case Kind::End:
                return end(point);
            case Kind::Need:
                return state.warp.block({point.blockedSince, point.time}, state.calls[point.index].end);
            case Kind::Pace:
                break;
        }
        const Piece& piece = state.pieces[point.index];
        state.warp.setPace(point.time, state.pace[piece.step][static_cast<std::size_t>(piece.phase)]);
    }

    void begin(const Point& point) {
        RankState& state = ranks_[point.rank];
        const Comm& comm = job_.commOf({point.rank, point.index});
        Time& begin = state.calls[point.index].begin = state.warp(comm.begin);
        const auto previous = state.lastEnded.find(comm.stream);
        if (previous == state.lastEnded.end()) return;
        const Time gap = comm.begin - job_.commOf({point.rank, previous->second}).end,
                   streamFree = state.calls[previous->second].end;
        const bool wasQueued = gap < kLaunchGap;
        begin = wasQueued ? std::max(state.warp(comm.ready), streamFree + gap) : std::max(begin, streamFree);
    }

    void end(const Point& point) {
        RankState& state = ranks_[point.rank];
        const Comm& comm = job_.commOf({point.rank, point.index});
        Call& call = state.calls[point.index];
        Time measuredArrival = comm.begin, arrival = call.begin;
        if (const Match* match = job_.matchOf(comm))
            for (const Match::Member member : match->members) {
                if (job_.commOf(member).begin >= comm.end)
                    continue;  // a buffered send does not wait for its receive
                measuredArrival = std::max(measuredArrival, job_.commOf(member).begin);
                arrival = std::max(arrival, ranks_[member.rank].calls[member.comm].begin);
            }
        const Time measured =
            comm.end - std::max(measuredArrival, change_.overlap ? std::min(state.measuredLinkFree, comm.end)
                                                                 : measuredArrival);
        const Time latency = std::min(latency_, measured);
        call.transfer = latency + scaled(measured - latency, 1 / change_.bandwidth);
        call.end =
            change_.overlap ? std::max(arrival, state.linkFree + call.transfer) : arrival + call.transfer;
        state.linkFree = call.end;
        state.measuredLinkFree = comm.end;
        state.lastEnded[comm.stream] = point.index;
    }

    const TracedJob& job_;
    const WhatIf change_;
    std::vector<RankState> ranks_;
    std::vector<Point> points_;
    Time latency_ = kMaxLatency;  ///< the part of a transfer that more bandwidth does not shorten
};

double meanStepOf(const TracedJob& job, FunctionRef<double(std::size_t rank)> factor) {
    double seconds = 0, count = 0;
    for (std::size_t rank = 0; rank < job.ranks.size(); ++rank) {
        for (const Interval& step : job.ranks[rank].steps) seconds += toSeconds(step.length()) * factor(rank);
        count += static_cast<double>(job.ranks[rank].steps.size());
    }
    return seconds / count;
}

}  // namespace

Result<WhatIf> WhatIf::parse(const std::vector<std::string>& changes) {
    WhatIf all;
    for (const std::string& change : changes) {
        const std::size_t equals = change.find('=');
        const std::string name = change.substr(0, equals);
        const TypedNumber typed = typedNumber(change.substr(equals + 1), false);
        const double factor = typed.sure() ? std::strtod(typed.plain.c_str(), nullptr) : 0;
        const bool hasFactor = factor >= 0.001 && factor <= 1e6;
        if (sameName(change, "no_straggler"))
            all.noStraggler = true;
        else if (sameName(change, "overlap"))
            all.overlap = true;
        else if (hasFactor && sameName(name, "bandwidth"))
            all.bandwidth = factor;
        else if (hasFactor && sameName(name, "speed"))
            all.speed = factor;
        else
            return Problem{"--what-if", change +
                                            ", expected no_straggler, overlap, bandwidth=FACTOR or "
                                            "speed=FACTOR, with a factor from 0.001 to 1000000"};
    }
    return all;
}

double meanStepSeconds(const TracedJob& job) {
    return meanStepOf(job, [](std::size_t) { return 1.0; });
}

WhatIfEstimate estimate(const TracedJob& job, const WhatIf& change) {
    WhatIfEstimate result;
    const auto name = [&](bool applies, const std::string& option, const std::string& title) {
        if (!applies) return;
        result.change += (result.change.empty() ? "" : " ") + option;
        result.title += (result.title.empty() ? "" : " + ") + title;
    };
    name(change.noStraggler, "no_straggler", "No straggler");
    name(change.overlap, "overlap", "Perfect overlap");
    name(change.bandwidth != 1, "bandwidth=" + plainNumber(change.bandwidth),
         plainNumber(change.bandwidth) + "× the bandwidth");
    name(change.speed != 1, "speed=" + plainNumber(change.speed),
         plainNumber(change.speed) + "× the device speed");
    name(result.change.empty(), "speed=1", "Unchanged");

    // The CPU's steps may run ahead of the GPU, so they change in proportion to the whole trace.
    const Replay replay(job, change);
    result.stepSeconds = meanStepOf(job, [&](std::size_t rank) {
        const RankTrace& trace = job.ranks[rank];
        const Interval all{std::min(trace.window.begin, trace.steps.front().begin),
                           std::max(trace.window.end, trace.steps.back().end)};
        return all.length() > 0 ? toSeconds(replay[rank].warp(all.end) - all.begin) / toSeconds(all.length())
                                : 1;
    });
    return result;
}

void applyWhatIf(TracedJob& job, const WhatIf& change) {
    const Replay replay(job, change);
    for (std::size_t rank = 0; rank < job.ranks.size(); ++rank) {
        job.ranks[rank].retime(replay[rank].warp);
        for (std::size_t index = 0; index < replay[rank].calls.size(); ++index) {
            const Replay::Call& call = replay[rank].calls[index];
            Comm& comm = job.ranks[rank].comms[index];
            comm.begin = std::min(call.begin, call.end - call.transfer);
            comm.end = call.end;
            comm.transfer = call.transfer;
        }
    }
    for (Match& match : job.matches)
        match.last = std::ranges::max(match.members, {}, [&](Match::Member member) {
                         return job.commOf(member).begin;
                     }).rank;
}

}  // namespace rondo::profiler
