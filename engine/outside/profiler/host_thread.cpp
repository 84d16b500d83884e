#include "engine/outside/profiler/host_thread.h"

#include <charconv>

namespace rondo::profiler {

namespace {

/// The peer in "nccl:send 0->1" or "nccl:recv 1<-0".
std::int64_t peerInName(std::string_view name) {
    std::int64_t peer = kNone;
    for (const std::string_view arrow : {"->", "<-"})
        if (const std::size_t at = name.find(arrow); at != std::string_view::npos)
            std::from_chars(name.data() + at + 2, name.data() + name.size(), peer);
    return peer;
}

/// Cuts nested scopes into disjoint pieces. One without a phase has that of the scope around it.
std::vector<Work> innermostOf(const std::vector<Work>& sorted) {
    std::vector<Work> pieces, open;
    Time now = 0;
    const auto advanceTo = [&](Time time) {
        for (; !open.empty(); open.pop_back()) {
            Work piece = open.back();
            piece.begin = now;
            piece.end = std::min(piece.end, time);
            if (piece.end > piece.begin) pieces.push_back(piece);
            now = std::max(now, piece.end);
            if (open.back().end > time) break;
        }
        now = time;
    };
    for (Work scope : sorted) {
        advanceTo(scope.begin);
        if (scope.phase == Phase::Other && !open.empty()) scope.phase = open.back().phase;
        open.push_back(scope);
    }
    advanceTo(std::numeric_limits<Time>::max());
    return pieces;
}

/// Keeps the outermost intervals. `absorb` gets each of them with those inside it.
void keepOutermost(auto& intervals, const auto& absorb) {
    sortIntervals(intervals);
    auto kept = intervals.begin();
    for (const auto& next : intervals) {
        if (kept != intervals.begin() && next.end <= (kept - 1)->end)
            absorb(*(kept - 1), next);
        else
            *kept++ = next;
    }
    intervals.erase(kept, intervals.end());
}

}  // namespace

CommFacts CommFacts::of(const TraceEvent& event, CommKind named, EventNames& names) {
    constexpr std::int64_t kMaxElements = std::int64_t{1} << 38;
    const CommArguments given = event.commArguments();
    const auto bytesOf = [size = elementBytesOf(given.dtype)](std::int64_t elements) {
        return elements >= 0 && elements < kMaxElements && size > 0 ? elements * size : kNone;
    };
    const auto idOf = [&](std::string_view text) { return text.empty() ? kNone : names.idOf(text); };
    const CommKind kind = given.name.empty() ? named : commKindIn(given.name);
    return {{event.begin, event.end},
            kind,
            idOf(given.group),
            idOf(given.groupRanks),
            bytesOf(given.elements),
            bytesOf(given.inputElements),
            given.groupSize > 0 ? given.groupSize : kNone,
            given.sequence,
            kind == CommKind::Send ? given.destination : given.source,
            std::max(given.peerInGroup, peerInName(event.name))};
}

void CommFacts::complement(const CommFacts& other) {
    if (kind == CommKind::Unknown) kind = other.kind;
    for (const auto field : {&CommFacts::group, &CommFacts::groupRanks})
        if (this->*field == kNone) this->*field = other.*field;
    for (const auto field : {&CommFacts::bytes, &CommFacts::inputBytes, &CommFacts::groupSize,
                             &CommFacts::sequence, &CommFacts::peer, &CommFacts::peerInGroup})
        if (this->*field == kNone) this->*field = other.*field;
}

void HostThread::addScope(const Work& scope) {
    const bool addsNothing = !scopes.empty() && scopes.back().begin <= scope.begin &&
                             scope.end <= scopes.back().end && scope.phase == Phase::BackwardInput &&
                             scopes.back().phase == scope.phase;
    if (!addsNothing) scopes.push_back(scope);
}

void HostThread::flatten() {
    keepOutermost(operators, [](const Work&, const Work&) {});
    for (Work& scope : scopes) {
        const auto inside = std::ranges::lower_bound(operators, scope.begin, {}, &Interval::begin);
        scope.isPython &= inside != operators.end() && inside->begin < scope.end;
    }
    sortIntervals(scopes);
    scopes = innermostOf(scopes);
    keepOutermost(calls, [](CommFacts& outer, const CommFacts& inner) { outer.complement(inner); });
    for (Work& one : operators) one.phase = phaseAt(one.begin);
}

void separateClosures(std::map<std::uint64_t, HostThread>& threads) {
    std::vector<Interval> backward;
    for (const auto& entry : threads)
        for (const Work& scope : entry.second.scopes)
            if (scope.phase == Phase::BackwardInput) backward.push_back(scope);
    std::ranges::sort(backward, {}, &Interval::end);
    for (auto& entry : threads)
        for (Work& scope : entry.second.scopes) {
            if (scope.phase != Phase::Update) continue;
            const auto after = std::ranges::upper_bound(backward, scope.end, {}, &Interval::end);
            if (after != backward.begin() && (after - 1)->begin > scope.begin) scope.begin = (after - 1)->end;
        }
}

Phase HostThread::phaseAt(Time time) const {
    if (const Work* scope = intervalAt(scopes, time); scope && scope->phase != Phase::Other)
        return scope->phase;
    const Work* running = intervalAt(operators, time);
    return running ? running->phase : Phase::Other;
}

}  // namespace rondo::profiler
