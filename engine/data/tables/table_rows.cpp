#include "engine/data/tables/table_rows.h"

#include <algorithm>
#include <cmath>

#include "engine/data/cells/categories.h"
#include "engine/data/cells/cell_number.h"
#include "engine/data/data_words.h"
#include "engine/data/tables/column_guess.h"

namespace rondo {

TableRows::TableRows(TableFile file, const std::vector<ColumnSchema>& columns)
    : file_(std::move(file)), places_(file_.placesOf(columns)), cells_(columns.size()) {}

void TableRows::require(const DataSchema& schema, ColumnRole role) const {
    std::vector<std::string> absent;
    for (std::size_t i = 0; i < schema.columns.size(); ++i)
        if (schema.columns[i].role == role && !has(i)) absent.push_back(schema.columns[i].title());
    if (!absent.empty())
        file_.refuse("has no " + std::string(nameOf(role)) + (absent.size() > 1 ? " columns " : " column ") +
                     listOfNames(absent) + ", which the training data has");
}

std::vector<Table::Column> TableRows::survey() const {
    std::vector<Table::Column> surveyed;
    surveyed.reserve(places_.size());
    for (const auto& place : places_)
        surveyed.push_back(place ? file_.table.columns()[*place] : Table::Column{});
    return surveyed;
}

void TableRows::read(const DataSchema& schema, const LoadWatch& watch, std::size_t maxWords,
                     std::span<const Table::Column> reference) {
    std::vector<Table::Wanted> wanted;
    std::vector<std::size_t> targets;
    for (std::size_t i = 0; i < schema.columns.size(); ++i) {
        const ColumnSchema& column = schema.columns[i];
        const std::optional<std::size_t> place = places_[i];
        if (!place || column.role == ColumnRole::Ignored) continue;
        Table::Wanted& one = wanted.emplace_back(Table::Wanted{*place, column.type == ColumnType::Category});
        if (column.role != ColumnRole::Client) one.maxWords = maxWords;
        if (!reference.empty()) one.marks = reference[i].marks;
        if (column.type == ColumnType::Date) {
            one.firstYear = column.firstYear;
            const bool ownOrder = column.dateOrder == DateOrder::Auto && reference.empty();
            one.dateOrder = ownOrder ? file_.table.columns()[*place].dateOrder.value_or(DateOrder::Auto)
                                     : column.dateOrder;
        }
        targets.push_back(i);
    }
    std::vector<TableColumn> read = file_.table.read(wanted, watch);
    for (std::size_t i = 0; i < read.size(); ++i) cells_[targets[i]] = std::move(read[i]);
}

void TableRows::refuseCells(const DataSchema& schema, Refused refused) const {
    std::size_t firstLine = SIZE_MAX;
    std::string problem;
    for (std::size_t i = 0; i < cells_.size(); ++i) {
        const std::optional<std::size_t> place = places_[i];
        if (!place || schema.columns[i].role == ColumnRole::Ignored) continue;
        const TableColumn& column = cells_[i];
        const auto consider = [&](const TableColumn::Example& cell, const auto& why) {
            if (cell.count == 0 || cell.line >= firstLine) return;
            firstLine = cell.line;
            problem = file_.lineName(cell.line) + ", " + file_.table.nameOf(*place) + ": " +
                      (cell.text.empty() ? "empty" : cell.text) + why();
        };
        const std::string expected = column.hasWords()                            ? ", expected a value"
                                     : schema.columns[i].type == ColumnType::Date ? ", expected a date"
                                                                                  : ", expected a number";
        const auto unusable = [&] {
            return expected + (refused.gaps ? "; set data.missing to fill or drop" : "");
        };
        consider(column.ambiguous, [&] {
            const std::string& text = column.ambiguous.text;
            return " is ambiguous; write " +
                   std::to_string(static_cast<std::int64_t>(cellNumber(text).withThousands())) +
                   " for a whole number, or " + text + "0 for a decimal";
        });
        if (refused.texts) consider(column.texts, unusable);
        if (refused.gaps) consider(column.gaps, unusable);
    }
    if (!problem.empty()) file_.refuse(problem);
}

void TableRows::bind(const DataSchema& schema) {
    categories_.assign(cells_.size(), {});
    for (std::size_t i = 0; i < cells_.size(); ++i) {
        const ColumnSchema& column = schema.columns[i];
        if (column.role == ColumnRole::Ignored || !has(i)) continue;
        const bool isLabel = column.role == ColumnRole::Label;
        if (isLabel) label_ = i;
        if (cells_[i].hasWords())
            categories_[i] = categoryIndices(cells_[i].words, isLabel ? schema.classes : column.categories);
    }
    classStarts_.clear();
    classesAreRanges_ = false;
    for (const std::string_view name : schema.classes) {
        const std::size_t to = name.find(" to ");
        classStarts_.push_back(cellNumber(name.substr(0, to)).value);
        classesAreRanges_ = classesAreRanges_ || to != std::string_view::npos;
    }
}

std::int32_t TableRows::category(std::size_t column, std::size_t row) const {
    return categories_[column][cells_[column].codes[row]];
}

bool TableRows::isMissing(std::size_t column, std::size_t row) const {
    const TableColumn& cells = cells_[column];
    return cells.hasWords() ? category(column, row) == kMissingCategory : std::isnan(cells.number(row));
}

std::optional<std::uint8_t> TableRows::label(std::size_t row) const {
    if (!label_ || isMissing(*label_, row)) return std::nullopt;
    if (cells_[*label_].hasWords()) {
        const std::int32_t index = category(*label_, row);
        return index >= 0 ? std::optional(static_cast<std::uint8_t>(index)) : std::nullopt;
    }
    const double value = cells_[*label_].number(row);
    const auto next =
        static_cast<std::size_t>(std::ranges::upper_bound(classStarts_, value) - classStarts_.begin());
    if (!classesAreRanges_ && (next == 0 || classStarts_[next - 1] != value)) return std::nullopt;
    return static_cast<std::uint8_t>(std::max<std::size_t>(next, 1) - 1);
}

double TableRows::target(std::size_t row) const {
    return label_ && !cells_[*label_].hasWords() ? cells_[*label_].number(row) : std::nan("");
}

void TableRows::appendInputs(const DataSchema& schema, std::size_t row, std::vector<float>& inputs) const {
    constexpr double kLargest = 1e30;  // still a float
    for (std::size_t i = 0; i < cells_.size(); ++i) {
        const ColumnSchema& column = schema.columns[i];
        if (column.role != ColumnRole::Feature) continue;
        if (column.type == ColumnType::Category) {
            const std::size_t first = inputs.size();
            inputs.resize(first + column.categories.size());
            std::int32_t index = category(i, row);
            if (index == kMissingCategory && !column.categories.empty() && column.categories[0].empty())
                index = 0;
            if (index >= 0) inputs[first + static_cast<std::size_t>(index)] = 1;
            continue;
        }
        const double value = isMissing(i, row) ? column.mean : cells_[i].number(row);
        const double input = schema.standardised ? (value - column.mean) / column.std : value;
        inputs.push_back(static_cast<float>(std::clamp(input, -kLargest, kLargest)));
    }
}

void TableRows::appendPixels(const DataSchema& schema, std::size_t row,
                             std::vector<std::uint8_t>& pixels) const {
    const ImageSchema image = schema.image.value_or(ImageSchema{});
    const double scale = 255 / (image.white - image.black);
    for (std::size_t i = 0; i < cells_.size(); ++i) {
        if (schema.columns[i].role != ColumnRole::Feature) continue;
        const double level = (cells_[i].number(row) - image.black) * scale;
        pixels.push_back(level > 0 ? static_cast<std::uint8_t>(std::lround(std::min(level, 255.0))) : 0);
    }
}

}  // namespace rondo
