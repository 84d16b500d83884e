#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <vector>

#include "engine/data/schema.h"
#include "engine/data/tables/table_file.h"

namespace rondo {

/// The cells of a table, arranged by the columns of a schema. Training, testing and inference all turn rows
/// into inputs through this class, so they cannot disagree.
class TableRows {
  public:
    /// Finds the columns in the file, but reads nothing yet. Throws BadInput like TableFile::placesOf().
    TableRows(TableFile file, const std::vector<ColumnSchema>& columns);

    const TableFile& file() const { return file_; }
    std::size_t size() const { return static_cast<std::size_t>(file_.table.rows()); }
    bool has(std::size_t column) const { return places_[column].has_value(); }
    /// Throws BadInput, naming all of them, if the file lacks columns of this role.
    void require(const DataSchema& schema, ColumnRole role) const;
    /// What the table's survey found in each column; nothing for absent ones.
    std::vector<Table::Column> survey() const;

    /// Reads the columns that are not ignored. With `reference`, numbers such as 1.234 are read as in that
    /// survey. Words beyond `maxWords` are dropped, except in the client column.
    void read(const DataSchema& schema, const LoadWatch& watch, std::size_t maxWords = SIZE_MAX,
              std::span<const Table::Column> reference = {});
    const std::vector<TableColumn>& cells() const { return cells_; }
    /// The cells of a column as they are written. The file must have it.
    std::vector<std::string> textsOf(std::size_t column) const {
        return file_.table.textsOf(places_[column].value());
    }
    /// Throws BadInput for the first cell in a used column that is an ambiguous number or, if asked for, text
    /// among numbers or missing.
    struct Refused {
        bool texts = false, gaps = false;
    };
    void refuseCells(const DataSchema& schema, Refused refused) const;

    /// Looks up the words and labels in the schema. The functions below need this, again after each change.
    void bind(const DataSchema& schema);
    /// The index of a cell's category or client, kMissingCategory or kUnknownCategory.
    std::int32_t category(std::size_t column, std::size_t row) const;
    bool isMissing(std::size_t column, std::size_t row) const;
    /// The row's class; none if the label is absent, missing or not one of the classes.
    std::optional<std::uint8_t> label(std::size_t row) const;
    /// The label as a number; NaN if it is absent or missing.
    double target(std::size_t row) const;
    void appendInputs(const DataSchema& schema, std::size_t row, std::vector<float>& inputs) const;
    void appendPixels(const DataSchema& schema, std::size_t row, std::vector<std::uint8_t>& pixels) const;

  private:
    TableFile file_;
    std::vector<std::optional<std::size_t>> places_;
    std::vector<TableColumn> cells_;
    std::vector<std::vector<std::int32_t>> categories_;  ///< by column and word
    std::optional<std::size_t> label_;
    std::vector<double> classStarts_;  ///< of a numeric label: the smallest value of each class
    bool classesAreRanges_ = false;
};

}  // namespace rondo
