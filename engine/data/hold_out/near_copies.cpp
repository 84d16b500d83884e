#include "engine/data/hold_out/near_copies.h"

#include <algorithm>
#include <array>
#include <bit>
#include <numeric>
#include <set>

#include "engine/base/random.h"

namespace rondo {

namespace {

/// Samples as points in which every feature has the same range. They are numbered in the order of their list.
struct SamplePoints {
    SamplePoints(const LabelledSamples& samples, const SampleNumbers& chosen,
                 const std::vector<std::size_t>& features)
        : width(features.size()), values(chosen.size() * width) {
        for (std::size_t i = 0; i < width; ++i) {
            const SampleColumn& column = samples.columns[features[i]];
            const double middle = std::isfinite(column.low) ? std::midpoint(column.low, column.high) : 0;
            for (std::size_t point = 0; point < chosen.size(); ++point)
                if (const double value = (column.number(chosen[point]) - middle) / column.range;
                    std::isfinite(value))
                    values[point * width + i] = static_cast<float>(value);
        }
    }
    float squaredDistance(std::size_t a, std::size_t b) const {
        float sum = 0;
        for (std::size_t i = 0; i < width; ++i) {
            const float apart = values[a * width + i] - values[b * width + i];
            sum += apart * apart;
        }
        return sum;
    }

    std::size_t width;
    std::vector<float> values;
};

/// Words and flags are left out, because they make even unrelated samples form groups.
std::vector<std::size_t> continuousFeatures(const LabelledSamples& samples, const SampleNumbers& some) {
    constexpr std::size_t kMinValues = 10;
    std::vector<std::size_t> features;
    for (const std::size_t feature : samples.measured) {
        if (samples.cells(feature).hasWords()) continue;
        std::set<double> values;
        for (std::size_t i = 0; i < some.size() && values.size() < kMinValues; ++i)
            if (const double value = samples.cells(feature).number(some[i]); !std::isnan(value))
                values.insert(value);
        if (values.size() == kMinValues || (samples.areImages && values.size() > 1))
            features.push_back(feature);
    }
    return features;
}

/// A histogram of squared distances has four bins in each octave, which are the leading bits of a float.
constexpr unsigned kDroppedDistanceBits = 21;
using DistanceCounts = std::array<double, (1U << (32 - kDroppedDistanceBits))>;

/// Of the pairs within each class, which is a range of the points. For each bin, it counts those below it.
DistanceCounts pairsBelow(const SamplePoints& points, const std::vector<std::size_t>& classEnds) {
    DistanceCounts counts{};
    for (std::size_t begin = 0; const std::size_t end : classEnds)
        for (; begin < end; ++begin)
            for (std::size_t other = begin + 1; other < end; ++other)
                ++counts[std::bit_cast<std::uint32_t>(points.squaredDistance(begin, other)) >>
                         kDroppedDistanceBits];
    std::exclusive_scan(counts.begin(), counts.end(), counts.begin(), 0.0);
    return counts;
}

/// The squared distance that parts a sample's near copies from the rest of its class. Any smooth distribution
/// has more pairs just beyond a distance than a fraction of those within it, so a gap shows groups.
std::optional<float> gapAmong(const LabelledSamples& samples, SampleNumbers some, std::size_t all,
                              const std::vector<std::size_t>& features) {
    constexpr std::size_t kGapBins = 3;
    constexpr double kMaxInGap = 0.25, kTimesChance = 10, kFewCopies = 8, kMinGroups = 40,
                     kMinGroupsOfClass = 8;
    const auto classOf = [&](std::uint32_t sample) {
        return samples.isRegression() ? 0 : samples.bins[sample];
    };
    std::ranges::stable_sort(some, {}, classOf);
    std::vector<std::size_t> classEnds;
    for (std::size_t i = 1; i <= some.size(); ++i)
        if (i == some.size() || classOf(some[i]) != classOf(some[i - 1])) classEnds.push_back(i);
    SamplePoints points(samples, some, features);
    const DistanceCounts below = pairsBelow(points, classEnds);
    const auto count = static_cast<double>(some.size());
    const double smallGroup = std::max(kFewCopies / static_cast<double>(all), 1 / kMinGroups);
    const double maxPairs = std::min(count * count / 2 * smallGroup, below.back() / kMinGroupsOfClass);

    // Of several gaps, the last one has the largest groups. It is cut where it is emptiest.
    std::optional<std::size_t> best;
    const auto inGap = [&](std::size_t bin) { return below[bin + kGapBins] - below[bin]; };
    bool isInGap = false;
    for (std::size_t bin = 0; bin + kGapBins < below.size() && below[bin] <= maxPairs; ++bin) {
        const bool isGap = inGap(bin) + 2 * std::sqrt(inGap(bin) + 1) <= kMaxInGap * below[bin];
        if (isGap && (!isInGap || !best || inGap(bin) < inGap(*best))) best = bin;
        isInGap = isGap;
    }
    if (!best) return std::nullopt;
    // Rounded values leave gaps too, but those stay if each feature is shuffled by itself.
    Random random(seedFor(0, "independent features"));
    for (std::size_t i = 0; i < points.width; ++i)
        for (std::size_t begin = 0; const std::size_t end : classEnds)
            for (; begin < end; ++begin)
                std::swap(points.values[begin * points.width + i],
                          points.values[(begin + random.below(end - begin)) * points.width + i]);
    if (below[*best] < kTimesChance * pairsBelow(points, classEnds)[*best]) return std::nullopt;
    return std::bit_cast<float>(static_cast<std::uint32_t>(*best + 1) << kDroppedDistanceBits);
}

/// Joins the points that are closer than a limit. Each of a few trees halves the points along random
/// directions, and compares only those that end in the same leaf. The result is the same with every library.
class NearGroups {
  public:
    NearGroups(const SamplePoints& points, std::size_t count, float limit)
        : points_(points), limit_(limit), parents_(count) {
        constexpr std::uint64_t kTrees = 8;
        std::ranges::iota(parents_, 0U);
        std::vector<Placed> all(count);
        for (std::uint32_t point = 0; point < count; ++point) all[point].second = point;
        for (std::uint64_t tree = 0; tree < kTrees; ++tree) joinWithin(all, tree);
    }

