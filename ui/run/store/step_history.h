#pragma once

#include <QtGlobal>
#include <cstddef>
#include <optional>
#include <span>
#include <vector>

#include "ui/run/store/min_max_pyramid.h"

namespace rondo::ui {

/// One completed step of the whole run.
struct StepPoint {
    int step = 0, epoch = 0;
    double begin = 0, seconds = 0;  ///< run time at its begin and end
    double loss = 0;                ///< may be NaN or infinite
    qint64 samples = 0, payloadBytes = 0;
};

/// The steps of a run, in order. Keeps at most `most`; then the older half is forgotten.
class StepHistory {
  public:
    explicit StepHistory(std::size_t most) : most_(most) {}
    /// It begins no earlier than the previous step has ended.
    void add(StepPoint point);
    void clear();
    const std::vector<StepPoint>& points() const { return points_; }
    quint64 ever() const { return ever_; }  ///< with forgotten ones
    /// Seconds that the steps of points() took.
    const MinMaxPyramid& durations() const { return durations_; }

  private:
    std::size_t most_;
    std::vector<StepPoint> points_;
    MinMaxPyramid durations_;
    quint64 ever_ = 0;
};

/// The index of the step at a moment (the last one after the end); empty without steps. O(log steps).
std::optional<std::size_t> stepIndexAt(std::span<const StepPoint> steps, double seconds);
/// The index of a step by its number, O(log steps).
std::optional<std::size_t> indexOfStep(std::span<const StepPoint> steps, int step);
/// Run seconds at which a step began: the end of the previous one, 0 for the first.
double beginOf(std::span<const StepPoint> steps, std::size_t index);
/// How many seconds the step took.
double secondsOfStep(std::span<const StepPoint> steps, std::size_t index);

}  // namespace rondo::ui
