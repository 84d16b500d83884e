#include "engine/algorithms/pipeline/placement.h"

#include <algorithm>

namespace rondo {

ChunkPlacement::ChunkPlacement(const std::vector<int>& stageOfPart, int stages) : parts_(stageOfPart.size()) {
    std::vector<int> chunks(static_cast<std::size_t>(stages));
    slots_.reserve(stageOfPart.size());
    for (const int stage : stageOfPart) {
        const int slot = chunks[static_cast<std::size_t>(stage)]++ * stages + stage;
        parts_[static_cast<std::size_t>(slot)] = static_cast<int>(slots_.size());
        slots_.push_back(slot);
    }
    if (std::ranges::is_sorted(slots_)) *this = ChunkPlacement();
}

ChunkPlacement ChunkPlacement::vShape(int stages) {
    std::vector<int> stageOfPart(2 * static_cast<std::size_t>(stages));
    for (int part = 0; part < 2 * stages; ++part)
        stageOfPart[static_cast<std::size_t>(part)] = std::min(part, 2 * stages - 1 - part);
    return {stageOfPart, stages};
}

}  // namespace rondo
