

#include "ui/run/store/step_history.h"

#include <algorithm>

namespace rondo::ui {

void StepHistory::add(StepPoint point) {
    if (!points_.empty()) point.begin = std::max(point.begin, points_.back().seconds);
    if (points_.size() >= std::max<std::size_t>(most_, 2)) {
        points_.erase(points_.begin(), points_.begin() + static_cast<std::ptrdiff_t>(points_.size() / 2));
        durations_.clear();
        for (const StepPoint& kept : points_) durations_.add(std::max(0.0, kept.seconds - kept.begin));
    }
    points_.push_back(point);
    durations_.add(std::max(0.0, point.seconds - point.begin));
    ++ever_;
}

void StepHistory::clear() {
    points_.clear();
    durations_.clear();
    ever_ = 0;
}

std::optional<std::size_t> stepIndexAt(std::span<const StepPoint> steps, double seconds) {
    if (steps.empty()) return {};
    const auto it = std::partition_point(
        steps.begin(), steps.end(), [seconds](const StepPoint& step) { return step.seconds <= seconds; });
    return std::min(static_cast<std::size_t>(it - steps.begin()), steps.size() - 1);
}

std::optional<std::size_t> indexOfStep(std::span<const StepPoint> steps, int step) {
    const auto it = std::partition_point(steps.begin(), steps.end(),
                                         [step](const StepPoint& point) { return point.step < step; });
    if (it == steps.end() || it->step != step) return {};
    return static_cast<std::size_t>(it - steps.begin());
}

double beginOf(std::span<const StepPoint> steps, std::size_t index) {
    return steps[index].begin;
}

double secondsOfStep(std::span<const StepPoint> steps, std::size_t index) {
    return std::max(0.0, steps[index].seconds - beginOf(steps, index));
}

}  // namespace rondo::ui
