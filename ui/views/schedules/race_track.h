#pragma once

#include <cstdint>
#include <span>
#include <utility>
#include <vector>

#include "engine/algorithms/pipeline/play_schedule.h"
#include "engine/events/event.h"

namespace rondo::ui {

/// A pass of a stage, in seconds of its race. `takes`: from its begin on, the stage holds the activations of
/// one more micro-batch (for one chunk); `frees`: at its end, one less.
struct RaceSpan {
    double begin = 0, end = 0;
    Phase phase = Phase::Forward;
    bool fused = false, takes = false, frees = false;
    std::int32_t microBatch = 0, chunk = 0;
    bool operator==(const RaceSpan&) const = default;
};

/// The totals of a stage up to a moment. `waited` counts only within the time that every stage has for the
/// batches (stage_statistics.h): this is the bubble.
struct StageMoment {
    double busy = 0, waited = 0;  ///< seconds
    double held = 0, peak = 0;    ///< activations now and at most so far, in micro-batches for a whole stage
    bool over = false;
    double bubble() const { return busy + waited > 0 ? waited / (busy + waited) : 0; }
};

/// A schedule over time, computed or measured: the passes of every stage, and its totals at any moment in
/// logarithmic time.
class RaceTrack {
  public:
    RaceTrack() = default;
    /// `stages`: the passes of each, ordered by begin, not overlapping.
    RaceTrack(std::vector<std::vector<RaceSpan>> stages, int chunks);
    /// `unit`: seconds for one unit of the times in `played`.
    static RaceTrack of(const PipelineSchedule& schedule, const PlayedSchedule& played, double unit);

    /// Counts each stage's optimiser steps as computation once its passes are over, as a run's bubble does.
    /// `seconds` is the time of one, by stage; the last of the `count` follows the stage's last pass.
    void countUpdates(const std::vector<double>& seconds, int count);

    int stages() const { return static_cast<int>(lanes_.size()); }
    int chunks() const { return chunks_; }
    const std::vector<RaceSpan>& spans(int stage) const { return lanes_[place(stage)].spans; }
    double end() const { return end_; }  ///< of the last stage
    /// Begin and end of the time that the stage has for its passes.
    std::pair<double, double> timeFor(int stage) const;
    /// The longest time that a stage takes from its first begin to its last end: the cost of the schedule.
    double cost() const { return cost_; }

    StageMoment at(int stage, double seconds) const;
    /// `held` and `peak` are sums over all stages, `busy` and `waited` means.
    StageMoment total(double seconds) const;
    /// The next moment after `seconds` at which a pass begins or ends; end() if there is none. With `back`
    /// the previous one; 0 if there is none.
    double border(double seconds, bool back) const;

  private:
    struct Held {
        double at = 0, held = 0, peak = 0;
    };
    struct Lane {
        std::vector<RaceSpan> spans;
        std::vector<double> busyBefore;  ///< of each span
        std::vector<Held> held;
        double updating = 0;  ///< seconds in all
    };
    using Changes = std::vector<std::pair<double, double>>;  ///< time and difference
    static std::size_t place(int stage) { return static_cast<std::size_t>(stage); }
    static std::vector<Held> heldFrom(Changes changes);
    static const Held* heldAt(const std::vector<Held>& held, double seconds);

    std::vector<Lane> lanes_;
    std::vector<Held> all_;
    std::vector<double> borders_;
    int chunks_ = 1;
    double end_ = 0, cost_ = 0;
    double lastUpdate_ = 0;  ///< what the last optimiser step adds to the cost
};

}  // namespace rondo::ui
