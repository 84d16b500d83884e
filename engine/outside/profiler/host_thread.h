#pragma once

#include "engine/outside/profiler/traced_job.h"

namespace rondo::profiler {

/// What an event says about a collective or message. Unknown values are kNone.
struct CommFacts : Interval {
    CommKind kind = CommKind::Unknown;
    NameId group = kNone, groupRanks = kNone;
    std::int64_t bytes = kNone, inputBytes = kNone, groupSize = kNone, sequence = kNone;
    std::int64_t peer = kNone, peerInGroup = kNone;

    static CommFacts of(const TraceEvent& event, CommKind named, EventNames& names);
    /// Fills in what is unknown.
    void complement(const CommFacts& other);
};

/// The events of one CPU thread. Nested operators, which are most of a trace, are dropped as they arrive.
struct HostThread {
    std::deque<Work> operators;
    std::vector<Work> scopes;
    std::vector<CommFacts> calls;
    bool launchesKernels = false;

    bool isInsideOperator(const Interval& event) const {
        return !operators.empty() && operators.back().begin <= event.begin &&
               event.end <= operators.back().end;
    }
    void addScope(const Work& scope);
    /// Makes each list sorted and disjoint, and gives the operators their phases.
    void flatten();
    /// Only after flatten().
    Phase phaseAt(Time time) const;
};

/// An optimiser's step() may run the whole step as a closure, as in Lightning. Its update then begins only
/// after the last backward pass. Call it before flatten().
void separateClosures(std::map<std::uint64_t, HostThread>& threads);

}  // namespace rondo::profiler
