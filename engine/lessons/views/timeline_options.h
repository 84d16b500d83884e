#pragma once

#include <optional>
#include <string_view>

#include "engine/lessons/lesson_view.h"

namespace rondo {

// The view `timeline`: one or two runs on one time axis, with a lane for each rank.
//
//     steps: N         how many steps of the slower run it shows, from 1 to 8; 2 by default
//     from_step: N     the first of them, counted from 0; by default a step in the steady state, or the step
//                      before the first fault
//     at: SECONDS      marks this moment of the run, and begins with its step instead
//     memory: yes      adds the activations that each pipeline stage stores
//     servers: no      leaves out the lanes of parameter servers
//
//     note waiting RANKS, compute RANKS, transfer RANKS, forward RANKS, backward RANKS    RANKS: 3 or 0-2
//     note step             the first step
//     note memory STAGE     needs `memory: yes`
//     note dropped RANK     a gradient that arrived too late for its step, with backup workers
//     note staleness RANK   the updates that the stalest shown gradient of an asynchronous worker misses
//     note fault            the first fault

inline constexpr int kMaxTimelineSteps = 8, kMaxTimelineLanes = 16;

struct TimelineOptions {
    int steps = 2;
    std::optional<int> fromStep;
    bool memory = false, servers = true;
};
/// Empty if a number is invalid.
std::optional<TimelineOptions> timelineOptionsOf(const LessonView& view);

/// Both ends are included.
struct RankRange {
    int first = 0, last = 0;
};
/// The note's only argument. Empty if it is not like "3" or "0-2".
std::optional<RankRange> ranksOfNote(const LessonNote& note);

}  // namespace rondo
