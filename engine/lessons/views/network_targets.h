#pragma once

#include <optional>
#include <string>

#include "engine/comm/collectives/chunk_history.h"
#include "engine/lessons/lesson_view.h"

// What the notes of the views `topology` and `chunks` point at. `lesson check` and the views both read notes
// with these functions. network_kinds.cpp describes the syntax.

namespace rondo {

/// True for the runs whose machines have a Map: all training but that of large models, scripts and traces.
bool hasMap(const RunSpec& spec);

struct TopologyTarget {
    std::string problem = {};  ///< why there is no such target; the other fields are then meaningless
    bool isLink = false;
    /// The first and the last rank of a range, or the ends of a link. Both ends of a server's own link are
    /// that server.
    int first = 0, last = 0;
};
TopologyTarget topologyTargetOf(const LessonNote& note, const RunSpec& spec);

struct ChunkTarget {
    std::string problem = {};  ///< why there is no such target; the other fields are then meaningless
    std::optional<int> worker = {}, chunk = {};  ///< a row, a column, or with both a cell
    int firstRound = 0, rounds = 0;              ///< otherwise these rounds, counted from 0
};
ChunkTarget chunkTargetOf(const LessonNote& note, const ChunkHistory& history);

/// The number of rounds in the first phase, in which the receivers add: reduce-scatter, or reduce.
int reduceRounds(const ChunkHistory& history);
/// How many rounds the view shows; empty if its `until` names a round that the all-reduce does not have.
std::optional<int> roundsShown(const LessonView& view, const ChunkHistory& history);

}  // namespace rondo
