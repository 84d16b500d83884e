#pragma once

#include <QString>

#include "engine/comm/collectives/chunk_history.h"

namespace rondo::ui {

/// A round of a collective in words.
struct RoundWords {
    QString phase;   ///< "Reduce-scatter, round 2 of 3"
    QString action;  ///< "Each worker passes one chunk to its right neighbour, which adds it to its own."
};

/// The round before this state: `done` rounds are over, 0 is the state before the first. `groupSize`: of the
/// hierarchical collective.
RoundWords roundWords(const ChunkHistory& history, Collective collective, int groupSize, std::size_t done);

}  // namespace rondo::ui
