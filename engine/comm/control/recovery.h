#pragma once

#include <vector>

#include "engine/events/event.h"

namespace rondo {

// A permanent `slow` or `degrade_link` fault with the factor 1 is a recovery: it ends the permanent slowdowns
// of its worker or link that began before it. This is how the window undoes a slowdown during a run.

inline bool isSlowdown(FaultKind kind) {
    return kind == FaultKind::Slow || kind == FaultKind::DegradeLink;
}

/// True for a fault that is felt for a while, wherever its worker is in its step.
inline bool lastsAWhile(FaultKind kind) {
    return isSlowdown(kind) || kind == FaultKind::CutLink;
}

/// A fault that outlasts a generation is reported by each one, with the same start. This appends the faults
/// of a later generation without those repeats.
void appendNewFaults(std::vector<FaultHappened>& faults, const std::vector<FaultHappened>& later);

/// Appends `fault` to the earlier ones. A recovery that ends slowdowns sets their duration instead.
void recordFault(std::vector<FaultHappened>& faults, const FaultHappened& fault);

}  // namespace rondo
