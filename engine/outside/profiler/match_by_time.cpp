#include "engine/outside/profiler/match_by_time.h"

#include <map>
#include <set>

namespace rondo::profiler {

namespace {

using RankSet = std::vector<std::size_t>;

RankSet ranksIn(const Match& match) {
    RankSet ranks(match.members.size());
    std::ranges::transform(match.members, ranks.begin(), &Match::Member::rank);
    return ranks;
}

Time toleranceFor(Time length) {
    return std::clamp(length / 10, kClockNoise / 2, 4 * kClockNoise);
}

/// How many of the calls, which are sorted by their ends, belong to the first. If close calls cannot all be
/// one, they are divided at the widest gap.
std::size_t sizeOfFirstMatch(const TracedJob& job, std::span<const Match::Member> calls) {
    const Comm& first = job.commOf(calls.front());
    std::set<std::size_t> ranks{calls.front().rank};
    std::pair<Time, std::size_t> widest{0, 1};
    Interval shared = first;
    for (std::size_t size = 1; size < calls.size(); ++size) {
        const Comm& comm = job.commOf(calls[size]);
        const Time gap = comm.end - shared.end;
        if (gap > toleranceFor(std::min(shared.length(), comm.length()))) return size;
        widest = std::max(widest, {gap, size});
        if (comm.begin > first.end || !ranks.insert(calls[size].rank).second) return widest.second;
        shared = {std::max(shared.begin, comm.begin), comm.end};
    }
    return calls.size();
}

std::vector<Match> endingTogether(const TracedJob& job, std::vector<Match::Member> calls) {
    std::ranges::sort(calls, {}, [&](Match::Member call) { return job.commOf(call).end; });
    std::vector<Match> matches;
    for (std::span<const Match::Member> rest = calls; !rest.empty();) {
        const auto members = rest.first(sizeOfFirstMatch(job, rest));
        rest = rest.subspan(members.size());
        Match match{{members.begin(), members.end()}};
        std::ranges::sort(match.members);
        if (match.members.size() > 1) matches.push_back(std::move(match));
    }
    return matches;
}

/// Two groups may end their calls together by chance. A match is divided along its ranks' most frequent
/// groups if each part also occurs alone, and none of them has waited for another. A part may be smaller than
/// its group, because groups in lockstep usually appear as one.
std::vector<Match> withoutCoincidences(const TracedJob& job, const std::vector<Match>& matches) {
    std::map<RankSet, std::size_t> counts;
    for (const Match& match : matches) ++counts[ranksIn(match)];
    std::map<std::size_t, const std::pair<const RankSet, std::size_t>*> usual;
    for (const auto& group : counts)
        for (const std::size_t rank : group.first)
            if (!usual[rank] || usual[rank]->second < group.second) usual[rank] = &group;

    std::vector<Match> divided;
    for (const Match& match : matches) {
        std::map<std::size_t, Match> parts;  // by their lowest rank
        for (const Match::Member member : match.members)
            parts[usual[member.rank]->first.front()].members.push_back(member);
        const Time transfer = job.commOf(shortestOf(job, match)).length();
        const bool isChance = std::ranges::all_of(parts, [&](const auto& part) {
            return counts.contains(ranksIn(part.second)) &&
                   job.commOf(shortestOf(job, part.second)).length() <= transfer + toleranceFor(transfer);
        });
        if (!isChance) parts = {{0, match}};
        for (auto& part : parts) divided.push_back(std::move(part.second));
    }
    return divided;
}

}  // namespace

Match::Member shortestOf(const TracedJob& job, const Match& match) {
    return std::ranges::min(match.members, {},
                            [&](Match::Member member) { return job.commOf(member).length(); });
}

std::size_t matchByTime(TracedJob& job) {
    std::set<Match::Member> matched;
    for (const Match& match : job.matches) matched.insert(match.members.begin(), match.members.end());
    std::map<std::pair<CommKind, NameId>, std::vector<Match::Member>> remaining;
    for (std::size_t rank = 0; rank < job.ranks.size(); ++rank)
        for (Match::Member call{rank, 0}; call.comm < job.ranks[rank].comms.size(); ++call.comm) {
            const Comm& comm = job.commOf(call);
            const bool mayLackPeer = !comm.messages.empty() && job.lacksRanks();
            if (comm.onGpu && !isRooted(comm.kind) && !mayLackPeer && !matched.contains(call))
                remaining[{isPointToPoint(comm.kind) ? CommKind::Send : comm.kind, comm.group}].push_back(
                    call);
        }
    std::size_t count = 0;
    for (auto& entry : remaining)
        for (Match& match : withoutCoincidences(job, endingTogether(job, std::move(entry.second)))) {
            const Comm& first = job.commOf(match.members.front());
            const bool knowsSize = first.groupSize > 0 && !isPointToPoint(first.kind);
            match.complete = knowsSize ? std::ssize(match.members) == first.groupSize : !job.lacksRanks();
            for (const Match::Member member : match.members) job.commOf(member).messages.clear();
            count += match.members.size();
            job.matches.push_back(std::move(match));
        }
    return count;
}

}  // namespace rondo::profiler
