#pragma once

#include <optional>
#include <span>
#include <vector>

#include "ui/run/store/run_store.h"
#include "ui/views/timeline/time_window.h"

namespace rondo::ui {

/// The ranks that have spans, ascending.
std::vector<int> ranksWithSpans(const RunStore& store);
/// The ranks that have spans in a window, ascending.
std::vector<int> ranksActiveIn(const RunStore& store, const TimeWindow& window);

/// At most `count` of the ascending `ranks`: first the `wanted` ones that are among them, in the order of
/// their importance, and then others at equal distances. The result is ascending.
std::vector<int> sampleOfRanks(std::span<const int> ranks, std::span<const int> wanted, std::size_t count);

/// The ranks that a sample should include: the selected one, the bottleneck, a server and some with faults.
std::vector<int> notableRanks(const RunStore& store, std::optional<int> selected,
                              std::optional<int> bottleneck);

}  // namespace rondo::ui
