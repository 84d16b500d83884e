#pragma once

#include <QString>
#include <span>
#include <vector>

#include "engine/base/ids.h"
#include "engine/model/rank_memory.h"
#include "engine/spec/run_spec.h"

namespace rondo::ui {

/// One bar of a memory picture: a rank, or several that share it.
struct MemoryRow {
    QString label;
    RankMemory memory;  ///< of the fullest of its ranks
    Rank fullest{0};
    std::vector<int> ranks = {};  ///< ascending
};

/// A row for each rank if there are at most `maxRows`. Otherwise ranks that hold the same to within 0.1%
/// share a row, and if that is not enough, so do neighbouring groups. The clients of a federated run always
/// share one.
std::vector<MemoryRow> memoryRows(const RunSpec& spec, std::span<const RankMemory> ranks, int maxRows);

/// "Worker 3", "Stage 0", "Server 0", or "Each client".
QString memoryRankName(const RunSpec& spec, Rank rank);

}  // namespace rondo::ui
