#pragma once

#include <optional>
#include <vector>

#include "ui/views/timeline/message_path.h"
#include "ui/views/timeline/stage_history.h"

// The passes of a pipeline that belong together, each list in the order of time.

namespace rondo::ui {

/// All passes of the same micro-batch in the same pipeline: forward through the stages, and back.
std::vector<PlacedSpan> wayOfMicroBatch(const RunStore& store, const StageHistory& stages,
                                        const PlacedSpan& pass);

/// The passes on the critical path between two moments, in ns. Empty if its messages are not known.
std::vector<PlacedSpan> criticalPasses(const RunStore& store, std::int64_t begin, std::int64_t end);

/// The passes that run one after another during a gap, and at last the one that waits for them.
std::vector<PlacedSpan> chainBehind(const RunStore& store, const PlacedSpan& gap);

/// The idle time of a stage around a moment between its spans, as a wait for the next one.
std::optional<PlacedSpan> gapAt(const SpanLane& lane, std::int64_t moment);

}  // namespace rondo::ui
