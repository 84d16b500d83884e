#include "engine/data/hold_out/series.h"

#include <algorithm>
#include <cmath>
#include <functional>
#include <map>
#include <ranges>
#include <unordered_set>
#include <utility>

#include "engine/base/random.h"
#include "engine/data/cells/column_names.h"
#include "engine/data/data_words.h"
#include "engine/data/numeric_target.h"

namespace rondo {

namespace {

/// Of a longer table, only the beginning is checked for neighbours that leak.
constexpr std::size_t kMaxNeighbours = 20'000;
/// Neighbours are alike if they differ half as much as other rows.
constexpr double kAlikeRatio = 0.5;

/// By row.
std::vector<double> datesOf(const TableColumn& cells, bool byMinute) {
    std::vector<double> dates(cells.size());
    for (std::size_t row = 0; row < dates.size(); ++row) {
        const double date = byMinute || cells.moments.empty() ? cells.value(row) : cells.moments[row];
        dates[row] = std::isnan(date) ? -HUGE_VAL : date;
    }
    return dates;
}

/// Between 0 for shuffled dates and 1 for dates that only rise or only fall.
double orderliness(const std::vector<double>& dates) {
    double balance = 0, changes = 0;
    for (std::size_t row = 1; row < dates.size(); ++row) {
        if (dates[row] == dates[row - 1]) continue;
        balance += dates[row] > dates[row - 1] ? 1 : -1;
        ++changes;
    }
    return changes > 0 ? std::abs(balance) / changes : -1;
}

bool holdsDates(const ColumnSchema& column) {
    return column.type == ColumnType::Date || isNamedLikeDate(column.name);
}

/// The orderliness that a column needs to count as the rows' time; empty if it never does.
std::optional<double> neededOrderliness(const ColumnSchema& column) {
    // A year or a time may also be a house's age or a duration, so the file has to follow it.
    constexpr double kSorted = 0.8;
    if (column.role == ColumnRole::Label || column.type == ColumnType::Category) return std::nullopt;
    if (holdsDates(column)) return 0;
    if (hasNameAmong(column.name, {"time", "year"})) return kSorted;
    return std::nullopt;
}

/// How much neighbours differ, as a fraction of how much any two rows of their group differ.
class NeighbourRatio {
  public:
    void add(std::size_t group, double value, double previous) {
        if (std::isnan(value) || std::isnan(previous)) return;
        Moments& own = groups_[group];
        const double deviation = value - own.mean;
        own.mean += deviation / ++own.count;
        own.squares += deviation * (value - own.mean);
        steps_ += (value - previous) * (value - previous);
    }
    /// Empty if the values are constant within their groups.
    std::optional<double> value() const {
        double squares = 0;
        for (const auto& [group, own] : groups_) squares += own.squares;
        return squares > 0 ? std::optional(steps_ / (2 * squares)) : std::nullopt;
    }

  private:
    struct Moments {
        double count = 0, mean = 0, squares = 0;
    };
    std::map<std::size_t, Moments> groups_;
    double steps_ = 0;
};

using NeighbourVisit = std::function<void(std::size_t client, std::uint32_t row, std::uint32_t previous)>;

/// Returns the number of pairs.
std::size_t visitNeighbours(const SampleSeries& series, const NeighbourVisit& visit) {
    std::size_t pairs = 0;
    for (std::size_t client = 0; client < series.byClient.size(); ++client) {
        const SampleNumbers& own = series.byClient[client];
        for (std::size_t i = 1; i < own.size() && pairs < kMaxNeighbours; ++i, ++pairs)
            visit(client, own[i], own[i - 1]);
    }
    return pairs;
}

/// For classes, the same ratio for how often two rows have different labels. It is 1 if there are too few.
double labelRatio(const LabelledSamples& rows, const SampleSeries& series) {
    constexpr std::size_t kMinPairs = 50;
    const SampleColumn& label = rows.columns[rows.labelColumn];
    NeighbourRatio ratio;
    std::map<std::size_t, std::map<std::uint8_t, double>> counts;
    double changes = 0, expected = 0;
    const std::size_t pairs = visitNeighbours(series, [&](std::size_t client, auto row, auto previous) {
        if (rows.isRegression()) return ratio.add(client, label.number(row), label.number(previous));
        ++counts[client][rows.bins[row]];
        changes += rows.labelDistance(row, previous);
    });
    if (pairs < kMinPairs) return 1;
    if (rows.isRegression()) return ratio.value().value_or(1);
    for (const auto& [client, own] : counts) {
        double all = 0, squares = 0;
        for (const auto& [label, count] : own) {
            all += count;
            squares += count * count;
        }
        expected += all - squares / all;
    }
    constexpr double kMinChanges = 20;
    return expected >= kMinChanges ? changes / expected : 1;
}

/// How a column changes from each row to the next.
struct ColumnCourse {
    double rises = 0, falls = 0, pairs = 0, returns = 0;  ///< `returns`: to a value that an earlier row had
    double turns = 0;                                     ///< from rising to falling, or back
    std::size_t values = 0;

