#include "engine/model/stage_cut.h"

#include <algorithm>
#include <limits>
#include <string>

#include "engine/base/text.h"

namespace rondo {

namespace {

constexpr double kNoWay = std::numeric_limits<double>::infinity();
/// Differences below this factor are rounding errors from adding in another order.
constexpr double kSame = 1 + 1e-12;

Result<std::vector<int>> byHand(int layers, int parts, std::span<const std::int64_t> cutAt) {
    const auto problem = [](std::string what) { return Problem{"algorithm.split_points", std::move(what)}; };
    if (cutAt.size() != static_cast<std::size_t>(parts - 1))
        return problem(counted(cutAt.size(), "split point") + ", expected " + std::to_string(parts - 1) +
                       " for " + counted(parts, "partition"));
    std::vector<int> begins{0};
    for (const std::int64_t at : cutAt) {
        if (at < 1 || at >= layers)
            return problem(std::to_string(at) + ", expected 1 to " + std::to_string(layers - 1) +
                           " because the model has layers 0 to " + std::to_string(layers - 1));
        if (at <= begins.back())
            return problem(std::to_string(at) + " follows " + std::to_string(begins.back()) +
                           ", but split points must be in increasing order");
        begins.push_back(static_cast<int>(at));
    }
    return begins;
}

class EvenCut {
  public:
    EvenCut(std::span<const double> weights, std::span<const double> speeds)
        : layers_(static_cast<int>(weights.size())),
          parts_(static_cast<int>(speeds.size())),
          speeds_(speeds),
          sums_(weights.size() + 1) {
        for (std::size_t i = 0; i < weights.size(); ++i) sums_[i + 1] = sums_[i] + weights[i];
    }

    std::vector<int> begins() {
        const Table largest =
            fill([](double part) { return part; }, [](double a, double b) { return std::max(a, b); }, kNoWay);
        const double limit = at(largest, 0, 0) * kSame;
        const auto square = [](double part) { return part * part; };
        const Table squares = fill(
            square, [](double a, double b) { return a + b; }, limit);
        std::vector<int> begins{0};
        for (int part = 0; part + 1 < parts_; ++part) {
            const int begin = begins.back();
            // Among equally good cuts the one in which this part is longest.
            for (int end = layers_ - (parts_ - part - 1); end > begin; --end) {
                const double own = sumOf(part, begin, end);
                if (own > limit ||
                    square(own) + at(squares, part + 1, end) > at(squares, part, begin) * kSame)
                    continue;
                begins.push_back(end);
                break;
            }
        }
        return begins;
    }

  private:
    /// table[part][layer]: the lowest cost of `part` and all later parts if `part` begins at `layer`.
    using Table = std::vector<std::vector<double>>;
    static double at(const Table& table, int part, int layer) {
        return table[static_cast<std::size_t>(part)][static_cast<std::size_t>(layer)];
    }
    double sumOf(int part, int begin, int end) const {
        return (sums_[static_cast<std::size_t>(end)] - sums_[static_cast<std::size_t>(begin)]) /
               speeds_[static_cast<std::size_t>(part)];
    }

    template <class Cost, class Join>
    Table fill(Cost cost, Join join, double limit) const {
        Table table(static_cast<std::size_t>(parts_),
                    std::vector<double>(static_cast<std::size_t>(layers_) + 1, kNoWay));
        for (int part = parts_ - 1; part >= 0; --part)
            for (int begin = part; begin < layers_; ++begin) {
                double& best = table[static_cast<std::size_t>(part)][static_cast<std::size_t>(begin)];
                if (part == parts_ - 1) {
                    if (sumOf(part, begin, layers_) <= limit) best = cost(sumOf(part, begin, layers_));
                    continue;
                }
                for (int end = begin + 1; end < layers_ && sumOf(part, begin, end) <= limit; ++end)
                    best = std::min(best, join(cost(sumOf(part, begin, end)), at(table, part + 1, end)));
            }
        return table;
    }

    const int layers_, parts_;
    const std::span<const double> speeds_;
    std::vector<double> sums_;
};

}  // namespace

Result<std::vector<int>> cutLayers(std::span<const double> weights, int parts, CutBy by,
                                   std::span<const std::int64_t> cutAt, std::string_view partsSetting) {
    const int layers = static_cast<int>(weights.size());
    if (parts < 1) return Problem{std::string(partsSetting), std::to_string(parts) + ", expected 1 or more"};
    if (parts > layers)
        return Problem{std::string(partsSetting), "a model with " + counted(layers, "layer") +
                                                      " cannot be split into " + std::to_string(parts) +
                                                      " partitions; use at most " + std::to_string(layers)};
    if (by == CutBy::Hand) return byHand(layers, parts, cutAt);
    return cutLayersBySpeed(weights, std::vector<double>(static_cast<std::size_t>(parts), 1.0));
}

std::vector<int> cutLayersBySpeed(std::span<const double> seconds, std::span<const double> speeds) {
    return EvenCut(seconds, speeds).begins();
}

}  // namespace rondo
