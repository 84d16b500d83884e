#include "ui/views/curves/curve_points.h"

#include <algorithm>
#include <cmath>
#include <limits>
#include <span>

#include "engine/base/mean_and_deviation.h"

namespace rondo::ui {

void ThinnedCurve::Bucket::take(const CurvePoint& point) {
    if (!std::isfinite(point.value)) {
        if (!broken) broken = point;
        return;
    }
    if (!least || point.value < least->value) least = point;
    if (!most || point.value > most->value) most = point;
}

void ThinnedCurve::Bucket::take(const Bucket& next) {
    for (const auto& point : {next.least, next.most, next.broken})
        if (point) take(*point);
    last = next.last;
    sum += next.sum;
    count += next.count;
}

void ThinnedCurve::add(const CurvePoint& point) {
    if (buckets_.size() >= most_ && buckets_.back().count >= wide_) {
        for (std::size_t i = 0; i < buckets_.size(); i += 2) {
            Bucket both = buckets_[i];
            if (i + 1 < buckets_.size()) both.take(buckets_[i + 1]);
            buckets_[i / 2] = both;
        }
        buckets_.resize((buckets_.size() + 1) / 2);
        wide_ *= 2;
    }
    if (buckets_.empty() || buckets_.back().count >= wide_) buckets_.emplace_back().first = point;
    Bucket& bucket = buckets_.back();
    bucket.take(point);
    bucket.last = point;
    bucket.sum += point.value;
    ++bucket.count;
}

void ThinnedCurve::clear() {
    buckets_.clear();
    wide_ = 1;
}

std::vector<CurvePoint> ThinnedCurve::points() const {
    std::vector<CurvePoint> all;
    all.reserve(buckets_.size() * 2);
    for (const Bucket& bucket : buckets_) {
        const auto from = static_cast<std::ptrdiff_t>(all.size());
        if (bucket.least) all.push_back(*bucket.least);
        if (bucket.most && bucket.most->step != bucket.least->step) all.push_back(*bucket.most);
        if (bucket.broken) all.push_back(*bucket.broken);
        std::sort(all.begin() + from, all.end(),
                  [](const CurvePoint& a, const CurvePoint& b) { return a.step < b.step; });
    }
    if (!all.empty() && all.back().step != last().step) all.push_back(last());
    return all;
}

std::vector<CurveXY> ThinnedCurve::means(const std::function<double(const CurvePoint&)>& xOf) const {
    std::vector<CurveXY> all;
    if (empty()) return all;
    if (buckets_.front().count > 1)
        all.push_back({xOf(buckets_.front().first), buckets_.front().first.value});
    for (const Bucket& bucket : buckets_)
        all.push_back(
            {(xOf(bucket.first) + xOf(bucket.last)) / 2, bucket.sum / static_cast<double>(bucket.count)});
    if (buckets_.back().count > 1) all.push_back({xOf(last()), last().value});
    return all;
}

namespace {

/// Replaces the last `radius` averages, whose windows were cut short, by the trend of those before them.
void continueTrend(std::span<CurveXY> averages, std::span<const CurveXY> values, std::size_t radius) {
    if (radius == 0) return;
    const std::size_t anchor = averages.size() - 1 - radius;
    const double slope =
        (averages[anchor].y - averages[anchor - 2 * radius].y) / static_cast<double>(2 * radius);
    const auto [low, high] = std::ranges::minmax(values.last(2 * radius + 1), {}, &CurveXY::y);
    for (std::size_t i = 1; i <= radius; ++i)
        averages[anchor + i].y =
            std::clamp(averages[anchor].y + slope * static_cast<double>(i), low.y, high.y);
}

}  // namespace

std::vector<CurveXY> smoothed(const std::vector<CurveXY>& curve, double ceiling) {
    const auto isUsable = [ceiling](const CurveXY& point) {
        return std::isfinite(point.y) && point.y <= ceiling;
    };
    std::vector<CurveXY> result = curve;
    const auto maxRadius = std::ssize(curve) / 40;
    for (auto begin = std::ranges::find_if(curve, isUsable); begin != curve.end();) {
        const auto end = std::find_if_not(begin, curve.end(), isUsable);
        for (auto at = begin; at != end; ++at) {
            // A loss falls fastest at its start, where a wide window would lift it.
            const auto radius = std::min({maxRadius, (at - begin) / 4, end - 1 - at});
            double sum = 0;
            for (auto other = at - radius; other <= at + radius; ++other) sum += other->y;
            result[static_cast<std::size_t>(at - curve.begin())].y =
                sum / static_cast<double>(2 * radius + 1);
        }
        if (end == curve.end())
            continueTrend(result, curve,
                          static_cast<std::size_t>(std::min(maxRadius, (end - 1 - begin) / 5)));
        begin = std::find_if(end, curve.end(), isUsable);
    }
    return result;
}

namespace {

constexpr double kNothing = std::numeric_limits<double>::quiet_NaN();

/// The value at x. `from` is an index at or before it, and moves along.
double curveValueAt(const std::vector<CurveXY>& curve, double x, std::size_t& from) {
    while (from + 1 < curve.size() && curve[from + 1].x <= x) ++from;
    const CurveXY& before = curve[from];
    if (before.x >= x || from + 1 == curve.size()) return before.y;
    const CurveXY& after = curve[from + 1];
    const double share = (x - before.x) / (after.x - before.x);
    return before.y + (after.y - before.y) * share;
}

}  // namespace

MeanAndRange MeanAndRange::of(const std::vector<std::vector<CurveXY>>& curves, std::size_t most) {
    MeanAndRange all;
    if (curves.empty() || std::any_of(curves.begin(), curves.end(), [](const auto& c) { return c.empty(); }))
        return all;
    double low = curves[0].front().x, high = curves[0].back().x;
    const std::vector<CurveXY>* fewest = &curves[0];
    for (const auto& curve : curves) {
        low = std::max(low, curve.front().x);
        high = std::min(high, curve.back().x);
        if (curve.size() < fewest->size()) fewest = &curve;
    }
    if (!(low <= high)) return all;

    std::vector<double> grid;
    for (const CurveXY& point : *fewest)
        if (point.x >= low && point.x <= high) grid.push_back(point.x);
    if (grid.empty() || grid.front() > low) grid.insert(grid.begin(), low);
    if (grid.back() < high) grid.push_back(high);
    const std::size_t every = grid.size() <= most ? 1 : (grid.size() + most - 1) / most;

    std::vector<std::size_t> places(curves.size(), 0);
    std::vector<double> values(curves.size());
    for (std::size_t i = 0; i < grid.size(); ++i) {
        if (i % every != 0 && i + 1 != grid.size()) continue;
        for (std::size_t c = 0; c < curves.size(); ++c)
            values[c] = curveValueAt(curves[c], grid[i], places[c]);
        if (!std::ranges::all_of(values, [](double value) { return std::isfinite(value); }))
            std::ranges::fill(values, kNothing);
        const auto [mean, deviation] = MeanAndDeviation::of(values);
        all.x.push_back(grid[i]);
        all.mean.push_back(mean);
        all.low.push_back(std::ranges::min(values));
        all.high.push_back(std::ranges::max(values));
        all.deviation.push_back(deviation);
    }
    return all;
}

}  // namespace rondo::ui
