#include "engine/data/tables/table_series.h"

#include <algorithm>
#include <array>
#include <cmath>
#include <functional>
#include <map>

#include "engine/data/tables/column_guess.h"

namespace rondo {

namespace {

/// Of a longer table, only the beginning is checked for neighbours that leak.
constexpr std::size_t kMaxNeighbours = 50'000;

/// By row. It also reads a column that is ignored as a feature.
std::vector<double> datesOf(const DataSchema& schema, const TableRows& rows, std::size_t column) {
    const ColumnSchema& own = schema.columns[column];
    const Table& table = rows.file().table;
    const std::size_t place = rows.file().placesOf(schema.columns)[column].value_or(column);
    const TableColumn cells =
        table.read(std::array{Table::Wanted{.column = place, .dateOrder = own.dateOrder}})[0];
    std::vector<double> dates(cells.size());
    for (std::size_t row = 0; row < dates.size(); ++row)
        dates[row] = std::isnan(cells.number(row)) ? -HUGE_VAL : cells.number(row);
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

/// The orderliness that a column needs to count as the rows' time; empty if it never does.
std::optional<double> neededOrderliness(const ColumnSchema& column) {
    // A year or a time may also be a house's age or a duration, so the file has to follow it.
    constexpr double kSorted = 0.8;
    if (column.role == ColumnRole::Label || column.type == ColumnType::Category) return std::nullopt;
    if (column.type == ColumnType::Date) return 0;
    if (hasNameAmong(column.name, {"date", "datetime", "timestamp", "unix", "unix time"})) return 0;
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

/// For classes, the same ratio for how often two rows have different labels.
std::optional<double> labelRatio(const DataSchema& schema, const TableRows& rows, const TableSeries& series) {
    constexpr std::size_t kMinPairs = 100;
    NeighbourRatio ratio;
    std::map<std::size_t, std::map<std::uint8_t, double>> counts;
    double changes = 0, expected = 0;
    const std::size_t pairs = visitNeighbours(series, [&](std::size_t client, auto row, auto previous) {
        if (schema.target) return ratio.add(client, rows.target(row), rows.target(previous));
        ++counts[client][rows.label(row).value_or(0)];
        changes += rows.label(row) == rows.label(previous) ? 0 : 1;
    });
    if (pairs < kMinPairs) return std::nullopt;
    if (schema.target) return ratio.value();
    for (const auto& [client, own] : counts) {
        double all = 0, squares = 0;
        for (const auto& [label, count] : own) {
            all += count;
            squares += count * count;
        }
        expected += all - squares / all;
    }
    constexpr double kMinChanges = 20;
    return expected >= kMinChanges ? std::optional(changes / expected) : std::nullopt;
}

bool areNeighboursAlike(const DataSchema& schema, const TableRows& rows, const TableSeries& series) {
    constexpr double kAlike = 0.5;
    constexpr std::size_t kMaxFeatures = 50, kGroupsPerClient = 256;
    if (labelRatio(schema, rows, series).value_or(1) >= kAlike) return false;
    if (series.dateColumn && schema.columns[*series.dateColumn].type == ColumnType::Date) return true;
    // A table that is only sorted by its label also has neighbours with the same label. Their features are
    // then no closer than those of any two rows with that label.
    const auto binOf = [&](std::uint32_t row) -> std::size_t {
        if (!schema.target) return rows.label(row).value_or(0);
        const std::vector<double>& deciles = schema.target->deciles;
        return static_cast<std::size_t>(std::ranges::lower_bound(deciles, rows.target(row)) -
                                        deciles.begin());
    };
    std::size_t features = 0, alike = 0;
    for (std::size_t column = 0; column < schema.columns.size() && features < kMaxFeatures; ++column) {
        const ColumnSchema& own = schema.columns[column];
        if (own.role != ColumnRole::Feature || own.type != ColumnType::Number) continue;
        const TableColumn& cells = rows.cells()[column];
        NeighbourRatio ratio;
        visitNeighbours(series, [&](std::size_t client, std::uint32_t row, std::uint32_t previous) {
            ratio.add(client * kGroupsPerClient + binOf(row), cells.number(row), cells.number(previous));
        });
        const std::optional<double> value = ratio.value();
        features += value ? 1 : 0;
        alike += value.value_or(1) < kAlike ? 1 : 0;
    }
    // One such feature may be what the table was sorted by.
    return alike >= 2 && 3 * alike >= features;
}

/// Divides the beginning of a single series by a column. Empty unless that has only a few values.
std::optional<TableSeries> seriesByValue(const TableSeries& whole, const TableColumn& cells) {
    constexpr std::size_t kMinRowsPerSeries = 20;
    const SampleNumbers& rows = whole.byClient.front();
    const std::size_t count = std::min(rows.size(), kMaxNeighbours);
    std::map<double, SampleNumbers> byValue;
    for (std::size_t i = 0; i < count; ++i) {
        if (!std::isnan(cells.value(rows[i]))) byValue[cells.value(rows[i])].push_back(rows[i]);
        if (kMinRowsPerSeries * byValue.size() > count) return std::nullopt;
    }
    TableSeries apart = whole;
    apart.byClient.clear();
    for (auto& [value, own] : byValue) apart.byClient.push_back(std::move(own));
    return apart;
}

}  // namespace

TableSeries::TableSeries(const DataSchema& schema, const TableRows& rows, const SampleNumbers& chosen,
                         std::optional<std::size_t> clientColumn)
    : byClient(clientColumn ? schema.columns[*clientColumn].categories.size() : 1) {
    // Of several dates, such as those of a birth and a visit, the file tends to follow the one that counts.
    constexpr double kClearlyMore = 0.2;
    std::vector<double> dates;
    double best = -kClearlyMore - 0.01;
    for (std::size_t column = 0; column < schema.columns.size(); ++column) {
        const std::optional<double> needed = neededOrderliness(schema.columns[column]);
        if (!needed) continue;
        std::vector<double> candidate = datesOf(schema, rows, column);
        const double order = orderliness(candidate);
        if (order < *needed || order <= best + kClearlyMore) continue;
        best = order;
        dateColumn = column;
        dates = std::move(candidate);
    }
    for (const std::uint32_t row : chosen)
        if (const std::int32_t client = clientColumn ? rows.category(*clientColumn, row) : 0; client >= 0)
            byClient[static_cast<std::size_t>(client)].push_back(row);
    if (!dateColumn) return;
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

bool neighboursLeak(const DataSchema& schema, const TableRows& rows, const TableSeries& series) {
    if (schema.image) return false;
    if (areNeighboursAlike(schema, rows, series)) return true;
    if (series.byClient.size() != 1) return false;
    // The rows of several stations or shops may take turns.
    constexpr std::size_t kMaxTriedColumns = 30;
    for (std::size_t column = 0; column < std::min(schema.columns.size(), kMaxTriedColumns); ++column) {
        if (schema.columns[column].role != ColumnRole::Feature) continue;
        const std::optional<TableSeries> apart = seriesByValue(series, rows.cells()[column]);
        if (apart && areNeighboursAlike(schema, rows, *apart)) return true;
    }
    return false;
}

}  // namespace rondo
