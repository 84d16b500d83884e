#pragma once

#include "engine/spec/run_spec.h"

// What a run has, given what produced it.
namespace rondo {

/// A trace or a watched job: its calls and times are measured, but it has no cluster, messages or links.
inline bool isRealJob(RunOrigin origin) {
    return origin == RunOrigin::Trace || origin == RunOrigin::Live;
}
inline bool hasTraffic(RunOrigin origin) {
    return !isRealJob(origin);
}
inline bool mayHaveLoss(RunOrigin origin) {
    return origin != RunOrigin::Trace;
}
inline bool hasSource(RunOrigin origin) {
    return origin == RunOrigin::Script || origin == RunOrigin::Live;
}
/// Of a long run, only some steps are kept, and fewer still have spans.
inline bool isThinned(RunOrigin origin) {
    return origin == RunOrigin::Live;
}

}  // namespace rondo
