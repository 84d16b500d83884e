// TableReading: the order of its steps, and the columns of the schema.
#include "engine/data/tables/table_reading.h"

#include <algorithm>
#include <array>
#include <cmath>
#include <limits>
#include <map>

#include "engine/base/text.h"
#include "engine/data/cells/cell_number.h"
#include "engine/data/data_words.h"
#include "engine/data/numeric_target.h"
#include "engine/data/tables/client_tables.h"
#include "engine/data/tables/label_doubt.h"
#include "engine/data/tables/rare_values.h"
#include "engine/data/tables/table_checks.h"
#include "engine/data/tables/table_record.h"

namespace rondo {

namespace {

/// Sets the mean and standard deviation of a column from the chosen rows. A constant column keeps a deviation
/// of 1, so it becomes 0.
void measureColumn(ColumnSchema& column, const TableColumn& cells, const SampleNumbers& rows) {
    double sum = 0, squares = 0, count = 0, lowest = std::numeric_limits<double>::infinity(),
           highest = -lowest;
    for (const std::uint32_t row : rows) {
        const double value = cells.number(row);
        if (std::isnan(value)) continue;
        ++count;
        sum += value;
        lowest = std::min(lowest, value);
        highest = std::max(highest, value);
    }
    if (count == 0) return;
    column.mean = lowest == highest ? lowest : sum / count;
    for (const std::uint32_t row : rows)
        if (const double apart = cells.number(row) - column.mean; !std::isnan(apart))
            squares += apart * apart;
    if (squares / count > 0) column.std = std::sqrt(squares / count);
}

/// The rows of the last clients look like notes below the table if only their first cell is filled. Unlike a
/// note, a client's name is one word or is repeated.
void addClientsAmongNotes(const std::vector<std::string>& notes, std::vector<std::string>& clients) {
    for (const std::string& note : notes)
        if ((note.find(' ') == std::string::npos || std::ranges::count(notes, note) > 1) &&
            !meansMissing(note) && std::ranges::count(clients, note) == 0)
            clients.push_back(note);
}

std::string spellingPairs(const std::vector<std::pair<std::string, std::string>>& pairs,
                          const char* between) {
    std::vector<std::string> texts;
    texts.reserve(pairs.size());
    for (const auto& [one, other] : pairs)
        texts.push_back('"' + plainCell(one, 24) + '"' + between + '"' + plainCell(other, 24) + '"');
    return listOfNames(texts, 3);
}

/// Lists the columns that were ignored by a guess, grouped by reason.
void noteIgnoredColumns(DataSchema& schema, const ColumnChoices& choices) {
    std::map<std::string, std::vector<std::string>> byReason;
    for (std::size_t i = 0; i < schema.columns.size(); ++i)
        if (const ColumnSchema& column = schema.columns[i];
            column.role == ColumnRole::Ignored && !choices.ignored[i])
            byReason[column.reason].push_back(column.title());
    std::string text;
    for (const auto& [reason, names] : byReason)
        text.append(text.empty() ? "" : "; ")
            .append(listOfNames(names))
            .append(" (")
            .append(reason)
            .append(")");
    if (!text.empty()) schema.notes.push_back("Ignored: " + text);
}

void requireFeatures(const DataSchema& schema, const TableFile& file) {
    if (std::ranges::contains(schema.columns, ColumnRole::Feature, &ColumnSchema::role)) return;
    file.refuse("has no feature column besides the label" +
                (schema.notes.empty() ? "" : ". " + schema.notes.back()));
}

/// Warnings are stored with the model, so only a short mark or a spreadsheet's error is quoted.
std::string exampleOf(const std::string& cell) {
    constexpr std::size_t kMaxMarkBytes = 4;
    const bool isError = cell.starts_with('#') && (cell.ends_with('!') || cell.ends_with('?'));
    return isError || cell.size() <= kMaxMarkBytes ? ", such as \"" + cell + "\" in " : ", beginning in ";
}

}  // namespace

TableReading::TableReading(const CsvData& data, std::size_t most, std::uint64_t seed, const LoadWatch& watch)
    : data_(data), seed_(seed) {
    schema_.fromTestRows = data.use.privateRows;
    const ColumnChoices choices = open(most, watch.part(0, 0.5));
    guessColumns(choices, watch.part(0.5, 0.95));
    findCategories(choices);
    bind();
    SampleChoice kept = dropIncompleteRows();
    if (predictsNumber(choices, kept))
        schema_.target.emplace();
    else
        findClasses(choices, kept);
    findClients(kept.train);
    bind();
    chooseRows(kept, choices);
    limitCategories(kept, choices);
    describeSpellings(choices);
    countMissing(kept);
    bind();
    measureColumns();
    warnOfIdentifiers(schema_, reference(), choices.numeric);
    warnOfExtremeValues(schema_, reference(), data.use.privateRows ? kept.test : kept.train);
    if (data.use.privateRows) warnOfUnknownCategories(schema_, train(), schema_.warnings);
    if (sealsTest()) warnOfUnknownCategories(schema_, test(), schema_.warnings);
    warnOfUnseenValues(schema_, train(), rows_.train, test(), rows_.test);
    warnOfLeaks(schema_, reference(), data.use.privateRows ? rows_.test : rows_.train);
}

std::optional<std::size_t> TableReading::likelierLabel() const {
    return rondo::likelierLabel(schema_, reference().cells(), label_, rivals_);
}

SampleShape TableReading::shape() const {
    std::int64_t inputs = 0;
    for (const ColumnSchema& column : schema_.columns) inputs += column.inputs();
    const std::int64_t outputs = schema_.target ? 1 : std::ssize(schema_.classes);
    if (!schema_.image) return {{inputs}, outputs};
    const auto side = static_cast<std::int64_t>(sideOfImage(static_cast<std::size_t>(inputs)));
    return {{1, side, side}, outputs};
}

void TableReading::guessColumns(const ColumnChoices& choices, const LoadWatch& watch) {
    std::vector<ColumnSchema>& columns = schema_.columns;
    TableRows& first = data_.use.privateRows ? *test_ : *train_;
    const std::vector<Table::Column> surveyed = first.survey();
    const bool isFolder = train_->file().namesClients;
    const DataSchema* const recorded = data_.use.recorded.get();
    if (recorded) takeRecordedTypes(schema_, *recorded, train_->file());
    for (std::size_t i = 0; i < columns.size(); ++i) {
        if (!recorded)
            guessType(columns[i], i, surveyed[i], choices, data_, i + (isFolder ? 2 : 1) == columns.size());
        if (i == client_) columns[i].role = ColumnRole::Client;
    }
    // An ignored column is read too, because it may have the rows' dates or subjects.
    first.read(schema_, watch.part(0, 0.8), kMaxCategories);
    for (std::size_t i = 0; i < columns.size(); ++i)
        if (choices.ignored[i] && i != client_) columns[i].role = ColumnRole::Ignored;
    first.require(schema_, ColumnRole::Feature);
    if (recorded) {
        takeRecordedRoles(schema_, *recorded, train_->file());
    } else {
        rivals_ = guessRoles(schema_, first.cells(), surveyed, choices, data_);
        if (isFolder) ignoreColumnsOfFiles(schema_, first.cells(), choices);
    }
    noteIgnoredColumns(schema_, choices);
    requireFeatures(schema_, train_->file());
    label_ = static_cast<std::size_t>(std::ranges::find(columns, ColumnRole::Label, &ColumnSchema::role) -
                                      columns.begin());
    schema_.label = train_->file().referenceTo(label_);
    schema_.standardised = data_.standardise && !schema_.image;
    if (!test_) return;
    test_->require(schema_, ColumnRole::Label);
    test_->require(schema_, ColumnRole::Feature);
    if (data_.use.privateRows)
        train_->read(schema_, watch.part(0.8, 1), SIZE_MAX, surveyed);
    else
        test_->read(schema_, watch.part(0.8, 1));
}

/// Finds the categories of the features, and the classes if the label is text.
void TableReading::findCategories(const ColumnChoices& choices) {
    spellings_.resize(schema_.columns.size());
    for (std::size_t i = 0; i < schema_.columns.size(); ++i) {
        ColumnSchema& column = schema_.columns[i];
        const bool isLabel = i == label_;
        if (column.type != ColumnType::Category || !(isLabel || column.role == ColumnRole::Feature)) continue;
        std::vector<const TableColumn*> sources{&reference().cells()[i]};
        if (test_ && !data_.use.privateRows && (isLabel || !sealsTest()))
            sources.push_back(&test_->cells()[i]);
        const bool guessed = !choices.categorical[i];
        const Categories& found = spellings_[i] = categoriesOf(
            sources,
            {.mergeSpellings = guessed, .dropMissing = guessed && data_.missing != MissingCells::Refuse});
        if (!isLabel && std::max(found.names.size(), sources[0]->words.size()) > kMaxCategories)
            throw BadInput(Problem{guessed ? "data.test_path" : "data.categorical",
                                   plainCell(column.title()) + " has more than " +
                                       std::to_string(kMaxCategories) +
                                       " distinct values, which is too many for one-hot encoding"});
        (isLabel ? schema_.classes : column.categories) = found.names;
    }
}

/// Quotes only the values that have stayed categories or classes.
void TableReading::describeSpellings(const ColumnChoices& choices) {
    for (std::size_t i = 0; i < schema_.columns.size(); ++i) {
        const ColumnSchema& column = schema_.columns[i];
        const bool isLabel = i == label_, guessed = !choices.categorical[i];
        const std::string name = plainCell(column.title());
        const auto isDropped = [&](const std::string& value) {
            return !isLabel && !std::ranges::contains(column.categories, value);
        };
        Categories& found = spellings_[i];
        std::erase_if(found.names, isDropped);
        std::erase_if(found.merged, [&](const auto& pair) { return isDropped(pair.second); });
        std::erase_if(found.similar,
                      [&](const auto& pair) { return isDropped(pair.first) || isDropped(pair.second); });
        if (!found.merged.empty())
            schema_.warnings.push_back(
                "In " + name + ", different spellings are merged: " + spellingPairs(found.merged, " as ") +
                ". List the column in data.categorical to keep them apart");
        if (!found.similar.empty() && guessed)
            schema_.warnings.push_back(
                "In " + name +
                ", values that differ only in case are kept apart: " + spellingPairs(found.similar, " and ") +
                ". Correct the file, or list the column in data.categorical to confirm this");
        if (const auto sign = std::ranges::find_if(found.names, meansMissing);
            guessed && sign != found.names.end())
            (isLabel ? schema_.warnings : schema_.notes)
                .push_back("In " + name + ", \"" + *sign + "\" is treated as a " +
                           (isLabel ? "class" : "category") +
                           ". Set data.missing to fill or drop to treat it as a missing value");
    }
}

void TableReading::bind() {
    train_->bind(schema_);
    if (test_) test_->bind(schema_);
}

/// Returns the rows of each table that can be used, in the order of the file.
SampleChoice TableReading::dropIncompleteRows() {
    const bool refuses = data_.missing == MissingCells::Refuse;
    std::vector<std::size_t> dropsBy(schema_.columns.size());
    const auto usable = [&](const TableRows& rows) {
        rows.refuseCells(schema_, {.texts = refuses, .gaps = refuses});
        std::vector<bool> keep(rows.size(), true);
        for (std::size_t i = 0; i < schema_.columns.size(); ++i) {
            const ColumnRole role = schema_.columns[i].role;
            const bool needed = role == ColumnRole::Label ||
                                (role == ColumnRole::Client && &rows == train_.get() &&
                                 schema_.columns[i].reason != kFromFileNames) ||
                                (role == ColumnRole::Feature && data_.missing == MissingCells::LeaveOut);
            if (const auto& texts = rows.cells()[i].texts; role != ColumnRole::Ignored && texts.count > 0)
                schema_.warnings.push_back(
                    "In " + plainCell(schema_.columns[i].title()) +
                    ", non-numeric values are treated as missing: " + counted(texts.count, "cell") +
                    exampleOf(texts.text) + rows.file().lineName(texts.line) +
                    (rows.file().setting == "data.path" ? "" : " of the test file"));
            for (std::size_t row = 0; needed && row < rows.size(); ++row) {
                const TableColumn& cells = rows.cells()[i];
                const bool missing = role == ColumnRole::Client
                                         ? meansMissing(cells.words[cells.codes[row]]) && !refuses
                                         : rows.isMissing(i, row);
                if (missing) keep[row] = false, ++dropsBy[i];
            }
        }
        SampleNumbers kept;
        for (std::uint32_t row = 0; row < rows.size(); ++row)
            if (keep[row]) kept.push_back(row);
        if (kept.empty())
            throw BadInput(
                Problem{"data.missing", "every row of " + rows.file().path + " has a missing value"});
        return kept;
    };
    SampleChoice kept{usable(*train_), test_ ? usable(*test_) : SampleNumbers()};
    const std::size_t all = train_->size() + (test_ ? test_->size() : 0);
    if (const std::size_t dropped = all - kept.train.size() - kept.test.size(); dropped > 0) {
        const auto worst = static_cast<std::size_t>(std::ranges::max_element(dropsBy) - dropsBy.begin());
        const bool many = 4 * dropped > all;
        (many ? schema_.warnings : schema_.notes)
            .push_back(
                "Dropped " + std::to_string(dropped) + " of " + counted(all, "row") +
                " with missing values, mostly in " + plainCell(schema_.columns[worst].title()) +
                (many && worst != label_ ? ". List it in data.ignore, or set data.missing to fill" : ""));
    }
    return kept;
}

/// Counts the missing cells, and gives them a category of their own where they are filled.
void TableReading::countMissing(const SampleChoice& kept) {
    std::vector<std::string> filled;
    const auto hasModelsCategories = [this](const ColumnSchema& column) {
        const DataSchema* const model = savedModel();
        return model && std::ranges::any_of(model->columns, [&](const ColumnSchema& saved) {
                   return saved.name == column.name && saved.categories == column.categories;
               });
    };
    for (std::size_t i = 0; i < schema_.columns.size(); ++i) {
        ColumnSchema& column = schema_.columns[i];
        if (column.role != ColumnRole::Feature) continue;
        const auto missingIn = [&](const TableRows& rows, const SampleNumbers& chosen) {
            // A pass in order is far quicker than one over shuffled rows.
            const TableColumn& cells = rows.cells()[i];
            if (!cells.hasWords() &&
                std::ranges::none_of(cells.numbers, [](double x) { return std::isnan(x); }))
                return std::ptrdiff_t{0};
            return std::ranges::count_if(chosen, [&](std::uint32_t row) { return rows.isMissing(i, row); });
        };
        const std::int64_t inTest = missingIn(test(), kept.test);
        column.missing = missingIn(train(), kept.train) + inTest;
        if (column.missing > 0)
            filled.push_back(plainCell(column.title()) + " (" + std::to_string(column.missing) + ")");
        std::int64_t inReference = data_.use.privateRows ? inTest : column.missing;
        if (sealsTest()) inReference -= inTest;
        if (column.type == ColumnType::Category && inReference > 0 && !hasModelsCategories(column))
            column.categories.insert(column.categories.begin(), std::string());
    }
    if (!filled.empty())
        schema_.notes.push_back(
            "Missing values are imputed with the column mean, or form a separate category: " +
            listOfNames(filled));
}

void TableReading::findClients(const SampleNumbers& kept) {
    if (!client_) return;
    const TableColumn& cells = train_->cells()[*client_];
    std::vector<bool> hasRows(cells.words.size());
    for (const std::uint32_t row : kept) hasRows[cells.codes[row]] = true;
    std::vector<std::string>& names = schema_.columns[*client_].categories;
    for (std::size_t code = 0; code < hasRows.size(); ++code)
        // Under differential privacy, the list of clients must not depend on which of their rows are usable.
        if (hasRows[code] || (schema_.rowsByClient && !meansMissing(cells.words[code])))
            names.push_back(cells.words[code]);
    if (schema_.rowsByClient && *client_ == 0) addClientsAmongNotes(train_->file().table.notes(), names);
    if (const auto empty = std::ssize(names) - std::ranges::count(hasRows, true); empty > 0)
        schema_.warnings.push_back("No row is usable for " + counted(empty, "client") +
                                   ". Under differential privacy, such a client stays and sends zeros");
    // Numbered clients keep their order: 2 comes before 10.
    std::ranges::sort(names, {}, [](const std::string& name) {
        return std::pair(cellNumber(name).value, std::string_view(name));
    });
    const std::array<const TableColumn*, 1> sources{&cells};
    if (const auto similar = categoriesOf(sources, {.mergeSpellings = false}).similar; !similar.empty())
        schema_.warnings.push_back("These spellings in the client column count as separate clients: " +
                                   spellingPairs(similar, " and "));
}

void TableReading::limitCategories(const SampleChoice& kept, const ColumnChoices& choices) {
    if (test_) countedRows_ = data_.use.privateRows ? kept.test : kept.train;
    std::vector<bool> listed(schema_.columns.size());
    for (std::size_t i = 0; i < listed.size(); ++i) listed[i] = choices.categorical[i] || choices.numeric[i];
    dropRareValues(schema_, {reference(), countedRows_, listed, subjects_, savedModel()});
    requireFeatures(schema_, train_->file());
    bind();
}

void TableReading::measureColumns() {
    if (schema_.target) {
        fitTarget(schema_, labelValues(data_.use.privateRows ? rows_ : SampleChoice{rows_.train, {}}),
                  data_.standardise);
        if (data_.target == TargetKind::Auto) schema_.notes.push_back(regressionNote());
    }
    for (std::size_t i = 0; i < schema_.columns.size(); ++i) {
        ColumnSchema& column = schema_.columns[i];
        if (column.role == ColumnRole::Feature &&
            (column.type == ColumnType::Number || column.type == ColumnType::Date))
            measureColumn(column, reference().cells()[i], data_.use.privateRows ? rows_.test : rows_.train);
    }
}

}  // namespace rondo
