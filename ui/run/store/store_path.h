#pragma once

#include <optional>
#include <vector>

#include "engine/results/critical_path.h"
#include "ui/run/store/run_store.h"

namespace rondo::ui {

/// criticalPath() between two moments of a run, in ns. Cost: in proportion to the remembered messages.
std::vector<PathPart> criticalPathIn(const RunStore& store, std::int64_t begin, std::int64_t end,
                                     std::optional<Rank> last = {});

}  // namespace rondo::ui