    ColumnCourse(const TableColumn& cells, const SampleSeries& series) {
        std::unordered_set<double> all, ofClient;
        std::size_t present = SIZE_MAX;
        double lastStep = 0;
        visitNeighbours(series, [&](std::size_t client, std::uint32_t row, std::uint32_t previous) {
            if (std::exchange(present, client) != client) ofClient = {cells.key(previous)};
            ++pairs;
            const double step = cells.key(row) - cells.key(previous);
            if (!(std::abs(step) > 0)) return;
            ++(step > 0 ? rises : falls);
            turns += step * std::exchange(lastStep, step) < 0 ? 1 : 0;
            if (all.size() > kMaxValues) return;
            all.insert(cells.key(row));
            returns += ofClient.insert(cells.key(row)).second ? 0 : 1;
        });
        values = all.size();
    }
    /// True if it only rises or only falls, or if each of its few values has one stretch of rows.
    bool isSortKey() const {
        return rises + falls > 0 && (rises == 0 || falls == 0 ||
                                     (returns == 0 && values <= kMaxValues && 10 * (rises + falls) < pairs));
    }
    /// True if it may be a second sort key, or be computed from the first: it has only a few values, mostly
    /// moves in one direction, or rarely turns.
    bool mayFollowSortKey() const {
        return values <= kFewClasses || 2 * std::abs(rises - falls) >= rises + falls ||
               10 * turns < rises + falls;
    }

