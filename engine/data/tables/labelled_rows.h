#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <vector>

#include "engine/data/held_back.h"
#include "engine/data/tables/table_rows.h"

namespace rondo {

/// The rows of a table from which a test set is chosen.
struct LabelledRows {
    /// `rows` must be bound to the schema, and `chosen` in the order of the file.
    LabelledRows(const DataSchema& described, const TableRows& rows, SampleNumbers chosen);

    const TableColumn& cells(std::size_t column) const { return table.cells()[column]; }
    /// How much two rows' labels differ: 0 or 1 for classes.
    double labelDistance(std::uint32_t a, std::uint32_t b) const;
    /// At most `max` feature columns, evenly spread over the table.
    std::vector<std::size_t> features(std::size_t max) const;

    const DataSchema& schema;
    const TableRows& table;
    SampleNumbers numbers;
    std::size_t labelColumn = 0;
    std::optional<std::size_t> clientColumn;
    std::size_t clientCount = 1;
    std::vector<std::uint32_t> clients;  ///< by row; all 0 without a client column
    std::vector<std::uint8_t> bins;      ///< by row: its class, or the decile of its target
};

/// How much two cells of a column differ: 0 or 1 for words, and NaN if a number is missing.
double cellDistance(const TableColumn& cells, std::uint32_t a, std::uint32_t b);

/// Equal for the rows that have the same value in this column, and NaN for those that have none.
std::vector<double> keysOf(const TableColumn& cells, const SampleNumbers& rows);

}  // namespace rondo
