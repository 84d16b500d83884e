#pragma once

#include <functional>
#include <limits>
#include <optional>
#include <vector>

namespace rondo {

/// Hill climbing over values that differ by a constant factor, such as clipping norms. Rung 0 is the starting
/// value, and negative rungs are smaller. It has no state: call next() again whenever a score has arrived.
struct LadderSearch {
    static constexpr double kUnusable = -std::numeric_limits<double>::infinity();

    /// Higher is better. Empty if it is not known yet, and kUnusable if the value is invalid.
    std::function<std::optional<double>(int rung)> scoreAt;
    int maxRung = 6;
    double minGain = 0.005;      ///< a smaller gain does not justify a move
    double enough = -kUnusable;  ///< the search ends at this score
    /// Below this score the neighbours may be just as bad, so every second rung is tried until one is better.
    double lostBelow = kUnusable;

    struct State {
        int best = 0;
        std::vector<int> missing = {};  ///< the rungs to score next; empty once `best` is final
    };
    State next() const;
};

}  // namespace rondo
