#include "engine/data/tables/table_series.h"

#include <algorithm>
#include <cmath>
#include <functional>
#include <map>
#include <unordered_set>
#include <utility>

#include "engine/base/random.h"
#include "engine/data/data_words.h"
#include "engine/data/numeric_target.h"
#include "engine/data/tables/column_names.h"

namespace rondo {

namespace {

/// Of a longer table, only the beginning is checked for neighbours that leak.
constexpr std::size_t kMaxNeighbours = 20'000;
constexpr std::size_t kMaxSeriesFeatures = 50;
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
std::size_t visitNeighbours(const TableSeries& series, const NeighbourVisit& visit) {
    std::size_t pairs = 0;
    for (std::size_t client = 0; client < series.byClient.size(); ++client) {
        const SampleNumbers& own = series.byClient[client];
        for (std::size_t i = 1; i < own.size() && pairs < kMaxNeighbours; ++i, ++pairs)
            visit(client, own[i], own[i - 1]);
    }
    return pairs;
}

/// For classes, the same ratio for how often two rows have different labels. It is 1 if there are too few.
double labelRatio(const LabelledRows& rows, const TableSeries& series) {
    constexpr std::size_t kMinPairs = 50;
    NeighbourRatio ratio;
    std::map<std::size_t, std::map<std::uint8_t, double>> counts;
    double changes = 0, expected = 0;
    const std::size_t pairs = visitNeighbours(series, [&](std::size_t client, auto row, auto previous) {
        if (rows.schema.target) return ratio.add(client, rows.table.target(row), rows.table.target(previous));
        ++counts[client][rows.bins[row]];
        changes += rows.labelDistance(row, previous);
    });
    if (pairs < kMinPairs) return 1;
    if (rows.schema.target) return ratio.value().value_or(1);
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

    ColumnCourse(const TableColumn& cells, const TableSeries& series) {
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
bool wanders(const TableColumn& cells, const TableSeries& series) {
    constexpr std::size_t kLag = 8;
    constexpr double kMinLead = 0.3, kDeviations = 4;
    double lead = 0, count = 0;
    for (const SampleNumbers& own : series.byClient)
        for (std::size_t i = kLag; i < own.size() && count < kMaxNeighbours; ++i) {
            const double gain =
                cellDistance(cells, own[i], own[i - kLag]) - cellDistance(cells, own[i], own[i - 1]);
            if (!(std::abs(gain) > 0)) continue;
            lead += gain > 0 ? 1 : -1;
            ++count;
        }
    return count > 0 && lead >= std::max(kMinLead * count, kDeviations * std::sqrt(count));
}

/// Divides the beginning of a single series by a column. Empty unless that has only a few values.
std::optional<TableSeries> seriesByValue(const TableSeries& whole, const TableColumn& cells) {
    constexpr std::size_t kMinRowsPerSeries = 20;
    const SampleNumbers& rows = whole.byClient.front();
    const std::size_t count = std::min(rows.size(), kMaxNeighbours);
    std::map<double, SampleNumbers> byValue;
    for (std::size_t i = 0; i < count; ++i) {
        if (!std::isnan(cells.key(rows[i]))) byValue[cells.key(rows[i])].push_back(rows[i]);
        if (kMinRowsPerSeries * byValue.size() > count) return std::nullopt;
    }
    TableSeries apart = whole;
    apart.byClient.clear();
    for (auto& [value, own] : byValue) apart.byClient.push_back(std::move(own));
    return apart;
}

bool hasDates(const LabelledRows& rows, const TableSeries& series) {
    return series.timeColumn && holdsDates(rows.schema.columns[*series.timeColumn]);
}

}  // namespace

std::optional<std::size_t> timeColumnOf(const LabelledRows& rows, bool byMinute) {
    // Of several dates, such as those of a birth and a visit, the file tends to follow the one that counts.
    constexpr double kClearlyMore = 0.2;
    std::optional<std::size_t> found;
    double best = -kClearlyMore - 0.01;
    for (std::size_t column = 0; column < rows.schema.columns.size(); ++column) {
        const std::optional<double> needed = neededOrderliness(rows.schema.columns[column]);
        if (!needed) continue;
        const double order = orderliness(datesOf(rows.cells(column), byMinute));
        if (order < *needed || order <= best + kClearlyMore) continue;
        best = order;
        found = column;
    }
    return found;
}

TableSeries::TableSeries(const LabelledRows& rows, std::optional<std::size_t> column, bool byMinute)
    : timeColumn(column), byClient(rows.clientCount) {
    for (const std::uint32_t row : rows.numbers) byClient[rows.clients[row]].push_back(row);
    if (!column) return;
    const std::vector<double> dates = datesOf(rows.cells(*column), byMinute);
    for (SampleNumbers& own : byClient)
        std::ranges::stable_sort(own, {}, [&](std::uint32_t row) { return dates[row]; });
}

SampleNumbers TableSeries::latest(std::size_t count) const {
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

bool neighboursLeak(const LabelledRows& rows, const TableSeries& series) {
    constexpr double kSomewhatAlike = 0.75;
    constexpr std::size_t kBinsPerClient = 256;
    const double ratioOfLabels = labelRatio(rows, series);
    if (rows.schema.image || ratioOfLabels >= kSomewhatAlike) return false;
    const bool areLabelsAlike = ratioOfLabels < kAlikeRatio, isDated = hasDates(rows, series);
    if (areLabelsAlike && isDated) return true;
    const bool isSortedByLabel = ColumnCourse(rows.cells(rows.labelColumn), series).isSortKey();
    bool isSorted = isSortedByLabel;
    std::size_t features = 0, alike = 0, wandering = 0;
    for (const std::size_t column : rows.features(kMaxSeriesFeatures)) {
        const TableColumn& cells = rows.cells(column);
        const ColumnCourse course(cells, series);
        isSorted |= course.isSortKey();
        const bool isClock = course.isSortKey() && isNamedLikeTime(rows.schema.columns[column].name);
        if (isClock && areLabelsAlike && !isSortedByLabel && wanders(rows.cells(rows.labelColumn), series))
            return true;
        if (course.isSortKey() || cells.hasWords()) continue;
        // Rows with the same label may be alike for that reason alone.
        NeighbourRatio ratio;
        visitNeighbours(series, [&](std::size_t client, std::uint32_t row, std::uint32_t previous) {
            ratio.add(client * kBinsPerClient + rows.bins[row], cells.number(row), cells.number(previous));
        });
        features += ratio.value() ? 1 : 0;
        if (ratio.value().value_or(1) >= kAlikeRatio) continue;
        ++alike;
        wandering += !course.mayFollowSortKey() && wanders(cells, series) ? 1 : 0;
    }
    if (isSorted && !isDated)
        return areLabelsAlike && wandering >= std::clamp<std::size_t>(features, 1, 2) &&
               3 * wandering >= features;
    return wandering > 0 || (areLabelsAlike && alike >= 2 && 3 * alike >= features);
}

std::optional<std::size_t> columnOfSeparateSeries(const LabelledRows& rows, const TableSeries& series,
                                                  std::size_t min) {
    constexpr std::size_t kMaxTriedColumns = 30;
    if (series.byClient.size() != 1 || rows.schema.image) return std::nullopt;
    const double ratioOfWhole = labelRatio(rows, series);
    for (std::size_t column = 0; column < std::min(rows.schema.columns.size(), kMaxTriedColumns); ++column) {
        if (column == rows.labelColumn || column == series.timeColumn) continue;
        const std::optional<TableSeries> apart = seriesByValue(series, rows.cells(column));
        if (apart && apart->byClient.size() >= min && labelRatio(rows, *apart) < ratioOfWhole &&
            neighboursLeak(rows, *apart))
            return column;
    }
    return std::nullopt;
}

bool continuesAcross(const LabelledRows& rows, const TableSeries& series, std::size_t column) {
    constexpr std::size_t kMinCrossings = 5;
    struct Crossing {
        std::uint32_t row, previous, stranger;
    };
    std::vector<Crossing> crossings;
    Random random(1);
    visitNeighbours(series, [&](std::size_t client, std::uint32_t row, std::uint32_t previous) {
        const SampleNumbers& own = series.byClient[client];
        if (cellDistance(rows.cells(column), row, previous) > 0)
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
    const std::vector<std::size_t> features = rows.features(kMaxSeriesFeatures);
    const auto alike = std::ranges::count_if(features, [&](std::size_t feature) {
        return feature != column &&
               areAlike([&](auto a, auto b) { return cellDistance(rows.cells(feature), a, b); });
    });
    // Subjects that are listed class by class continue only their label.
    const bool isSortedByLabel = ColumnCourse(rows.cells(rows.labelColumn), series).isSortKey();
    return 3 * alike >= std::ssize(features) || (hasDates(rows, series) && !isSortedByLabel);
}

}  // namespace rondo