    static constexpr std::size_t kMaxValues = 256;
};

/// True if a value is closer to its neighbour's than to that of a row further back. In a sorted table, the
/// features that go with the sort key are about as close to both.
bool wanders(const SampleColumn& column, const SampleSeries& series) {
    constexpr std::size_t kLag = 8;
    constexpr double kMinLead = 0.3, kDeviations = 4;
    double lead = 0, count = 0;
    for (const SampleNumbers& own : series.byClient)
        for (std::size_t i = kLag; i < own.size() && count < kMaxNeighbours; ++i) {
            const double gain = column.distance(own[i], own[i - kLag]) - column.distance(own[i], own[i - 1]);
            if (!(std::abs(gain) > 0)) continue;
            lead += gain > 0 ? 1 : -1;
            ++count;
        }
    return count > 0 && lead >= std::max(kMinLead * count, kDeviations * std::sqrt(count));
}

/// Divides the beginning of a single series by a column. Empty unless that has only a few values.
std::optional<SampleSeries> seriesByValue(const SampleSeries& whole, const TableColumn& cells) {
    constexpr std::size_t kMinRowsPerSeries = 20;
    const SampleNumbers& rows = whole.byClient.front();
    const std::size_t count = std::min(rows.size(), kMaxNeighbours);
    std::map<double, SampleNumbers> byValue;
    for (std::size_t i = 0; i < count; ++i) {
        if (!std::isnan(cells.key(rows[i]))) byValue[cells.key(rows[i])].push_back(rows[i]);
        if (kMinRowsPerSeries * byValue.size() > count) return std::nullopt;
    }
    SampleSeries apart = whole;
    apart.byClient.clear();
    for (auto& [value, own] : byValue) apart.byClient.push_back(std::move(own));
    return apart;
}

/// True if the features jump only a few times, and the order says nothing between the jumps.
bool listsFewClusters(const LabelledSamples& rows, const SampleSeries& series) {
    constexpr std::size_t kMaxClusters = 32;
    constexpr double kJump = 9, kNoOrder = 0.8;  // of squared distances
    std::vector<double> steps;
    visitNeighbours(series, [&](std::size_t, auto row, auto previous) {
        steps.push_back(rows.squaredDistance(row, previous));
    });
    if (steps.empty()) return false;
    std::vector<double> sorted = steps;
    std::ranges::sort(sorted);
    // With few features, a step within a cluster is often far above the median.
    const double limit =
        std::max(kJump * sorted[sorted.size() / 2], kJump / 2 * sorted[sorted.size() * 4 / 5]);
    std::vector<SampleNumbers> stretches;
    std::size_t step = 0;
    visitNeighbours(series, [&](std::size_t, std::uint32_t row, std::uint32_t previous) {
        const bool jumps =
            steps[step++] > limit || (!rows.isRegression() && rows.bins[row] != rows.bins[previous]);
        if (jumps || stretches.empty() || stretches.back().back() != previous) stretches.emplace_back();
        stretches.back().push_back(row);
    });
    if (stretches.size() < 2 || stretches.size() > std::max(kMaxClusters, 5 * rows.classes.size()))
        return false;
    double near = 0, far = 0;
    for (const SampleNumbers& own : stretches)
        for (std::size_t i = 1; i < own.size(); ++i) {
            near += rows.squaredDistance(own[i], own[i - 1]);
            far += rows.squaredDistance(own[i], own[(i + own.size() / 2) % own.size()]);
        }
    const auto drifts = [&](std::size_t feature) {
        NeighbourRatio ratio;
        for (std::size_t i = 0; i < stretches.size(); ++i)
            for (const auto& [previous, row] : stretches[i] | std::views::pairwise)
                ratio.add(i, rows.columns[feature].number(row), rows.columns[feature].number(previous));
        return ratio.value().value_or(1) < kAlikeRatio;
    };
    const auto numeric = [&](std::size_t feature) { return !rows.cells(feature).hasWords(); };
    return near > kNoOrder * far && std::ranges::none_of(rows.measured | std::views::filter(numeric), drifts);
}

bool hasDates(const LabelledSamples& rows, const SampleSeries& series) {
    return series.timeColumn && holdsDates(rows.columns[*series.timeColumn].about);
}

}  // namespace

std::optional<std::size_t> timeColumnOf(const LabelledSamples& rows, bool byMinute) {
    // Of several dates, such as those of a birth and a visit, the file tends to follow the one that counts.
    constexpr double kClearlyMore = 0.2;
    std::optional<std::size_t> found;
    double best = -kClearlyMore - 0.01;
    for (std::size_t column = 0; column < rows.columns.size(); ++column) {
        const std::optional<double> needed = neededOrderliness(rows.columns[column].about);
        if (!needed) continue;
        const double order = orderliness(datesOf(rows.cells(column), byMinute));
        if (order < *needed || order <= best + kClearlyMore) continue;
        best = order;
        found = column;
    }
    return found;
}

SampleSeries::SampleSeries(const LabelledSamples& rows, std::optional<std::size_t> column, bool byMinute)
    : timeColumn(column), byClient(rows.clientCount) {
    for (const std::uint32_t row : rows.numbers) byClient[rows.clients[row]].push_back(row);
    if (!column) return;
    const std::vector<double> dates = datesOf(rows.cells(*column), byMinute);
    for (SampleNumbers& own : byClient)
        std::ranges::stable_sort(own, {}, [&](std::uint32_t row) { return dates[row]; });
}

SampleSeries SampleSeries::byClass(const LabelledSamples& rows) const {
    SampleSeries apart = *this;
    apart.byClient.clear();
    for (const SampleNumbers& own : byClient) {
        std::map<std::uint8_t, SampleNumbers> classes;
        for (const std::uint32_t row : own) classes[rows.bins[row]].push_back(row);
        apart.byClient.append_range(classes | std::views::values);
    }
    return apart;
}

bool listsClassByClass(const LabelledSamples& rows, const SampleSeries& series) {
    if (rows.isRegression()) return false;
    std::size_t stretches = 0, clients = 0;
    for (const SampleNumbers& own : series.byClient) {
        clients += own.empty() ? 0 : 1;
        for (std::size_t i = 0; i < own.size(); ++i)
            stretches += i == 0 || rows.bins[own[i]] != rows.bins[own[i - 1]] ? 1 : 0;
    }
    return stretches > clients && stretches <= 2 * series.byClass(rows).byClient.size();
}

SampleNumbers SampleSeries::latest(std::size_t count) const {
    std::size_t all = 0;
    for (const SampleNumbers& own : byClient) all += own.size();
    // Rounding the running total keeps the sum, even if every client has only a few rows.
    SampleNumbers test;
    std::size_t seen = 0;
    for (const SampleNumbers& own : byClient) {
        if (own.empty()) continue;
        seen += own.size();
        const std::size_t due = (seen * count + all / 2) / all;
        const std::size_t wanted = std::min(due - std::min(due, test.size()), own.size() - 1);
        test.insert(test.end(), own.end() - static_cast<std::ptrdiff_t>(wanted), own.end());
    }
    return test;
}

bool neighboursLeak(const LabelledSamples& rows, const SampleSeries& series) {
    constexpr double kSomewhatAlike = 0.75;
    constexpr std::size_t kBinsPerClient = 256;
    const double ratioOfLabels = labelRatio(rows, series);
    if (ratioOfLabels >= kSomewhatAlike) return false;
    const bool areLabelsAlike = ratioOfLabels < kAlikeRatio, isDated = hasDates(rows, series);
    if (areLabelsAlike && isDated) return true;
    if (listsFewClusters(rows, series)) return false;
    const bool isSortedByLabel = ColumnCourse(rows.cells(rows.labelColumn), series).isSortKey();
    bool isSorted = isSortedByLabel;
    std::size_t features = 0, alike = 0, wandering = 0;
    for (const std::size_t column : rows.measured) {
        const SampleColumn& values = rows.columns[column];
        const TableColumn& cells = *values.cells;
        const ColumnCourse course(cells, series);
        isSorted |= course.isSortKey();
        const bool isClock = course.isSortKey() && isNamedLikeTime(rows.columns[column].about.name);
        if (isClock && areLabelsAlike && !isSortedByLabel && wanders(rows.columns[rows.labelColumn], series))
            return true;
        if (course.isSortKey() || cells.hasWords()) continue;
        // Rows with the same label may be alike for that reason alone.
        NeighbourRatio ratio;
        visitNeighbours(series, [&](std::size_t client, std::uint32_t row, std::uint32_t previous) {
            ratio.add(client * kBinsPerClient + rows.bins[row], values.number(row), values.number(previous));
        });
        features += ratio.value() ? 1 : 0;
        if (ratio.value().value_or(1) >= kAlikeRatio) continue;
        ++alike;
        wandering += !course.mayFollowSortKey() && wanders(values, series) ? 1 : 0;
    }
    if (isSorted && !isDated)
        return areLabelsAlike && wandering >= std::clamp<std::size_t>(features, 1, 2) &&
               3 * wandering >= features;
    return wandering > 0 || (areLabelsAlike && alike >= 2 && 3 * alike >= features);
}

std::optional<std::size_t> columnOfSeparateSeries(const LabelledSamples& rows, const SampleSeries& series,
                                                  std::size_t min) {
    constexpr std::size_t kMaxTriedColumns = 30;
    if (series.byClient.size() != 1 || rows.areImages) return std::nullopt;
    const double ratioOfWhole = labelRatio(rows, series);
    for (std::size_t column = 0; column < std::min(rows.columns.size(), kMaxTriedColumns); ++column) {
        if (column == rows.labelColumn || column == series.timeColumn || rows.columns[column].nameParts != 0)
            continue;
        const std::optional<SampleSeries> apart = seriesByValue(series, rows.cells(column));
        if (apart && apart->byClient.size() >= min && labelRatio(rows, *apart) < ratioOfWhole &&
            neighboursLeak(rows, *apart))
            return column;
    }
    return std::nullopt;
}

bool continuesAcross(const LabelledSamples& rows, const SampleSeries& series, std::size_t column) {
    constexpr std::size_t kMinCrossings = 5;
    struct Crossing {
        std::uint32_t row, previous, stranger;
    };
    std::vector<Crossing> crossings;
    Random random(1);
    visitNeighbours(series, [&](std::size_t client, std::uint32_t row, std::uint32_t previous) {
        const SampleNumbers& own = series.byClient[client];
        if (rows.columns[column].distance(row, previous) > 0)
            crossings.push_back({row, previous, own[random.below(own.size())]});
    });
    const auto areAlike = [&](const auto& distance) {
        double near = 0, far = 0;
        for (const auto& [row, previous, stranger] : crossings) {
            if (std::isnan(distance(row, previous) + distance(row, stranger))) continue;
            near += distance(row, previous);
            far += distance(row, stranger);
        }
        return near < kAlikeRatio * far;
    };
    if (crossings.size() < kMinCrossings ||
        !areAlike([&](auto a, auto b) { return rows.labelDistance(a, b); }))
        return false;
    const std::vector<std::size_t>& features = rows.measured;
    const auto alike = std::ranges::count_if(features, [&](std::size_t feature) {
        return feature != column &&
               areAlike([&](auto a, auto b) { return rows.columns[feature].distance(a, b); });
    });
    // Subjects that are listed class by class continue only their label.
    const bool isSortedByLabel = ColumnCourse(rows.cells(rows.labelColumn), series).isSortKey();
    return 3 * alike >= std::ssize(features) || (hasDates(rows, series) && !isSortedByLabel);
}

}  // namespace rondo
