#pragma once

#include <span>
#include <vector>

#include "engine/events/event.h"

namespace rondo::ui {

/// A row of the timeline, in pixels from the top of the first row.
struct LaneRow {
    int rank = 0;
    Lane lane = Lane::Compute;
    int top = 0, height = 0;    ///< of the lane itself
    int ideal = 0, memory = 0;  ///< heights of the ideal schedule above and the memory below; 0: hidden
    bool overlay = false;       ///< a strip along the lower edge of the compute lane
    int upper() const { return top - ideal; }
    int lower() const { return top + height + memory; }
};

/// All rows of one rank.
struct RankBand {
    int rank = 0, top = 0, height = 0;
};

/// The rows that a rank needs.
struct RankLanes {
    int rank = 0;
    bool network = false;  ///< it has a communication lane below its compute lane
    bool stage = false;    ///< of a pipeline: with its ideal schedule above and its memory below
    bool ideal = true;     ///< false where the ideal schedule would only repeat the lane
};

/// The parts of a row.
enum class RowPart { Ideal, Lane, Memory };

/// The ranks share the available height equally, with a gap between them. A stage shows its memory, and then
/// its ideal schedule, only if its lane stays high enough for the numbers of the micro-batches.
/// A rank that is too low for two lanes has its communication lane as an overlay.
struct LaneLayout {
    static constexpr int kMinPitch = 7;  ///< pixels that a rank needs, including its gap

    std::vector<LaneRow> rows;
    std::vector<RankBand> bands;
    int pitch = 0;  ///< from one rank to the next
    int contentHeight = 0;

    static LaneLayout of(std::span<const RankLanes> ranks, int available, int fontPixels);
    /// Index of the row at `y`; −1 in a gap or outside. O(log rows).
    int rowAt(int y) const;
    RowPart partAt(int row, int y) const;
    /// nullptr if the rank is not shown.
    const RankBand* bandOf(int rank) const;
};

}  // namespace rondo::ui
