#include "engine/outside/live/timed_steps.h"

#include "engine/outside/profiler/call_reader.h"
#include "engine/outside/profiler/match_calls.h"

namespace rondo::live {

namespace {

using profiler::Comm;
using profiler::CommKind;
using profiler::Work;

class WatchedTraceBuilder {
  public:
    WatchedTraceBuilder(const RankProcess& process, Micros zero, profiler::EventNames& names)
        : process_(process), zero_(zero), names_(names) {
        trace_.header.rank = process.rank;
        trace_.header.worldSize = process.world;
        trace_.header.host = process.host;
    }

    void add(const RecordedStep& step, std::int64_t number) {
        trace_.steps.push_back({between(step.begin, step.end), number});
        std::vector<Micros> posts;
        for (const RecordedCall& call : step.detail->calls) {
            if (process_.membersOf(call).size() < 2 || !call.end || call.number == 0) continue;
            addCall(call);
            posts.push_back(call.begin);
        }
        std::ranges::sort(posts);
        const auto& marks = *step.detail->marks;
        const auto lastBackward =
            std::ranges::find(marks.rbegin(), marks.rend(), RankPhase::Backward, &StepDetail::Mark::phase);
        const Micros forwardEnd = lastBackward == marks.rend() ? step.begin : lastBackward->at;
        for (std::size_t next = 0; next <= marks.size(); ++next) {
            const auto [begin, phase] = next > 0 ? marks[next - 1] : StepDetail::Mark{step.begin, {}};
            const Micros end = next < marks.size() ? marks[next].at : step.end;
            if (phase == RankPhase::Wait) continue;
            Micros from = begin;
            for (auto post = std::ranges::upper_bound(posts, begin); post != posts.end() && *post < end;
                 ++post)
                addWork(std::exchange(from, *post), *post, phase, end <= forwardEnd);
            addWork(from, end, phase, end <= forwardEnd);
        }
    }

    profiler::RankTrace finish() {
        trace_.window = {trace_.steps.front().begin, trace_.steps.back().end};
        profiler::sortIntervals(trace_.comms);
        for (Comm& comm : trace_.comms) profiler::findBlockedTime(comm, trace_);
        return std::move(trace_);
    }

  private:
    profiler::Interval between(Micros begin, Micros end) const {
        return {1000 * (begin - zero_), 1000 * (end - zero_)};
    }

    void addCall(const RecordedCall& call) {
        Comm& comm = trace_.comms.emplace_back();
        static_cast<profiler::Interval&>(comm) = between(call.begin, *call.end);
        comm.launch = --comm.begin;  // before the work that follows it
        comm.kind = profiler::commKindIn(nameOf(call.kind));
        comm.name = names_.idOf(nameOf(call.kind));
        comm.group = names_.idOf(std::to_string(call.channel));
        comm.sequence = call.number;
        comm.groupSize = call.isMessage() ? 2 : std::ssize(process_.membersOf(call));
        comm.bytes = call.kind == CallKind::Barrier ? kNone : call.bytes;
        comm.file = call.site.file.empty() ? kNone : names_.idOf(call.site.file);
        comm.line = call.site.line;
        if (call.isMessage()) comm.messages.push_back({call.kind == CallKind::Send, call.peer});
    }

    /// The moments between two calls, or between a call and its wait, are no computation that could hide it.
    void addWork(Micros begin, Micros end, RankPhase phase, bool precedesBackward) {
        constexpr Micros kCallOverhead = 300;
        constexpr std::array kPhases{Phase::Other, Phase::Load, Phase::BackwardInput, Phase::Update};
        constexpr std::array kNames{"other code", "data loading", "backward pass", "optimiser step"};
        if (end <= begin) return;
        if (phase == RankPhase::Post)
            return trace_.scopes.push_back({between(begin, end), names_.idOf("posting a message")});
        const bool isForward = phase == RankPhase::Other && precedesBackward;
        const auto index = static_cast<std::size_t>(phase);
        Work work{between(begin, end),
                  names_.idOf(isForward ? "forward pass and other code" : kNames.at(index)),
                  isForward ? Phase::Forward : kPhases.at(index)};
        work.launch = work.begin;
        if (phase == RankPhase::Other && end - begin < kCallOverhead)
            trace_.scopes.push_back(work);
        else
            trace_.work.push_back(work);
    }

    const RankProcess& process_;
    const Micros zero_;
    profiler::EventNames& names_;
    profiler::RankTrace trace_;
};

}  // namespace

std::vector<StepRange> timedRanges(const Attempt& attempt, std::int64_t first) {
    constexpr std::int64_t kMaxSteps = 200;
    constexpr std::size_t kMaxEvents = 40'000, kMinSteps = 4;
    std::vector<StepRange> ranges;
    std::size_t events = 0;
    const auto& steps = attempt.reference().steps;
    for (auto next = std::make_reverse_iterator(steps.upper_bound(attempt.steps));
         next != steps.rend() && next->first >= first; ++next) {
        const std::int64_t number = next->first;
        bool isTimed = true, continues = !ranges.empty() && ranges.back().first == number + 1;
        std::size_t own = 0;
        for (const RankProcess* process : attempt.stepping) {
            const RecordedStep* step = process->step(number);
            isTimed = step && step->isTimed();
            if (!isTimed) break;
            continues = continues && step->end == process->step(number + 1)->begin;
            own += step->detail->calls.size() + step->detail->marks->size();
        }
        if (!isTimed) continue;
        if (!continues || ranges.back().count() == kMaxSteps ||
            (events + own > kMaxEvents && std::cmp_greater_equal(ranges.back().count(), kMinSteps))) {
            ranges.push_back({number, number});
            events = 0;
        }
        ranges.back().first = number;
        events += own;
    }
    std::ranges::reverse(ranges);
    return ranges;
}

profiler::TracedJob tracedJobOf(const Attempt& attempt, StepRange range, Micros zero) {
    constexpr Micros kMaxClockError = 3600 * kSecond;
    profiler::TracedJob job;
    job.worldSize = attempt.world();
    job.isWatched = true;
    for (const RankProcess* process : attempt.stepping) {
        const Micros ahead = process->step(range.first)->end - attempt.reference().step(range.first)->end;
        WatchedTraceBuilder builder(*process, zero + (std::abs(ahead) > kMaxClockError ? ahead : 0),
                                    job.names);
        for (std::int64_t number = range.first; number <= range.last; ++number)
            builder.add(*process->step(number), attempt.numberOf(number));
        job.ranks.push_back(builder.finish());
    }
    profiler::matchCalls(job, true);
    return job;
}

}  // namespace rondo::live
