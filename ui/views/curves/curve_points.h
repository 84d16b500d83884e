#pragma once

#include <cstddef>
#include <functional>
#include <optional>
#include <vector>

namespace rondo::ui {

/// One value of a curve, with its position on every possible x axis.
struct CurvePoint {
    int step = 0;
    double seconds = 0, value = 0;  ///< run time; the value that is drawn
    double bytes = 0;               ///< payload that all ranks had sent by then
    int done = 0;                   ///< steps that were finished by then
};

struct CurveXY {
    double x = 0, y = 0;
};

/// Reduces a curve of any length to a few thousand points. Neighbours share a bucket, which keeps its
/// smallest and its largest value and, as a gap, the first one that is not finite. Exact while there are no
/// more points than buckets.
class ThinnedCurve {
  public:
    static constexpr std::size_t kMost = 2048;
    explicit ThinnedCurve(std::size_t buckets = kMost) : most_(buckets) {}
    void add(const CurvePoint& point);
    void clear();
    /// In order of steps; at most three for each bucket, and the last one.
    std::vector<CurvePoint> points() const;
    /// The mean of each bucket, between the exact first and last points. NaN where a value is not finite.
    std::vector<CurveXY> means(const std::function<double(const CurvePoint&)>& xOf) const;
    bool empty() const { return buckets_.empty(); }
    /// The latest point. The curve must not be empty.
    const CurvePoint& last() const { return buckets_.back().last; }

  private:
    struct Bucket {
        std::optional<CurvePoint> least, most, broken;
        CurvePoint first, last;
        double sum = 0;
        std::size_t count = 0;
        void take(const CurvePoint& point);
        void take(const Bucket& next);
    };
    std::size_t most_, wide_ = 1;  ///< points in a full bucket
    std::vector<Bucket> buckets_;
};

/// A centred moving average over at most 5% of the points, so it has no lag and leaves short runs as they
/// are. The window shrinks towards the start, which stays exact. At the end, where it no longer fits, the
/// curve continues its trend. A value that is not finite or exceeds `ceiling` stays as it is, and does not
/// affect its neighbours.
std::vector<CurveXY> smoothed(const std::vector<CurveXY>& curve, double ceiling);

/// Several curves combined: at every x their mean, smallest and largest value, and standard deviation.
struct MeanAndRange {
    std::vector<double> x, mean, low, high, deviation;  ///< of equal length

    /// Each curve must be in order of x; between its points it is a straight line. The result covers only the
    /// x that all curves have, because the mean would jump where one ends. Where one of them is not finite,
    /// mean and range are NaN. Empty when a curve is empty, or when they have no x in common.
    static MeanAndRange of(const std::vector<std::vector<CurveXY>>& curves, std::size_t most = 2048);
};

}  // namespace rondo::ui
