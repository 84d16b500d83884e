#pragma once

#include <cstddef>
#include <optional>
#include <vector>

#include "engine/data/held_back.h"
#include "engine/data/tables/table_rows.h"

namespace rondo {

/// A table's rows as a series for each client, in the order of a date column, or else of the file.
struct TableSeries {
    /// `rows` must be bound to the schema, and `chosen` in the order of the file.
    TableSeries(const DataSchema& schema, const TableRows& rows, const SampleNumbers& chosen,
                std::optional<std::size_t> clientColumn);

    std::optional<std::size_t> dateColumn;
    std::vector<SampleNumbers> byClient;  ///< the oldest row first; a row without a date counts as oldest

    /// The latest rows of each client, about `count` in all. Every client keeps a row to train on.
    SampleNumbers latest(std::size_t count) const;
};

/// True if neighbouring rows are so alike that a random test set has near copies among the training rows.
bool neighboursLeak(const DataSchema& schema, const TableRows& rows, const TableSeries& series);

}  // namespace rondo
