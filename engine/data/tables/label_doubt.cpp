#include "engine/data/tables/label_doubt.h"

#include <algorithm>
#include <cmath>
#include <map>
#include <numeric>
#include <set>
#include <vector>

#include "engine/data/cells/column_names.h"
#include "engine/data/held_back.h"
#include "engine/data/hold_out/labelled_samples.h"
#include "engine/data/numeric_target.h"
#include "engine/data/tables/column_guess.h"

namespace rondo {

namespace {

/// A column as a model's target on some rows: one-hot for classes, and centred.
class TrialTarget {
  public:
    explicit TrialTarget(const TableColumn& cells, std::size_t maxRows = 600) {
        constexpr std::size_t kMaxScanned = 50'000;
        SampleNumbers all(cells.size());
        std::iota(all.begin(), all.end(), 0U);
        all = someOf(std::move(all), kMaxScanned);
        const std::vector<double> keys = keysOf(cells, all);
        std::map<double, SampleNumbers> byValue;
        for (std::size_t i = 0; i < all.size(); ++i)
            if (!std::isnan(keys[i])) byValue[keys[i]].push_back(all[i]);
        if (cells.hasWords() || byValue.size() <= kFewClasses) {
            // Every class gets the same room, so that a rare one can show that it is predictable.
            for (const auto& [value, own] : byValue) {
                const std::size_t count = std::min(own.size(), maxRows / byValue.size());
                for (std::vector<double>& output : outputs_) output.resize(rows.size() + count);
                outputs_.emplace_back(rows.size()).resize(rows.size() + count, 1);
                rows.insert(rows.end(), own.begin(), own.begin() + static_cast<std::ptrdiff_t>(count));
            }
        } else {
            for (std::size_t i = 0; i < all.size() && rows.size() < maxRows; ++i)
                if (!std::isnan(keys[i])) rows.push_back(all[i]);
            outputs_ = {ranksOf(cells)};
        }
        for (std::vector<double>& output : outputs_) {
            const double mean =
                std::accumulate(output.begin(), output.end(), 0.0) / static_cast<double>(rows.size());
            for (double& value : output) {
                value -= mean;
                squares_ += value * value;
            }
        }
    }

    /// Between 0 and 1, by row. Equal values have the same rank, and a missing one is in the middle.
    std::vector<double> ranksOf(const TableColumn& cells) const {
        std::vector<double> sorted, ranks;
        for (const std::uint32_t row : rows)
            if (!std::isnan(cells.key(row))) sorted.push_back(cells.key(row));
        std::ranges::sort(sorted);
        for (const std::uint32_t row : rows) {
            const auto equal = std::ranges::equal_range(sorted, cells.key(row));
            const auto place =
                static_cast<double>(equal.begin() - sorted.begin()) + static_cast<double>(equal.size()) / 2;
            ranks.push_back(std::isnan(cells.key(row)) ? 0.5 : place / static_cast<double>(sorted.size()));
        }
        return ranks;
    }

    /// The fraction of the variance that the means of these bins explain, less what chance gives.
    double explainedByBins(const std::vector<double>& binOfRow) const {
        std::map<double, std::vector<std::size_t>> bins;
        for (std::size_t i = 0; i < rows.size(); ++i) bins[binOfRow[i]].push_back(i);
        if (2 * bins.size() > rows.size()) return 0;
        double between = 0;
        for (const auto& [bin, members] : bins)
            for (const std::vector<double>& output : outputs_) {
                const double sum = sumOver(members, output);
                between += sum * sum / static_cast<double>(members.size());
            }
        const double chance = (squares_ - between) / static_cast<double>(rows.size() - bins.size());
        return (between - static_cast<double>(bins.size() - 1) * chance) / squares_;
    }

    /// A χ² statistic for how the target depends on this column, and its degrees of freedom.
    std::pair<double, double> dependenceOn(const TableColumn& cells) const {
        const auto count = static_cast<double>(rows.size());
        const auto freedom = static_cast<double>(std::max<std::size_t>(2, outputs_.size()) - 1);
        std::vector<double> ranks = ranksOf(cells);
        if (cells.hasWords()) {
            const auto words = static_cast<double>(std::set(std::from_range, ranks).size());
            if (2 * words > count) return {};
            return {freedom * (count * explainedByBins(ranks) + words - 1), freedom * (words - 1)};
        }
        const double mean = std::accumulate(ranks.begin(), ranks.end(), 0.0) / count;
        for (double& rank : ranks) rank -= mean;
        const double squares = std::inner_product(ranks.begin(), ranks.end(), ranks.begin(), 0.0);
        if (!(squares > 1e-9)) return {};
        double explained = 0;
        for (const std::vector<double>& output : outputs_)
            explained +=
                std::pow(std::inner_product(ranks.begin(), ranks.end(), output.begin(), 0.0), 2) / squares;
        return {freedom * count * explained / squares_, freedom};
    }

