#pragma once

#include <algorithm>

#include "engine/spec/run_spec.h"

namespace rondo {

/// True if a slow device hands each whole batch to a faster server, at a cut that was chosen by hand. The two
/// take turns by design, so nothing is pipelined: the schedule does not matter, and there is no bubble.
inline bool isSplitLearning(const RunSpec& spec) {
    const auto* pipeline = std::get_if<PipelineAlgorithm>(&spec.algorithm);
    if (!pipeline || spec.workers != 2) return false;
    const auto speedOf = [&all = spec.cluster.overrides](int worker) {
        const auto own = std::ranges::find(all, worker, &WorkerOverride::worker);
        return own == all.end() ? 1 : own->speed;
    };
    const StagesSpec& stages = pipeline->stages;
    return stages.microBatches == 1 && stages.cut == CutBy::Hand && stages.flushes() &&
           speedOf(0) < speedOf(1);
}

}  // namespace rondo
