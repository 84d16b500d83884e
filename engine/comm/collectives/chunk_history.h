#pragma once

#include <cstdint>
#include <span>
#include <vector>

#include "engine/base/ids.h"
#include "engine/spec/run_spec.h"

namespace rondo {

/// The ranks whose values are summed in a chunk: bit r for rank r.
using Contributions = std::uint32_t;

/// A message of an all-reduce with `count` chunks, from `first` on.
struct ChunkMessage {
    Rank from, to;
    int first = 0, count = 0;
    std::int64_t bytes = 0;
    bool added = false;  ///< to the receiver's values; false: it replaced them
    bool operator==(const ChunkMessage&) const = default;
};

/// Messages that don't depend on each other, so that they are sent at the same time if links are equal. No
/// rank receives more than one of them.
struct ChunkRound {
    std::vector<ChunkMessage> messages;            ///< by receiver
    double seconds = 0;                            ///< from the beginning to the end of this round
    std::vector<std::vector<Contributions>> rows;  ///< after this round: by rank, then chunk
};

/// One all-reduce, round by round.
struct ChunkHistory {
    int ranks = 0;
    std::vector<std::int64_t> chunkBytes;           ///< one entry a chunk
    std::vector<std::vector<Contributions>> begin;  ///< rows before the first round
    std::vector<ChunkRound> rounds;

    int chunks() const { return static_cast<int>(chunkBytes.size()); }
    /// The contributions of all ranks: the chunk is complete.
    Contributions complete() const { return (Contributions{1} << ranks) - 1; }
    /// The chunks of all ranks after `done` rounds.
    const std::vector<std::vector<Contributions>>& rowsAfter(std::size_t done) const {
        return done == 0 ? begin : rounds[done - 1].rows;
    }
    double seconds() const { return rounds.empty() ? 0 : rounds.back().seconds; }
};

/// The most ranks that can still be told apart in a picture.
inline constexpr int kMostChunkRanks = 16;

/// Runs the collective in virtual time and records it, with one value for each chunk. That value counts as
/// the chunk's share of `elements` floats. Rank r starts with 2^r, so that each sum shows whose values it
/// contains. The number of chunks is the collective's own: N for a ring or in groups, the power of two up to
/// N for halving-doubling, one for naive and tree.
///
/// Without jitter; links differ as the cluster says. Cost: under a millisecond a rank. Throws
/// std::invalid_argument for a number of ranks outside 1 … kMostChunkRanks, for groups that don't divide
/// them, and for any other collective.
ChunkHistory chunkHistory(Collective collective, std::int64_t elements, int ranks,
                          const ClusterSpec& cluster);

}  // namespace rondo
