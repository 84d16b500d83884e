#include "engine/outside/profiler/match_calls.h"

#include <map>
#include <numeric>
#include <tuple>

#include "engine/base/quantity.h"

namespace rondo::profiler {

namespace {

/// Calls that occur in the same order on all their ranks.
struct Series {
    NameId group = kNone;
    CommKind kind = CommKind::Unknown;
    std::int64_t step = kNone, sequence = kNone, sender = kNone, receiver = kNone;
    auto key() const { return std::tie(group, kind, step, sequence, sender, receiver); }
    bool operator<(const Series& other) const { return key() < other.key(); }
};

std::optional<Series> seriesOf(const RankTrace& trace, const Comm& comm) {
    const std::int64_t step = trace.steps[static_cast<std::size_t>(comm.step)].number,
                       own = trace.header.rank;
    if (!isPointToPoint(comm.kind))
        return Series{comm.group, comm.kind, comm.sequence == kNone ? step : kNone, comm.sequence};
    if (comm.peer == kNone || comm.kind == CommKind::SendReceive) return std::nullopt;
    const bool sends = comm.kind == CommKind::Send;
    return Series{comm.group, CommKind::Send, step, kNone, sends ? own : comm.peer, sends ? comm.peer : own};
}

std::vector<Match> matchByOrder(const TracedJob& job) {
    std::map<Series, std::map<std::size_t, std::vector<std::size_t>>> all;  // indices of calls, by rank
    for (std::size_t rank = 0; rank < job.ranks.size(); ++rank) {
        const auto& comms = job.ranks[rank].comms;
        std::vector<std::size_t> order(comms.size());
        std::iota(order.begin(), order.end(), 0);
        std::ranges::stable_sort(order, {}, [&](std::size_t index) { return comms[index].launch; });
        for (const std::size_t index : order)
            if (const auto series = seriesOf(job.ranks[rank], comms[index]))
                all[*series][rank].push_back(index);
    }
    std::vector<Match> matches;
    for (auto& [series, byRank] : all) {
        // A rank that lacks some of the calls cannot be matched by order.
        std::size_t count = 0;
        for (const auto& entry : byRank) count = std::max(count, entry.second.size());
        std::erase_if(byRank, [count](const auto& entry) { return entry.second.size() < count; });
        for (std::size_t k = 0; k < count; ++k) {
            Match match;
            for (const auto& [rank, calls] : byRank) match.members.push_back({rank, calls[k]});
            const std::int64_t stated = job.commOf(match.members.front()).groupSize;
            const std::int64_t size = isPointToPoint(series.kind) ? 2 : stated > 0 ? stated : job.worldSize;
            match.complete = std::ssize(match.members) == size;
            if (match.members.size() > 1 && std::ssize(match.members) <= size)
                matches.push_back(std::move(match));
        }
    }
    return matches;
}

/// True if a member finishes before another one, whose data it needs, has begun.
bool violatesCausality(const TracedJob& job, const Match& match) {
    constexpr Time kClockNoise = 50'000;
    std::optional<Time> lastBegin, firstEnd;
    for (const Match::Member member : match.members) {
        const Comm& comm = job.commOf(member);
        if (synchronises(comm.kind) || comm.kind == CommKind::Send)
            lastBegin = std::max(lastBegin.value_or(comm.begin), comm.begin);
        if (synchronises(comm.kind) || comm.kind == CommKind::Receive)
            firstEnd = std::min(firstEnd.value_or(comm.end), comm.end);
    }
    return lastBegin && firstEnd && *lastBegin > *firstEnd + kClockNoise;
}

/// Shifts each rank so that its calls end together with those of the lower ranks. Returns the largest shift.
Time alignEnds(TracedJob& job) {
    std::vector<std::vector<std::pair<Match::Member, Match::Member>>> pairs(job.ranks.size());
    for (const Match& match : job.matches)
        for (std::size_t i = 1; i < match.members.size(); ++i)
            pairs[match.members[i].rank].emplace_back(match.members.front(), match.members[i]);
    Time largest = 0;
    for (std::size_t rank = 0; rank < pairs.size(); ++rank) {
        std::vector<Time> offsets;
        for (const auto& [lower, own] : pairs[rank])
            offsets.push_back(job.commOf(lower).end - job.commOf(own).end);
        const Time shift = offsets.empty() ? 0 : lowerMedian(offsets);
        job.ranks[rank].retime([shift](Time time) { return time + shift; });
        largest = std::max(largest, std::abs(shift));
    }
    return largest;
}

}  // namespace

void matchCalls(TracedJob& job, bool hasCommonClock) {
    job.matches = matchByOrder(job);
    const auto impossible = [&](const Match& match) { return violatesCausality(job, match); };
    if (job.ranks.size() > 1 && !hasCommonClock) {
        alignEnds(job);
        job.warnings.push_back(std::string("The traces have no common clock, so they were aligned by ") +
                               (job.matches.empty() ? "their starts." : "the ends of their collectives."));
    } else if (5 * std::ranges::count_if(job.matches, impossible) > std::ssize(job.matches)) {
        job.warnings.push_back("The hosts' clocks disagree, so they were shifted by up to " +
                               quantityText(toSeconds(alignEnds(job)), Quantity::Time) +
                               " to align the ends of the collectives.");
    }
    // Without the names of groups, the calls of different subgroups may have been joined.
    if (hasCommonClock)
        std::erase_if(job.matches, [&](const Match& match) {
            return job.commOf(match.members.front()).group == kNone && impossible(match);
        });

    for (std::size_t index = 0; index < job.matches.size(); ++index) {
        Match& match = job.matches[index];
        const auto shortest = std::ranges::min(
            match.members, {}, [&](Match::Member member) { return job.commOf(member).length(); });
        match.last = shortest.rank;
        for (const auto [rank, call] : match.members) {
            Comm& comm = job.ranks[rank].comms[call];
            comm.match = static_cast<std::int32_t>(index);
            comm.transfer = job.commOf(shortest).length();
        }
    }
}

}  // namespace rondo::profiler
