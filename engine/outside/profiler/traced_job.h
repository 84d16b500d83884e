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
    std::int32_t step = kNone;  ///< the index of the step that launched it
    Phase phase = Phase::Other;
    bool hostBound =
        false;  ///< of a kernel: finishing sooner would only make the GPU wait longer for the CPU
};

/// One rank's part in a collective or message.
struct Comm : Interval {
    Time launch = 0;
    Time ready = 0;  ///< when its input had been computed; earlier than `begin` if it was queued
    std::uint64_t stream = 0;
    CommKind kind = CommKind::Unknown;
    NameId group = kNone;
    std::int32_t step = 0;
    std::int64_t bytes = kNone, groupSize = kNone, sequence = kNone, peer = kNone;
    std::int32_t match = kNone;  ///< its index in TracedJob::matches
    Time transfer = 0;           ///< its last part; the rest is waiting
};

struct TracedStep : Interval {
    std::int64_t number = 0;
};

/// The trace of one rank. All lists are sorted by time.
struct RankTrace {
    enum class Steps { Marked, ByOptimizer, Unknown };

    std::string file;
    TraceHeader header;
    bool onGpu = false, hasOtherGpus = false;
    Interval window;  ///< from the first to the last GPU event, or all steps on a CPU
    std::deque<Work> work, copies;
    std::vector<Work> scopes;  ///< of the main thread, disjoint: the innermost one at each time
    std::vector<Comm> comms;
    std::vector<TracedStep> steps;  ///< on the CPU; never empty
    Steps stepsAre = Steps::Marked;

    Rank rank() const { return Rank{static_cast<std::int32_t>(header.rank)}; }
    std::int32_t stepAt(Time time) const {
        const auto after = std::partition_point(steps.begin() + 1, steps.end(),
                                                [time](const Interval& step) { return step.begin <= time; });
        return static_cast<std::int32_t>(after - steps.begin() - 1);
    }
    /// Replaces every time.
    void retime(FunctionRef<Time(Time)> change);
};

/// The parts of one collective or message on several ranks.
struct Match {
    struct Member {
        std::size_t rank, comm;  ///< indices
    };
    std::vector<Member> members;
    bool complete = false;  ///< no member's trace is missing
    std::size_t last = 0;   ///< the index of the rank that arrived last
};

/// One profiling window of a job, on a common clock that starts at zero.
struct TracedJob {
    std::string name;
    std::int32_t worldSize = 0;
    EventNames names;
    std::vector<RankTrace> ranks;  ///< ascending
    std::vector<Match> matches;
    std::vector<std::string> warnings;

    const Comm& commOf(Match::Member member) const { return ranks[member.rank].comms[member.comm]; }
    const Match* matchOf(const Comm& comm) const {
        return comm.match == kNone ? nullptr : &matches[static_cast<std::size_t>(comm.match)];
    }
    /// True if its transfer is known to include no waiting.
    bool isSeparated(const Comm& comm) const { return comm.match != kNone && matchOf(comm)->complete; }
};

}  // namespace rondo::profiler
