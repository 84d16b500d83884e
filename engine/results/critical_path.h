#pragma once

#include <optional>
#include <span>
#include <vector>

#include "engine/events/event.h"
#include "engine/spec/run_spec.h"

namespace rondo {

// Why a step took as long as it did. Its critical path is a chain of computations and messages, each of which
// could only begin when the one before it had ended: shortening anything else would gain nothing.

/// A part of the path, in order of time and without gaps.
struct PathPart {
    enum class Kind {
        Computes,  ///< `rank`
        Sends,     ///< `rank` to `peer`
        Idle       ///< `rank` does nothing that is known
    } kind = Kind::Idle;
    Rank rank{kNone}, peer{kNone};
    Phase phase = Phase::Wait;
    Nanoseconds begin{0}, end{0};
    Nanoseconds latency{0};  ///< of a message: the part in which nothing of it moves
    Nanoseconds lasts() const { return end - begin; }
    bool operator==(const PathPart&) const = default;
};

/// From `begin` to `end` of a step; the parts add up to it. `spans` and `messages`: all that touch it, in any
/// order. `latency`: of a link, where it is known. The path ends on the rank `last`, or else on the one that
/// finished last. Cost: n log n for n of them.
std::vector<PathPart> criticalPath(std::span<const Span> spans, std::span<const Message> messages,
                                   Nanoseconds begin, Nanoseconds end, Nanoseconds latency,
                                   std::optional<Rank> last = {});

/// A worker that computes, or a link, and its share of the path.
struct Blame {
    Rank rank{kNone}, peer{kNone};  ///< without a peer: the worker's own time
    double share = 0;
};
/// The largest first; the shares add up to 1.
std::vector<Blame> blameIn(std::span<const PathPart> path);

}  // namespace rondo
