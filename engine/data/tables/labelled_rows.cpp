#include "engine/data/tables/labelled_rows.h"

#include <algorithm>
#include <cmath>
#include <utility>

#include "engine/data/cells/categories.h"

namespace rondo {

LabelledRows::LabelledRows(const DataSchema& described, const TableRows& rows, SampleNumbers chosen)
    : schema(described), table(rows), numbers(std::move(chosen)), clients(rows.size()), bins(rows.size()) {
    for (std::size_t i = 0; i < schema.columns.size(); ++i) {
        if (schema.columns[i].role == ColumnRole::Label) labelColumn = i;
        if (schema.columns[i].role == ColumnRole::Client) clientColumn = i;
    }
    if (const std::optional<std::size_t> column = clientColumn) {
        clientCount = std::max<std::size_t>(1, schema.columns[*column].categories.size());
        for (const std::uint32_t row : numbers)
            clients[row] = static_cast<std::uint32_t>(std::max(0, table.category(*column, row)));
    }
    if (!schema.target) {
        for (const std::uint32_t row : numbers) bins[row] = table.label(row).value_or(0);
        return;
    }
    constexpr std::size_t kMaxSorted = 5000, kDeciles = kTargetQuantiles;
    std::vector<double> targets, bounds;
    for (const std::uint32_t row : someOf(numbers, kMaxSorted)) targets.push_back(table.target(row));
    std::ranges::sort(targets);
    for (std::size_t decile = 1; decile < kDeciles; ++decile)
        bounds.push_back(targets[decile * targets.size() / kDeciles]);
    for (const std::uint32_t row : numbers)
        bins[row] =
            static_cast<std::uint8_t>(std::ranges::lower_bound(bounds, table.target(row)) - bounds.begin());
}

double LabelledRows::labelDistance(std::uint32_t a, std::uint32_t b) const {
    if (schema.target) return std::abs(table.target(a) - table.target(b));
    return bins[a] == bins[b] ? 0 : 1;
}

std::vector<std::size_t> LabelledRows::features(std::size_t max) const {
    std::vector<std::size_t> all, some;
    for (std::size_t i = 0; i < schema.columns.size(); ++i)
        if (schema.columns[i].role == ColumnRole::Feature) all.push_back(i);
    some.resize(std::min(max, all.size()));
    for (std::size_t i = 0; i < some.size(); ++i) some[i] = all[i * all.size() / some.size()];
    return some;
}

double cellDistance(const TableColumn& cells, std::uint32_t a, std::uint32_t b) {
    if (cells.hasWords()) return cells.key(a) == cells.key(b) ? 0 : 1;
    return std::abs(cells.number(a) - cells.number(b));
}

std::vector<double> keysOf(const TableColumn& cells, const SampleNumbers& rows) {
    std::vector<bool> isMissing;
    isMissing.reserve(cells.words.size());
    for (const std::string& word : cells.words) isMissing.push_back(meansMissing(word));
    std::vector<double> keys;
    keys.reserve(rows.size());
    for (const std::uint32_t row : rows) {
        const double key = cells.key(row);
        const bool isKeptWord = cells.hasWords() && key < static_cast<double>(isMissing.size());
        keys.push_back(isKeptWord && isMissing[cells.codes[row]] ? std::nan("") : key);
    }
    return keys;
}

}  // namespace rondo
