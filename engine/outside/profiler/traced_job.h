#pragma once

#include <deque>
#include <string>
#include <vector>

#include "engine/outside/profiler/event_names.h"
#include "engine/outside/profiler/intervals.h"

namespace rondo::profiler {

/// A kernel, a memory copy, an operator or a scope on the CPU.
struct Work : Interval {
    NameId name = kNone;
    Phase phase = Phase::Other;
    bool hasLaunch = false;
    bool isPython = false;  ///< an annotated block around operators, which a faster device does not shorten
    Time launch = 0;        ///< when the CPU had handed it over; without a launch, the latest possible time
    bool isNamedBlock = false;  ///< a scope that is no operator
};

/// A send or receive. A batch has several in one call.
struct PeerMessage {
    bool sends = false;
    std::int64_t peer = kNone;  ///< a global rank
};

/// One rank's part in a collective or in an exchange of messages.
struct Comm : Work {
    Time ready = 0;  ///< when its input had been computed; earlier than `begin` if it was queued
    /// Gloo's isend lasts until its wait(), but holds the rank up only after its last operator.
    Time blocksFrom = 0;
    std::uint64_t stream = 0;
    CommKind kind = CommKind::Unknown;
    NameId group = kNone;
    std::int64_t bytes = kNone, groupSize = kNone, sequence = kNone;
    NameId file = kNone;  ///< of the code that made the call
    std::int32_t line = 0;
    std::vector<PeerMessage> messages = {};
    bool onGpu = false, precedesTrace = false;
    bool isPartlyTimed = false;  ///< an irecv, whose data may have arrived before its wait()

    std::int32_t match = kNone;  ///< its index in TracedJob::matches
    Time transfer = 0;           ///< its last part; the rest is waiting
    std::size_t awaited = 0;     ///< the index of the rank that it waited for

    bool isOpenSend() const { return blocksFrom > begin; }
    /// Of the same match, a call waits only for its peers and for those that end with it, if they began in
    /// time.
    bool dependsOn(const Comm& other, std::int64_t itsRank) const {
        constexpr Time kSameTime = 5'000;
        return other.begin < end && (messages.empty() || std::abs(other.end - end) < kSameTime ||
                                     std::ranges::count(messages, itsRank, &PeerMessage::peer) > 0);
    }
};

/// The interval is the CPU's.
struct TracedStep : Interval {
    std::int64_t number = 0;
    std::optional<Time> deviceEnd = {};  ///< of the last kernel that it launched
};

using Retiming = FunctionRef<Time(Time)>;

/// The trace of one rank. All lists are sorted by time.
struct RankTrace {
    enum class Steps { Marked, ByOptimizer, Unknown };

    std::string file;
    TraceHeader header;
    bool onGpu = false, hasOtherGpus = false, hasOperators = false, hasShapes = false;
    bool hasUnreadDevice = false;  ///< an accelerator whose events are not in Kineto's format
    bool lacksKernels = false;     ///< many launches have none
    std::int64_t shortenedKernels = 0;
    Interval window;  ///< from the first to the last GPU event, or all steps on a CPU
    std::deque<Work> work, copies;
    std::vector<Work> scopes;  ///< of the main thread, disjoint: the innermost one at each time
    std::vector<Comm> comms;
    std::vector<Interval> syncs;    ///< disjoint calls in which the CPU waits for the GPU
    std::vector<TracedStep> steps;  ///< never empty
    Steps stepsAre = Steps::Marked;
    std::optional<Time> backlogEnd;  ///< of the GPU's work from before the first step

    Rank rank() const { return Rank{static_cast<std::int32_t>(header.rank)}; }
    /// The steps where their work happens: each ends with its marker or its last kernel, whichever is later.
    std::vector<Interval> periods(Retiming onDevice, Retiming onHost) const;
    std::vector<Interval> periods() const;
    /// The window and all steps.
    Interval extent() const;
    /// Replaces every time.
    void retime(Retiming onDevice, Retiming onHost);
    void shift(Time offset);

    /// Visits the kernels, copies and calls.
    void forEachEvent(const auto& visit) const {
        std::ranges::for_each(work, visit);
        std::ranges::for_each(copies, visit);
        std::ranges::for_each(comms, visit);
    }
};

/// The parts of one collective or exchange on several ranks.
struct Match {
    struct Member {
        std::size_t rank, comm;  ///< indices
        bool operator==(const Member&) const = default;
        auto operator<=>(const Member& other) const {
            return std::pair(rank, comm) <=> std::pair(other.rank, other.comm);
        }
    };
    std::vector<Member> members;  ///< ascending
    bool complete = false;        ///< no member's trace is missing
    std::size_t last = 0;         ///< the index of the rank that arrived last
};

/// One profiling window of a job, on a common clock that starts at zero.
struct TracedJob {
    std::string name;
    std::int32_t worldSize = 0;
    /// Some steps of a longer job, from rondo_watch.py. It has phases instead of operators, and numbers its
    /// steps and its messages.
    bool isWatched = false;
    EventNames names;
    std::vector<RankTrace> ranks;  ///< ascending
    std::vector<Match> matches;
    std::vector<std::string> warnings;

    const Comm& commOf(Match::Member member) const { return ranks[member.rank].comms[member.comm]; }
    Comm& commOf(Match::Member member) { return ranks[member.rank].comms[member.comm]; }
    const Match* matchOf(const Comm& comm) const {
        return comm.match == kNone ? nullptr : &matches[static_cast<std::size_t>(comm.match)];
    }
    /// True if its transfer is known to include no waiting.
    bool isSeparated(const Comm& comm) const { return comm.match != kNone && matchOf(comm)->complete; }
    bool anyCall(FunctionRef<bool(const Comm&)> fits) const;
    bool lacksRanks() const { return std::ssize(ranks) < worldSize; }
    /// commonSteps() of the measured periods.
    std::vector<Interval> steps() const;
};

/// A job's step begins and ends when it does on the last rank, so a profiler that starts late adds nothing.
std::vector<Interval> commonSteps(const std::vector<std::vector<Interval>>& periodsByRank);
double meanSeconds(const std::vector<Interval>& steps);
/// By how much longer than the job's steps a rank was profiled, because it waited for other profilers.
Time headStartOf(const RankTrace& trace, const std::vector<Interval>& jobSteps);

}  // namespace rondo::profiler
