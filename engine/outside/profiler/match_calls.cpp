#include "engine/outside/profiler/match_calls.h"

#include <map>
#include <set>
#include <tuple>

#include "engine/base/quantity.h"
#include "engine/outside/profiler/match_by_time.h"

namespace rondo::profiler {

namespace {

using Member = Match::Member;

/// Calls that occur in the same order on all their ranks.
struct Series {
    NameId group = kNone;
    CommKind kind = CommKind::Unknown;
    std::int64_t step = kNone, sequence = kNone, sender = kNone, receiver = kNone;
    auto key() const { return std::tie(group, kind, step, sequence, sender, receiver); }
    bool operator<(const Series& other) const { return key() < other.key(); }
};

std::vector<Series> seriesOf(const RankTrace& trace, const Comm& comm, bool numbersMessages) {
    if (comm.precedesTrace) return {};
    const std::int64_t step = numbersMessages ? kNone : trace.steps[indexAt(trace.steps, comm.launch)].number;
    const std::int64_t own = trace.header.rank;
    if (!isPointToPoint(comm.kind))
        return {{comm.group, comm.kind, comm.sequence == kNone ? step : kNone, comm.sequence}};
    std::vector<Series> all;
    all.reserve(comm.messages.size());
    for (const auto [sends, peer] : comm.messages)
        all.push_back({comm.group, CommKind::Send, step, numbersMessages ? comm.sequence : kNone,
                       sends ? own : peer, sends ? peer : own});
    return all;
}

std::vector<Member> callsByLaunch(const TracedJob& job, std::size_t rank) {
    std::vector<Member> calls;
    for (std::size_t index = 0; index < job.ranks[rank].comms.size(); ++index) calls.push_back({rank, index});
    std::ranges::stable_sort(calls, {}, [&](Member call) { return job.commOf(call).launch; });
    return calls;
}

/// A batch is in one match for each of its messages.
std::vector<Match> matchByOrder(const TracedJob& job) {
    std::map<Series, std::map<std::size_t, std::vector<Member>>> all;  // by rank
    for (std::size_t rank = 0; rank < job.ranks.size(); ++rank)
        for (const Member call : callsByLaunch(job, rank))
            for (const Series& series : seriesOf(job.ranks[rank], job.commOf(call), job.isWatched))
                all[series][rank].push_back(call);
    std::vector<Match> matches;
    for (auto& [series, byRank] : all) {
        // A rank that lacks some of the calls cannot be matched by order.
        std::size_t count = 0;
        for (const auto& entry : byRank) count = std::max(count, entry.second.size());
        std::erase_if(byRank, [count](const auto& entry) { return entry.second.size() < count; });
        for (std::size_t k = 0; k < count; ++k) {
            Match match;
            for (const auto& entry : byRank) match.members.push_back(entry.second[k]);
            const std::int64_t stated = job.commOf(match.members.front()).groupSize;
            const std::int64_t size = isPointToPoint(series.kind) ? 2 : stated > 0 ? stated : job.worldSize;
            match.complete = std::ssize(match.members) == size;
            if (match.members.size() > 1 && std::ssize(match.members) <= size)
                matches.push_back(std::move(match));
        }
    }
    return matches;
}

/// Without the name of a group, the calls of different subgroups may have been joined.
bool isGuess(const TracedJob& job, const Match& match) {
    const Comm& first = job.commOf(match.members.front());
    return first.group == kNone && first.messages.empty();
}

/// True if a member finishes before another one, whose data it needs, has begun.
bool violatesCausality(const TracedJob& job, const Match& match) {
    Time lastBegin = std::numeric_limits<Time>::min() / 2, firstEnd = std::numeric_limits<Time>::max() / 2;
    for (const Member member : match.members) {
        const Comm& comm = job.commOf(member);
        if (isRooted(comm.kind)) return false;
        if (comm.kind != CommKind::Receive) lastBegin = std::max(lastBegin, comm.begin);
        if (comm.kind != CommKind::Send) firstEnd = std::min(firstEnd, comm.end);
    }
    return lastBegin > firstEnd + kClockNoise;
}

/// On GPUs, the kernels of a collective without a root end together, except in an uneven all-to-all.
bool endsApart(const TracedJob& job, const Match& match) {
    const Comm& shortest = job.commOf(shortestOf(job, match));
    const Time tolerance = std::max(4 * kClockNoise, shortest.length() / 2);
    return shortest.onGpu && shortest.kind != CommKind::AllToAll && !isPointToPoint(shortest.kind) &&
           std::ranges::any_of(match.members, [&](Member member) {
               return std::abs(job.commOf(member).end - shortest.end) > tolerance;
           });
}

/// Shifts each rank so that its calls end together with those of the lower ranks. Returns the shifts.
std::vector<Time> alignEnds(TracedJob& job, const std::vector<Match>& matches) {
    std::vector<std::vector<std::pair<Member, Member>>> pairs(job.ranks.size());
    for (const Match& match : matches)
        for (std::size_t i = 1; i < match.members.size(); ++i)
            pairs[match.members[i].rank].emplace_back(match.members.front(), match.members[i]);
    const auto endOf = [&](Member call) {
        return job.commOf(call).isOpenSend() ? job.commOf(call).begin : job.commOf(call).end;
    };
    std::vector<Time> shifts;
    for (std::size_t rank = 0; rank < pairs.size(); ++rank) {
        std::vector<Time> offsets;
        for (const auto& [lower, own] : pairs[rank]) offsets.push_back(endOf(lower) - endOf(own));
        job.ranks[rank].shift(shifts.emplace_back(offsets.empty() ? 0 : lowerMedian(offsets)));
    }
    return shifts;
}

bool hasSubgroups(const TracedJob& job) {
    return std::ranges::any_of(job.ranks.front().header.groups, [&](const auto& group) {
        return group.second.size() > 1 && std::ssize(group.second) < job.worldSize;
    });
}

/// Guessed matches are evidence about the clocks only if there is no other, and a shift must resolve the
/// violations.
void correctClocks(TracedJob& job) {
    std::vector<Match> evidence = job.matches;
    std::erase_if(evidence,
                  [&](const Match& match) { return isRooted(job.commOf(match.members.front()).kind); });
    const auto guessed = [&](const Match& match) { return isGuess(job, match); };
    const auto onOtherHost = [&](const RankTrace& trace) {
        return trace.header.host.empty() || trace.header.host != job.ranks.front().header.host;
    };
    if (hasSubgroups(job) || !std::ranges::all_of(evidence, guessed) ||
        std::ranges::none_of(job.ranks, onOtherHost))
        std::erase_if(evidence, guessed);
    const auto violations = [&] {
        return std::ranges::count_if(evidence, [&](const Match& match) {
            return violatesCausality(job, match) || (!guessed(match) && endsApart(job, match));
        });
    };
    const auto before = violations();
    if (50 * before <= std::ssize(evidence)) return;
    const std::vector<Time> shifts = alignEnds(job, evidence);
    if (5 * violations() > before) {
        for (std::size_t rank = 0; rank < shifts.size(); ++rank) job.ranks[rank].shift(-shifts[rank]);
        return;
    }
    const Time largest = std::max(std::ranges::max(shifts), -std::ranges::min(shifts));
    const std::string amount = quantityText(toSeconds(largest), Quantity::Time);
    const Comm& example = job.commOf(evidence.front().members.front());
    job.warnings.push_back(guessed(evidence.front()) && example.onGpu && example.bytes == kNone
                               ? "The collectives name no group, and end up to " + amount +
                                     " apart. Rondo has aligned them, but cannot tell whether the ranks have "
                                     "different clocks or form separate groups."
                               : "The hosts' clocks disagree, so they were shifted by up to " + amount +
                                     " to align the ends of the collectives.");
}

bool isImplausible(const TracedJob& job, const Match& match) {
    const Comm& shortest = job.commOf(shortestOf(job, match));
    if (shortest.group != kNone) return false;
    if (violatesCausality(job, match)) return true;
    if (!isGuess(job, match) || !shortest.onGpu || isRooted(shortest.kind)) return false;
    return (!match.complete && !job.lacksRanks()) || endsApart(job, match);
}

/// Replaces the matches of single messages by one for each set of calls that they connect.
void joinBatches(TracedJob& job) {
    std::map<Member, std::vector<Member>> partners;
    std::erase_if(job.matches, [&](const Match& match) {
        if (job.commOf(match.members.front()).messages.empty()) return false;
        partners[match.members.front()].push_back(match.members.back());
        partners[match.members.back()].push_back(match.members.front());
        return true;
    });
    while (!partners.empty()) {
        Match& match = job.matches.emplace_back(Match{{}, true});
        for (std::vector<Member> waiting{partners.begin()->first}; !waiting.empty();) {
            const auto call = partners.extract(waiting.back());
            waiting.pop_back();
            if (!call) continue;
            match.members.push_back(call.key());
            match.complete &= call.mapped().size() == job.commOf(call.key()).messages.size();
            waiting.insert(waiting.end(), call.mapped().begin(), call.mapped().end());
        }
        std::ranges::sort(match.members);
    }
}

/// A root or a sender may finish before others have begun, so each member waits only for those that began in
/// time.
void separateByArrival(TracedJob& job, Match& match) {
    std::vector<Member> byBegin = match.members;
    const auto beginOf = [&](Member member) { return job.commOf(member).begin; };
    std::ranges::sort(byBegin, std::greater(), beginOf);
    match.last = byBegin.front().rank;
    for (const Member member : match.members) {
        Comm& comm = job.commOf(member);
        if (!comm.onGpu && comm.kind == CommKind::Send)  // it has ended when its message has arrived
            for (const Member other : match.members)
                if (!job.isWatched || job.commOf(other).end <= comm.blocksFrom)  // or its wait was measured
                    comm.end = std::clamp(job.commOf(other).end, comm.begin, comm.end);
        const Member awaited = *std::ranges::find_if(byBegin, [&](Member other) {
            return other == member || comm.dependsOn(job.commOf(other), job.ranks[other.rank].header.rank);
        });
        comm.awaited = awaited.rank;
        comm.transfer = comm.end - beginOf(awaited);
    }
}

/// Where all members wait for the last, its duration is the transfer. That needs no common clock.
void separateByDuration(TracedJob& job, Match& match) {
    const Member shortest = shortestOf(job, match);
    match.last = shortest.rank;
    for (const Member member : match.members) {
        job.commOf(member).transfer = job.commOf(shortest).length();
        job.commOf(member).awaited = shortest.rank;
    }
}

}  // namespace

void matchCalls(TracedJob& job, bool hasCommonClock) {
    if (job.ranks.size() < 2) return;
    job.matches = matchByOrder(job);
    if (hasCommonClock) {
        correctClocks(job);
        std::erase_if(job.matches, [&](const Match& match) { return isImplausible(job, match); });
    } else {
        alignEnds(job, job.matches);
        job.warnings.push_back(std::string("The traces have no common clock, so they were aligned by ") +
                               (job.matches.empty() ? "their starts." : "the ends of their collectives."));
    }
    joinBatches(job);
    if (const std::size_t count = hasCommonClock ? matchByTime(job) : 0)
        job.warnings.push_back(groupedDigits(static_cast<std::int64_t>(count)) +
                               " communication kernels could not be matched by their group or peer, so those "
                               "that end together were taken for one call.");
    for (std::size_t index = 0; index < job.matches.size(); ++index) {
        Match& match = job.matches[index];
        for (const Member member : match.members) job.commOf(member).match = static_cast<std::int32_t>(index);
        (synchronises(job.commOf(match.members.front()).kind) ? separateByDuration : separateByArrival)(
            job, match);
    }
}

bool isPipeline(const TracedJob& job) {
    for (std::size_t rank = 0; rank < job.ranks.size(); ++rank) {
        // Without operators, a delay between two calls looks like a computation.
        std::size_t needed = job.isWatched ? job.ranks[rank].steps.size() : 1;
        const auto& work = job.ranks[rank].work;
        auto next = work.begin();
        std::set<CommKind> kinds;  // since the last computation
        const auto isOneWay = [&] { return kinds.size() == 1 && !kinds.contains(CommKind::SendReceive); };
        for (const Member call : callsByLaunch(job, rank)) {
            const Comm& comm = job.commOf(call);
            if (!isPointToPoint(comm.kind)) continue;
            for (; next != work.end() && next->launch < comm.launch; ++next) {
                if (isOneWay() && --needed == 0) return true;
                kinds.clear();
            }
            kinds.insert(comm.kind);
        }
        if (isOneWay() && needed == 1) return true;
    }
    return false;
}

}  // namespace rondo::profiler