    /// The first point of its group.
    std::uint32_t rootOf(std::uint32_t point) {
        while (parents_[point] != point) point = parents_[point] = parents_[parents_[point]];
        return point;
    }

  private:
    using Placed = std::pair<float, std::uint32_t>;

    void joinWithin(std::span<Placed> part, std::uint64_t seed) {
        constexpr std::size_t kMaxLeaf = 48;
        if (part.size() <= kMaxLeaf) return joinPairs(part);
        const std::uint64_t salt = Random(seed).bits();
        const auto [first, last] = std::ranges::minmax_element(
            part, {}, [salt](const Placed& one) { return Random(salt ^ one.second).bits(); });
        const std::uint32_t a = first->second, b = last->second;
        for (auto& [place, point] : part)
            place = points_.squaredDistance(point, a) - points_.squaredDistance(point, b);
        const std::size_t half = part.size() / 2;
        std::ranges::nth_element(part, part.begin() + static_cast<std::ptrdiff_t>(half));
        joinWithin(part.first(half), salt + 1);
        joinWithin(part.subspan(half), salt + 2);
    }

    void joinPairs(std::span<const Placed> leaf) {
        for (std::size_t i = 0; i < leaf.size(); ++i)
            for (std::size_t j = 0; j < i; ++j) {
                if (points_.squaredDistance(leaf[i].second, leaf[j].second) >= limit_) continue;
                const std::uint32_t a = rootOf(leaf[i].second), b = rootOf(leaf[j].second);
                parents_[std::max(a, b)] = std::min(a, b);
            }
    }

    const SamplePoints& points_;
    const float limit_;
    SampleNumbers parents_;
};

}  // namespace

void joinNearCopies(Copies& copies, const LabelledSamples& samples) {
    constexpr std::size_t kMinCompared = 1000, kMinFeatures = 3, kMinSets = 15, kMaxPartOfSet = 10;
    SampleNumbers distinct = samples.numbers;
    std::erase_if(distinct, [&](std::uint32_t sample) { return copies.originals[sample] != sample; });
    // A sample of this size has a few dozen pairs of near copies, however many samples there are.
    const auto enough = static_cast<std::size_t>(8 * std::sqrt(static_cast<double>(distinct.size())));
    const SampleNumbers some = someOf(distinct, std::max(kMinCompared, enough));
    const std::vector<std::size_t> features = continuousFeatures(samples, some);
    const std::optional<float> limit =
        features.size() < kMinFeatures ? std::nullopt : gapAmong(samples, some, distinct.size(), features);
    if (!limit) return;
    const SamplePoints points(samples, distinct, features);
    NearGroups groups(points, distinct.size(), *limit);
    std::vector<std::size_t> sizes(distinct.size());
    for (std::uint32_t point = 0; point < distinct.size(); ++point) ++sizes[groups.rootOf(point)];
    const auto isSet = [&](std::size_t size) { return size > 1 && kMaxPartOfSet * size <= distinct.size(); };
    const auto sets = static_cast<std::size_t>(std::ranges::count_if(sizes, isSet));
    if (sets < kMinSets) return;
    SampleNumbers joined = copies.originals;
    for (std::uint32_t point = 0; point < distinct.size(); ++point)
        if (const std::uint32_t root = groups.rootOf(point); isSet(sizes[root]))
            joined[distinct[point]] = distinct[root];
    for (std::uint32_t& original : copies.originals) original = joined[original];
    copies.nearSets = sets;
    copies.stayTogether = true;
}

}  // namespace rondo
