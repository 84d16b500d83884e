#pragma once

#include <cstdint>
#include <limits>
#include <optional>
#include <span>
#include <vector>

#include "engine/events/event.h"

namespace rondo::ui {

/// A forward or backward pass, or a recomputed one: the work of a pipeline stage.
bool isPass(Phase phase);

/// A span in 32 bytes, times in ns since the run began. A number too large for its field becomes the largest
/// that fits.
struct LaneSpan {
    std::int64_t begin = 0, end = 0;
    std::int32_t step = kNone;
    std::int16_t bucket = kNone;
    Phase phase = Phase::Forward;
    bool fused = false;
    std::int16_t microBatch = kNone;  ///< of a pipeline stage
    std::int16_t chunk = kNone;       ///< model chunk, of a stage that holds several
    std::int16_t peer = kNone;        ///< of a wait: the rank whose message ended it

    static LaneSpan of(const Span& event);
    /// All steps that a simulated client makes in one round.
    bool isLocalTraining() const { return phase == Phase::Forward && fused; }
    double seconds() const { return static_cast<double>(end - begin) * 1e-9; }
};
static_assert(sizeof(LaneSpan) == 32);

/// The spans of one rank and lane, ordered by begin. Most arrive in order; a late one is inserted. RunStore
/// decides when the older half is forgotten; before forgottenBefore() nothing is left.
class SpanLane {
  public:
    SpanLane(int rank, Lane lane) : rank_(rank), lane_(lane) {}
    int rank() const { return rank_; }
    Lane lane() const { return lane_; }
    void add(const LaneSpan& span);
    void forgetOldestHalf();  ///< at least one span
    std::span<const LaneSpan> spans() const { return spans_; }
    /// How many spans came before spans(): forgotten() + index identifies a span for good.
    std::size_t forgotten() const { return forgotten_; }
    /// Counts late spans that moved others to a new index.
    std::uint64_t insertions() const { return insertions_; }
    /// The smallest range with all spans that touch [from, to), by binary search. With nested spans it may
    /// contain some that don't touch.
    std::span<const LaneSpan> visible(std::int64_t from, std::int64_t to) const;
    /// The span at a moment, the latest begun if there are several; nullptr in a gap.
    const LaneSpan* at(std::int64_t moment) const;
    std::optional<std::int64_t> forgottenBefore() const { return forgottenBefore_; }

  private:
    void rebuildReach(std::size_t from);

    int rank_;
    Lane lane_;
    std::vector<LaneSpan> spans_;
    /// Latest end of spans 0 … i; empty while the ends are in order, which is nearly always.
    std::vector<std::int64_t> reach_;
    std::optional<std::int64_t> forgottenBefore_;
    std::size_t forgotten_ = 0;
    std::uint64_t insertions_ = 0;
};

/// Reads the spans of a growing lane once each, in order, to sum them up. Starts again with the present spans
/// when a late span was inserted or the older half was forgotten; so a sum needs no more memory than its
/// lane.
class LaneFollower {
  public:
    /// Calls `restart()` before starting again, `take(span)` for each new span. Cost: in proportion to the
    /// new spans.
    template <class Restart, class Take>
    void follow(const SpanLane& lane, Restart restart, Take take) {
        if (lane.insertions() != insertions_ || lane.forgotten() != forgotten_) {
            insertions_ = lane.insertions();
            forgotten_ = lane.forgotten();
            taken_ = 0;
            restart();
        }
        for (; taken_ < lane.spans().size(); ++taken_) take(lane.spans()[taken_]);
    }
    std::size_t taken() const { return taken_; }  ///< the index of the next one
    bool beganLate() const { return forgotten_ > 0; }

  private:
    std::size_t taken_ = 0, forgotten_ = 0;
    std::uint64_t insertions_ = 0;
};

}  // namespace rondo::ui
