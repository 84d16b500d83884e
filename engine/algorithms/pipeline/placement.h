#pragma once

#include <cstddef>
#include <vector>

namespace rondo {

/// Which stage holds each part of the model. Every stage holds the same number of parts, its chunks, which
/// are numbered from the input. A placement is a permutation between parts and slots, where chunk c of stage
/// s has slot c·p + s.
class ChunkPlacement {
  public:
    /// The loop of interleaved 1F1B, for any number of stages and chunks: part i is on stage i mod p.
    ChunkPlacement() = default;
    /// `stageOfPart` names each of the `stages` equally often.
    ChunkPlacement(const std::vector<int>& stageOfPart, int stages);
    /// Down the stages and back up: stage s holds parts s and 2p − 1 − s.
    static ChunkPlacement vShape(int stages);

    bool isLoop() const { return slots_.empty(); }
    int slotOf(int part) const { return isLoop() ? part : slots_[static_cast<std::size_t>(part)]; }
    int partAt(int slot) const { return isLoop() ? slot : parts_[static_cast<std::size_t>(slot)]; }
    bool operator==(const ChunkPlacement&) const = default;

  private:
    std::vector<int> slots_, parts_;  ///< by part and by slot; both empty for the loop
};

}  // namespace rondo