    /// The squared correlation between the target and its mean among each row's nearest neighbours.
    double explainedByNeighbours(const std::vector<float>& distances) const {
        constexpr std::size_t kNeighbours = 10;
        double product = 0, predictedSquares = 0;
        for (std::size_t i = 0; i < rows.size(); ++i) {
            // The rows are sorted by class, so their place must not break ties.
            const auto nearness = [&](std::size_t j) {
                return std::pair(distances[i * rows.size() + j], rows[j] * 2654435761U);
            };
            std::vector<std::size_t> others(rows.size());
            std::iota(others.begin(), others.end(), std::size_t{0});
            others.erase(others.begin() + static_cast<std::ptrdiff_t>(i));
            std::ranges::nth_element(others, others.begin() + kNeighbours, {}, nearness);
            others.resize(kNeighbours);
            for (const std::vector<double>& output : outputs_) {
                const double predicted = sumOver(others, output);
                product += predicted * output[i];
                predictedSquares += predicted * predicted;
            }
        }
        return product > 0 ? product * product / (predictedSquares * squares_) : 0;
    }

    bool canBeJudged() const {
        constexpr std::size_t kMinRows = 60;
        return rows.size() >= kMinRows && squares_ > 0;
    }
    /// What either measure gives a column of noise at most, nearly always.
    double chance() const { return 25 / static_cast<double>(rows.size()); }

    SampleNumbers rows;

  private:
    static double sumOver(const std::vector<std::size_t>& places, const std::vector<double>& output) {
        double sum = 0;
        for (const std::size_t place : places) sum += output[place];
        return sum;
    }

    std::vector<std::vector<double>> outputs_;
    double squares_ = 0;
};

/// The fraction of a column's variance that the best single other column explains, or all of them together.
double predictability(const DataSchema& schema, std::span<const TableColumn> cells, std::size_t column,
                      const TrialTarget& target) {
    constexpr std::size_t kMaxInDistance = 40, kMaxInputs = 500;
    constexpr float kOtherWord = 1.0F / 6;  // the mean squared distance of two ranks
    const std::size_t count = target.rows.size();
    std::vector<float> distances(count * count);
    double best = 0;
    for (std::size_t input = 0, inputs = 0; input < cells.size() && inputs < kMaxInputs; ++input) {
        const ColumnRole role = schema.columns[input].role;
        if (input == column || (role != ColumnRole::Feature && role != ColumnRole::Label)) continue;
        const bool isText = cells[input].hasWords();
        std::vector<double> bins = target.ranksOf(cells[input]);
        const std::vector<float> ranks(bins.begin(), bins.end());
        if (!isText)
            for (double& bin : bins) bin = std::floor(bin * kTargetQuantiles);
        best = std::max(best, target.explainedByBins(bins));
        if (++inputs > kMaxInDistance) continue;
        for (std::size_t i = 0; i < count; ++i)
            for (std::size_t j = 0; j < count; ++j) {
                const float apart = ranks[i] - ranks[j];
                distances[i * count + j] += isText && apart != 0 ? kOtherWord : apart * apart;
            }
    }
    return std::max(best, target.explainedByNeighbours(distances));
}

/// True if the features together say no more about the label than chance does, and if there are enough rows
/// to have noticed an AUC of about 0.63.
bool isShownUnpredictable(const DataSchema& schema, std::span<const TableColumn> cells, std::size_t label) {
    constexpr std::size_t kMaxRows = 10'000, kMaxInputs = 500;
    constexpr double kWeak = 0.05, kAboveChance = 3, kBelowWeak = 1.65;  // an R², and standard deviations
    const TrialTarget target(cells[label], kMaxRows);
    double statistic = 0, freedom = 0;
    for (std::size_t input = 0; input < std::min(cells.size(), kMaxInputs); ++input) {
        if (schema.columns[input].role != ColumnRole::Feature) continue;
        const auto [own, ownFreedom] = target.dependenceOn(cells[input]);
        statistic += own;
        freedom += ownFreedom;
    }
    const double ofWeak = kWeak * static_cast<double>(target.rows.size());
    return statistic <= freedom + kAboveChance * std::sqrt(2 * freedom) &&
           statistic <= freedom + ofWeak - kBelowWeak * std::sqrt(2 * freedom + 4 * ofWeak);
}

}  // namespace

std::optional<std::size_t> likelierLabel(const DataSchema& schema, std::span<const TableColumn> cells,
                                         std::size_t label, std::span<const std::size_t> rivals) {
    constexpr std::size_t kMaxRivals = 10;
    constexpr double kPredictable = 0.2, kTimesChance = 3;
    if (rivals.empty()) return std::nullopt;
    const TrialTarget guessed(cells[label]);
    if (!guessed.canBeJudged() || predictability(schema, cells, label, guessed) > guessed.chance() ||
        !isShownUnpredictable(schema, cells, label))
        return std::nullopt;
    for (const std::size_t rival : rivals.first(std::min(rivals.size(), kMaxRivals))) {
        // A subject or a site can be told from its rows, but is rarely what a user wants to predict.
        const std::string& name = schema.columns[rival].name;
        if (cells[rival].words.size() >= kMinIdentifiers || isNamedLikeSubject(name) ||
            isNamedLikeClient(name))
            continue;
        const TrialTarget other(cells[rival]);
        if (other.canBeJudged() && predictability(schema, cells, rival, other) >
                                       std::max(kPredictable, kTimesChance * other.chance()))
            return rival;
    }
    return std::nullopt;
}

}  // namespace rondo
