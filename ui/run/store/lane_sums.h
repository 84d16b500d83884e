#pragma once

#include <array>
#include <map>
#include <span>
#include <utility>
#include <vector>

#include "engine/algorithms/pipeline/play_schedule.h"
#include "ui/run/store/run_store.h"
#include "ui/run/store/span_lane.h"

namespace rondo::ui {

/// Nanoseconds of each phase.
using PhaseTimes = std::array<std::int64_t, kPhases>;

/// How much of so many ns a stage worked: everything but waiting, including updates and sums with other
/// ranks.
StageShare shareOf(const PhaseTimes& times, std::int64_t ns);

/// The time of each phase in [from, to). Reads every span.
PhaseTimes phaseTimesOf(std::span<const LaneSpan> spans, std::int64_t from, std::int64_t to);

/// How a rank spent [from, to). As in the report, a transfer that overlaps with computation counts as
/// compute, evaluations are left out, and the rest is waiting. Reads every span.
TimeSplit exactSplitOf(const RunStore& store, const SpanLane& compute, std::int64_t from, std::int64_t to);

/// How long a lane was in each phase during any stretch of time, without reading all its spans.
class LaneSums {
  public:
    void follow(const SpanLane& lane);
    /// For [from, to); spans are cut to this range. Call follow() first. Cost: O(log spans), and at most 128
    /// spans.
    PhaseTimes between(const SpanLane& lane, std::int64_t from, std::int64_t to) const;

  private:
    static constexpr std::size_t kBlock = 64;
    LaneFollower follower_;
    PhaseTimes now_{};
    std::vector<PhaseTimes> blocks_;  ///< the totals when every 64th span began
};

/// The sums of any interval for every rank. Keeps its place in each lane, so that only the first call for a
/// lane reads all its spans. Thread: GUI only.
class AreaSums {
  public:
    explicit AreaSums(const RunStore& store) : store_(store) {}
    void reset() { lanes_.clear(); }
    /// For [from, to), ns.
    PhaseTimes timesOf(const SpanLane& lane, std::int64_t from, std::int64_t to);
    /// exactSplitOf() from the rank's first span on. The overlap is estimated from the latest 512 transfers,
    /// and a client does not wait while it takes no part in a round.
    TimeSplit splitOf(int rank, std::int64_t from, std::int64_t to);

  private:
    const RunStore& store_;
    std::map<std::pair<int, Lane>, LaneSums> lanes_;
};

}  // namespace rondo::ui
