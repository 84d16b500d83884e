#include "engine/data/tables/column_guess.h"

#include <algorithm>
#include <charconv>
#include <cmath>

#include "engine/base/text.h"
#include "engine/base/typed_input.h"
#include "engine/data/cells/column_names.h"
#include "engine/data/data_words.h"
#include "engine/data/schema_text.h"
#include "engine/data/tables/counters.h"
#include "engine/data/tables/pixel_guess.h"

namespace rondo {

namespace {

/// The numbers of a column, as far as they could identify its rows.
struct RowNumbers {
    bool whole = true, increasing = true, unique = true;
    double range = 0;

    explicit RowNumbers(const TableColumn& column) {
        std::vector<double> values;
        for (std::size_t row = 0; row < column.size(); ++row)
            if (!std::isnan(column.number(row))) values.push_back(column.number(row));
        whole = std::ranges::all_of(values, [](double value) { return value == std::floor(value); });
        increasing = std::ranges::adjacent_find(values, std::greater_equal()) == values.end();
        std::ranges::sort(values);
        unique = std::ranges::adjacent_find(values) == values.end();
        if (!values.empty()) range = values.back() - values.front();
    }
};

/// True if a column only numbers the rows: a model would learn the order in which they were written.
bool numbersRows(const ColumnSchema& column, const TableColumn& cells, bool hasHeader) {
    if (column.type != ColumnType::Number) return false;
    const bool first = column.position == 1;
    // This is how pandas and R write their index, and how they name it when they read it back.
    if ((first && hasHeader && (column.name.empty() || column.name == "...1")) ||
        column.name.starts_with("Unnamed: 0"))
        return RowNumbers(cells).whole;
    if (cells.size() < kFewRows) return false;
    if (isNamedLikeId(column.name)) return RowNumbers(cells).unique;
    if (!first || hasHeader) return false;
    const RowNumbers numbers(cells);
    return numbers.whole && numbers.increasing && numbers.range < 2 * static_cast<double>(cells.size());
}

/// Why a column cannot be a feature; empty if it can.
std::string whyUnusable(const ColumnSchema& column, const TableColumn& cells, const Table::Column& surveyed) {
    if (column.type != ColumnType::Category || !hasFreeText(cells.words.size(), cells.size())) return {};
    if (2 * surveyed.localDates > surveyed.words) return kAmbiguousDates;
    if (surveyed.wordsAreExceptions) return "numbers mixed with text, which needs data.missing set to fill";
    return kFreeText;
}

/// The columns at the end of a table in which most cells are empty, unless they are half of the table.
std::span<const std::size_t> mostlyEmptyEnd(std::span<const TableColumn> cells,
                                            std::span<const std::size_t> candidates, std::size_t label) {
    std::size_t count = 0;
    for (auto i = candidates.rbegin(); i != candidates.rend() && *i != label; ++i, ++count)
        if (2 * static_cast<std::size_t>(cells[*i].gaps.count) <= cells[*i].size()) break;
    return candidates.last(2 * count < candidates.size() ? count : 0);
}

/// Splits "mpg in 4 ranges" into the column and the number of ranges, which is 0 for a plain name.
std::pair<std::string, std::size_t> labelAndRanges(const std::string& wanted, const Table& table) {
    constexpr std::string_view kIn = " in ", kRanges = " ranges";
    const std::size_t in = wanted.rfind(kIn);
    if (std::ranges::count(table.columns(), wanted, &Table::Column::name) > 0 || in == std::string::npos ||
        !wanted.ends_with(kRanges) || in + kIn.size() + kRanges.size() >= wanted.size())
        return {wanted, 0};
    const std::string number =
        wanted.substr(in + kIn.size(), wanted.size() - in - kIn.size() - kRanges.size());
    std::size_t ranges = 0;
    const auto [end, error] = std::from_chars(number.data(), number.data() + number.size(), ranges);
    if (error != std::errc() || end != number.data() + number.size() || ranges < 2 || ranges > kMaxClasses)
        throw BadInput(
            Problem{"data.label", wanted + ", expected 2 to " + std::to_string(kMaxClasses) + " ranges"});
    return {wanted.substr(0, in), ranges};
}

}  // namespace

ColumnChoices::ColumnChoices(const CsvData& data, const TableFile& file) {
    const auto listed = [&](const std::vector<std::string>& names, const char* setting) {
        std::vector<bool> chosen(file.table.columns().size());
        for (const std::string& name : names) chosen[file.columnCalled(name, setting)] = true;
        return chosen;
    };
    ignored = listed(data.ignore, "data.ignore");
    numeric = listed(data.numeric, "data.numeric");
    categorical = listed(data.categorical, "data.categorical");
    label = file.labelColumn;
    // The index that pandas saves is shuffled after a split, so it no longer looks like row numbers.
    if (label && file.table.hasHeader() && file.table.columns().front().name.empty() && !numeric[0] &&
        !categorical[0])
        ignored[0] = true;
    if (!data.label.empty()) {
        const auto [name, bins] = labelAndRanges(data.label, file.table);
        label = file.columnCalled(name, "data.label");
        ranges = bins;
    }
    const auto chooseClient = [&](std::size_t column) {
        if (client && client != column)
            ignored[*client] = true;  // the overridden one must not become a feature
        client = column;
    };
    if (file.namesClients) chooseClient(file.table.columns().size() - 1);
    if (file.clientColumn) chooseClient(*file.clientColumn);
    if (!data.client.empty()) chooseClient(file.columnCalled(data.client, "data.client"));
    if (!data.use.clientColumn.empty())
        chooseClient(file.columnCalled(data.use.clientColumn, "split.column"));
    const auto refuse = [&](const char* setting, std::size_t column, const char* other) {
        throw BadInput(Problem{setting, file.table.nameOf(column) + " is also named in " + other +
                                            "; remove it from one of them"});
    };
    if (label && label == client)
        refuse(data.use.clientColumn.empty() ? "data.client" : "split.column", *label, "data.label");
    if (label && ignored[*label]) refuse("data.ignore", *label, "data.label");
    if (!data.group.empty()) {
        const std::size_t column = file.columnCalled(data.group, "data.group");
        if (label == column) refuse("data.group", column, "data.label");
        if (column != client && !numeric[column] && !categorical[column]) ignored[column] = true;
        group = column;
    }
    for (std::size_t i = 0; i < numeric.size(); ++i)
        if (numeric[i] && categorical[i]) refuse("data.numeric", i, "data.categorical");
}

void guessType(ColumnSchema& column, std::size_t index, const Table::Column& surveyed,
               const ColumnChoices& choices, const CsvData& data, bool isLast) {
    constexpr std::int64_t kTooManyForTypos = 10;
    const std::optional<DateOrder> order =
        data.dateOrder != DateOrder::Auto ? data.dateOrder : surveyed.dateOrder;
    const std::int64_t localDates = order ? surveyed.localDates : 0;
    const std::int64_t numbers = surveyed.numbers + localDates, words = surveyed.words - localDates;
    const bool isLabel = choices.label ? index == *choices.label : isLast || labelHint(column.name) > 0;
    // Categories may have many numbers among them: 2, 3, 4 and "5more" doors.
    const bool mixed = words > numbers || ((isLabel || words >= kTooManyForTypos) && 10 * words > numbers);
    const bool wordsAreGaps = (!isLabel || data.target == TargetKind::Number) &&
                              surveyed.wordsAreExceptions && data.missing != MissingCells::Refuse;
    const bool isCategory =
        choices.categorical[index] || index == choices.client ||
        (!choices.numeric[index] && (numbers == 0 || index == choices.group || (mixed && !wordsAreGaps)));
    const bool isDate = 2 * (surveyed.dates + localDates) > numbers;
    column.type = isCategory ? ColumnType::Category : isDate ? ColumnType::Date : ColumnType::Number;
    if (column.type == ColumnType::Date && localDates > 0) column.dateOrder = *order;
    if (column.type == ColumnType::Date) column.firstYear = surveyed.firstYear;
}

std::vector<std::size_t> guessRoles(DataSchema& schema, std::span<const TableColumn> cells,
                                    std::span<const Table::Column> surveyed, const ColumnChoices& choices,
                                    const CsvData& data) {
    std::vector<ColumnSchema>& columns = schema.columns;
    const bool hasHeader =
        std::ranges::any_of(columns, [](const auto& column) { return !column.name.empty(); });
    const auto ignore = [&](std::size_t i, std::string reason) {
        columns[i].role = ColumnRole::Ignored;
        columns[i].reason = std::move(reason);
    };
    const auto typeIsGiven = [&](std::size_t i) { return choices.numeric[i] || choices.categorical[i]; };
    std::vector<std::size_t> candidates;
    for (std::size_t i = 0; i < columns.size(); ++i) {
        const bool guessed = i != choices.label && !typeIsGiven(i);
        if (i == choices.client)
            columns[i].role = ColumnRole::Client;
        else if (choices.ignored[i])
            ignore(i, i == choices.group ? kNamesGroups : "listed in data.ignore");
        else if (guessed && numbersRows(columns[i], cells[i], hasHeader))
            ignore(i, kRowNumbers);
        else if (guessed && surveyed[i].numbers + surveyed[i].words == 0)
            ignore(i, "empty");
        else
            candidates.push_back(i);
    }
    if (candidates.empty()) return {};
    const LabelGuess guess = choices.label ? LabelGuess{*choices.label}
                                           : guessLabel(schema, cells, candidates, choices.client, data);
    const std::size_t label = guess.label;
    columns[label].role = ColumnRole::Label;
    for (const std::size_t i : candidates) {
        if (i == label || typeIsGiven(i)) continue;
        if (std::string reason = whyUnusable(columns[i], cells[i], surveyed[i]); !reason.empty())
            ignore(i, std::move(reason));
    }
    // A table's only feature stays, and so do the pixels of an image.
    auto features = std::ranges::count(columns, ColumnRole::Feature, &ColumnSchema::role);
    for (const std::size_t i : candidates) {
        if (features == 1 || data.earlierReading) break;
        const std::size_t side = sideOfImage(static_cast<std::size_t>(features));
        if (data.readAs == ReadAs::Image ? side > 0 : side >= kMinGuessedSide && !cells[i].bytes.empty())
            continue;
        if (columns[i].role != ColumnRole::Feature || typeIsGiven(i) ||
            !isCounter(schema, cells, i, choices.client))
            continue;
        ignore(i, kRowNumbers);
        --features;
    }
    std::erase_if(candidates, [&](std::size_t i) { return columns[i].role == ColumnRole::Ignored; });
    if (data.missing == MissingCells::Refuse)
        for (const std::size_t i : mostlyEmptyEnd(cells, candidates, label))
            if (!typeIsGiven(i)) ignore(i, "mostly empty");
    for (const std::size_t i : candidates)
        if (columns[i].type == ColumnType::Number && surveyed[i].currencies.size() > 1)
            schema.warnings.push_back("The column " + plainCell(columns[i].title()) + " mixes currencies (" +
                                      listOfNames(surveyed[i].currencies) +
                                      "), and Rondo reads only the numbers. Convert them to one currency");
    guessImage(schema, cells, data);
    return guess.rivals;
}

std::size_t sideOfImage(std::size_t pixels) {
    const auto side = static_cast<std::size_t>(std::lround(std::sqrt(static_cast<double>(pixels))));
    return side * side == pixels ? side : 0;
}

bool hasFreeText(std::size_t different, std::size_t rows) {
    return different > kMaxGuessedCategories || (rows >= kFewRows && 2 * different > rows);
}

}  // namespace rondo
