#include "engine/data/tables/table_reading.h"

#include <algorithm>
#include <array>
#include <cmath>
#include <limits>
#include <map>
#include <set>

#include "engine/base/random.h"
#include "engine/base/text.h"
#include "engine/data/cells/cell_number.h"
#include "engine/data/data_words.h"
#include "engine/data/numeric_target.h"
#include "engine/data/tables/client_tables.h"
#include "engine/data/tables/column_names.h"
#include "engine/data/tables/label_doubt.h"
#include "engine/data/tables/rare_values.h"
#include "engine/data/tables/table_checks.h"
#include "engine/data/tables/table_classes.h"
#include "engine/data/tables/table_record.h"

namespace rondo {

namespace {

constexpr std::uint64_t kDefaultSeed = 1;

/// Holds out a fraction of each client's rows. The draw depends only on the client's name and row count.
SampleNumbers holdOutByClient(const TableColumn& clients, double fraction, std::uint64_t seed) {
    std::vector<SampleNumbers> rowsOf(clients.words.size());
    for (std::uint32_t row = 0; row < clients.codes.size(); ++row) rowsOf[clients.codes[row]].push_back(row);
    SampleNumbers test;
    for (std::size_t client = 0; client < rowsOf.size(); ++client)
        for (const std::uint32_t place :
             drawFromBlocks(rowsOf[client].size(), fraction, seedFor(seed, clients.words[client])))
            test.push_back(rowsOf[client][place]);
    return test;
}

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

void noteSkippedLines(DataSchema& schema, const TableFile& file) {
    const auto note = [&](const std::string& what, const std::vector<std::size_t>& numbers) {
        std::vector<std::string> lines;
        lines.reserve(numbers.size());
        for (const std::size_t line : numbers) lines.push_back(std::to_string(line));
        if (!lines.empty())
            schema.notes.push_back(what + " are skipped: " + (lines.size() == 1 ? "line " : "lines ") +
                                   listOfNames(lines, 3) +
                                   (file.setting == "data.path" ? "" : " of the test file"));
    };
    note("Types and units below the header", file.table.typeLines());
    note("Comments, repeated headers and totals", file.table.skippedLines());
    std::vector<std::string> inParts;
    for (const TableFile::Part& part : file.parts)
        for (const std::size_t line : part.skippedLines)
            inParts.push_back("line " + std::to_string(line) + " of " + part.name);
    if (!inParts.empty())
        schema.notes.push_back("Comments, units and totals are skipped: " + listOfNames(inParts, 3));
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

std::string TableReading::testSetText() const {
    if (schema_.testSet == TestSet::Files) return "The test set has the rows of the test files";
    return testChoice_.sentence(schema_);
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

ColumnChoices TableReading::open(std::size_t most, const LoadWatch& watch) {
    TableFile file = openTable("data.path", data_.path, data_.header, most, watch.part(0, 0.8), {},
                               data_.keepTotals, layoutRulesOf(data_));
    if (file.table.columns().size() < 2)
        file.refuse(
            "has only one column, but needs a label and a feature, separated by a comma, semicolon or tab");
    for (const Table::Column& column : file.table.columns())
        schema_.columns.push_back({column.name, static_cast<std::int64_t>(column.place)});
    if (file.namesClients) schema_.columns.back().reason = kFromFileNames;
    ColumnChoices choices(data_, file);
    client_ = choices.client;
    noteSkippedLines(schema_, file);
    openTestFiles(file, most, watch.part(0.8, 1));
    // A total number of training or test rows cannot be drawn client by client.
    schema_.rowsByClient = client_ && data_.use.privateRows && !data_.use.pooledRows && data_.train == 0 &&
                           (data_.test.value_or(kDefaultTestFraction) < 1 || !data_.testPath.empty());
    if (!test_ && data_.use.privateRows) {
        requireRandomTestSet(data_);
        requireUngroupedCopies(data_.groupCopies);
        testChoice_.reason = "differential privacy does not let the training rows decide";
        // The test rows are set aside before any cell is looked at.
        std::vector<bool> heldOut(static_cast<std::size_t>(file.table.rows()));
        for (const std::uint32_t row : holdOutPrivateRows(file.table, watch)) heldOut[row] = true;
        test_ = std::make_unique<TableRows>(
            TableFile{file.setting, file.path, file.table.select(heldOut, true, watch.part(0.8, 0.9)),
                      file.parts, file.namesClients},
            schema_.columns);
        file.table = file.table.select(heldOut, false, watch.part(0.9, 1));
    }
    train_ = std::make_unique<TableRows>(std::move(file), schema_.columns);
    if (data_.use.privateRows)
        schema_.notes.emplace_back(
            "Under differential privacy, column types, categories, classes and statistics come only from the "
            "test rows, which are treated as public");
    return choices;
}

void TableReading::openTestFiles(const TableFile& train, std::size_t most, const LoadWatch& watch) {
    DataFolder layout = train.layout;
    hasTestInFolder_ = data_.testPath.empty() && layout.has(DataFile::Role::Test);
    if (hasTestInFolder_) data_.testPath = data_.path;
    if (!data_.testPath.empty()) {
        LayoutRules rules = layoutRulesOf(data_);
        if (data_.testPath != data_.path) rules.ignoredFiles.clear();
        if (data_.use.recorded && data_.testPath != data_.path)
            rules.recorded = data_.use.recorded->testFiles;
        TableFile file = openTable("data.test_path", data_.testPath, data_.header, most, watch,
                                   schema_.columns, data_.keepTotals, rules);
        test_ = std::make_unique<TableRows>(std::move(file), schema_.columns);
    }
    // The test file of a competition has every column but the label.
    if (hasTestInFolder_ && test_->file().table.columns().size() + 1 == train.table.columns().size())
        for (std::size_t i = 0; test_ && i < schema_.columns.size(); ++i) {
            if (test_->has(i) || std::ranges::count(data_.ignore, schema_.columns[i].name) > 0) continue;
            layout.warnings.push_back(
                "The test files lack a column of the training files" +
                (train.table.hasHeader() ? ", " + plainCell(schema_.columns[i].title()) : "") +
                ", so test rows are held out of the training files instead");
            test_.reset();
            data_.testPath.clear();
            hasTestInFolder_ = false;
        }
    for (DataFile& file : layout.files)
        if (file.role == DataFile::Role::Test && data_.testPath != data_.path)
            file.role = DataFile::Role::Unused;
    std::ranges::move(layout.notes(), std::back_inserter(schema_.notes));
    std::ranges::move(layout.warnings, std::back_inserter(schema_.warnings));
    if (test_) noteSkippedLines(schema_, test_->file());
    RecodedFiles recoded = train.recoded;
    if (test_) recoded.add(test_->file().recoded);
    recoded.describeIn(schema_, data_.encoding);
    recordFiles(schema_, train, test_ ? &test_->file() : nullptr);
}

SampleNumbers TableReading::holdOutPrivateRows(const Table& table, const LoadWatch& watch) {
    SampleChoice pooled =
        drawSamples(table.rows(), heldBackOf(table.rows(), data_.test, data_.path, "row"), 0, seed_);
    if (!client_) return pooled.test;
    const TableColumn clients = table.read(std::array{Table::Wanted{*client_, true}}, watch.stop())[0];
    if (schema_.rowsByClient)
        if (SampleNumbers test = holdOutByClient(clients, data_.test.value_or(kDefaultTestFraction), seed_);
            !test.empty())
            return test;
    schema_.rowsByClient = false;
    keepOneRowPerClient(pooled, clients.words.size(),
                        [&](std::uint32_t row) { return std::size_t{clients.codes[row]}; });
    return pooled.test;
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

std::vector<double> TableReading::labelValues(const SampleChoice& kept) const {
    std::vector<double> values;
    if (!data_.use.privateRows)
        for (const std::uint32_t row : kept.train) values.push_back(train_->target(row));
    for (const std::uint32_t row : kept.test) values.push_back(test_->target(row));
    return values;
}

bool TableReading::predictsNumber(const ColumnChoices& choices, const SampleChoice& kept) const {
    const ColumnType type = schema_.columns[label_].type;
    if (data_.target == TargetKind::Number) {
        const auto refuse = [&](const std::string& why) {
            throw BadInput(Problem{"data.target", "regression needs a numeric label, but " +
                                                      train_->file().table.nameOf(label_) + " of " +
                                                      data_.path + why});
        };
        if (choices.ranges > 0) refuse(" is binned into ranges by data.label; remove the ranges");
        if (choices.categorical[label_]) refuse(" is listed in data.categorical; remove it there");
        if (type == ColumnType::Date) refuse(" contains dates; choose another data.label");
        if (type == ColumnType::Category) refuse(" contains text; choose another data.label");
        return true;
    }
    if (data_.target == TargetKind::Class || choices.ranges > 0 || type != ColumnType::Number) return false;
    const std::size_t rows = kept.train.size();
    const bool rowsLimitClasses = rows >= kFewRows && !data_.use.privateRows;
    return looksLikeQuantity(labelValues(sealsTest() ? SampleChoice{kept.train, {}} : kept),
                             rowsLimitClasses ? std::min(kMaxClasses, rows / 2) : kMaxClasses, data_.use) ||
           hasTrend(kept);
}

bool TableReading::hasTrend(const SampleChoice& kept) const {
    constexpr std::size_t kMaxRows = 5000, kMaxInputs = 2'000'000;
    const std::string name = foldedSpelling(schema_.columns[label_].name);
    const bool isNamedLikeClass =
        name.find("class") != std::string::npos || name.find("label") != std::string::npos;
    if (data_.earlierReading || data_.use.needsClasses || schema_.image || isNamedLikeClass) return false;
    const SampleNumbers& rows = data_.use.privateRows ? kept.test : kept.train;
    const auto width = static_cast<std::size_t>(std::max<std::int64_t>(1, shape().features()));
    const std::size_t count = std::min({rows.size(), kMaxRows, std::max(kFewRows, kMaxInputs / width)});
    std::vector<double> labels;
    std::vector<float> inputs;
    for (std::size_t i = 0; i < count; ++i) {
        const std::uint32_t row = rows[i * rows.size() / count];
        labels.push_back(reference().target(row));
        reference().appendInputs(schema_, row, inputs);
    }
    return std::set(labels.begin(), labels.end()).size() > kFewClasses && followsTrend(labels, inputs);
}

void TableReading::findClasses(const ColumnChoices& choices, const SampleChoice& kept) {
    const ColumnSchema& column = schema_.columns[label_];
    const bool numeric = column.type != ColumnType::Category;
    const std::string rangesHint =
        (column.type == ColumnType::Number ? "data.target number predicts its value, and the label \""
                                           : "the label \"") +
        plainCell(schema_.label) + " in 4 ranges\" bins it into classes";
    const auto refuse = [&](const std::string& why) {
        throw BadInput(
            Problem{"data.label", train_->file().table.nameOf(label_) + " of " + data_.path + why +
                                      (data_.use.privateRows ? ". Under differential privacy, the classes "
                                                               "come from the test rows alone"
                                                             : "")});
    };
    if (!numeric && choices.ranges > 0) refuse(" contains text, but only numbers can be binned into ranges");
    const bool binsTrainingRows = choices.ranges > 0 && sealsTest();
    if (numeric)
        schema_.classes = numericClasses(labelValues(binsTrainingRows ? SampleChoice{kept.train, {}} : kept),
                                         choices.ranges, column.type == ColumnType::Date);
    const std::size_t classes = schema_.classes.size(), rows = kept.train.size();
    const bool tooMany = classes > kMaxClasses || reference().cells()[label_].words.size() > kMaxCategories;
    if (tooMany || (rows >= kFewRows && 2 * classes > rows))
        refuse(" has " +
               (tooMany ? "more than " + std::to_string(kMaxClasses) + " distinct values"
                        : std::to_string(classes) + " distinct values in " + counted(rows, "row")) +
               ", too many for a class label. Choose another column" + (numeric ? "; " + rangesHint : ""));
    if (classes < 2) refuse(" has the same value in all rows; choose a column with at least two classes");
    if (numeric && choices.ranges == 0 && classes > kFewClasses && !schema_.image &&
        data_.target == TargetKind::Auto)
        schema_.warnings.push_back("Each of the " + std::to_string(classes) + " numbers in " +
                                   plainCell(schema_.label) +
                                   " is treated as a class. If it is a quantity, " + rangesHint);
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

void TableReading::chooseRows(SampleChoice kept, const ColumnChoices& choices) {
    if (const std::size_t unknown = std::erase_if(
            kept.train, [&](std::uint32_t row) { return !schema_.target && !train_->label(row); }))
        schema_.warnings.push_back("Dropped " + counted(unknown, "training row") +
                                   " whose label is in no test row. Under differential privacy, the test "
                                   "rows must contain every class");
    if (kept.train.empty()) train_->file().refuse("has no training row whose label occurs in the test rows");
    usableRows_ = kept.train.size() + (data_.testPath.empty() ? kept.test.size() : 0);
    rows_ = drawRows(kept.train, seed_);
    if (!test_) holdOutRows(kept.train, choices);
    if (schema_.rowsByClient)
        rows_.train = std::move(kept.train);  // each client shuffles its own in every epoch
    if (test_)
        rows_.test = std::move(kept.test);
    else if (const std::optional<std::size_t> client = client_; client && testChoice_.set != TestSet::Groups)
        keepOneRowPerClient(rows_, schema_.columns[*client].categories.size(), [&](std::uint32_t row) {
            return static_cast<std::size_t>(train_->category(*client, row));
        });
    if (!test_) warnOfLabelsByClient(schema_, *train_, rows_.train);
    if (data_.train > 0 && data_.train < std::ssize(rows_.train))
        rows_.train.resize(static_cast<std::size_t>(data_.train));
    schema_.train = std::ssize(rows_.train);
    schema_.test = std::ssize(rows_.test);
}

SampleChoice TableReading::drawRows(const SampleNumbers& kept, std::uint64_t seed) const {
    const auto count = std::ssize(kept);
    SampleChoice rows =
        drawSamples(count, test_ ? 0 : heldBackOf(count, data_.test, data_.path, "row"), 0, seed);
    for (SampleNumbers* drawn : {&rows.train, &rows.test})
        for (std::uint32_t& row : *drawn) row = kept[row];
    return rows;
}

void TableReading::holdOutRows(const SampleNumbers& kept, const ColumnChoices& choices) {
    const LabelledRows rows(schema_, *train_, kept);
    Copies copies = copiesAmong(rows, data_);
    testChoice_ = chooseTestSet(rows, copies, data_, choices.group, rows_.test.size());
    const std::optional<std::size_t> column = testChoice_.column;
    const bool hasGroups = testChoice_.set == TestSet::Groups;
    if (hasGroups && column && ignoreGroupColumn(*column, choices)) copies = copiesAmong(rows, data_);
    drawTestSet(rows_, testChoice_, rows, copies, data_, seed_);
    countedRows_ = rows_.train;
    const auto hasCategories = [](const ColumnSchema& own) {
        return own.inputs() > 0 && !own.categories.empty();
    };
    if (seed_ != kDefaultSeed && std::ranges::any_of(schema_.columns, hasCategories)) {
        SampleChoice usual = drawRows(kept, kDefaultSeed);
        drawTestSet(usual, testChoice_, rows, copies, data_, kDefaultSeed);
        countedRows_ = std::move(usual.train);
    }
    if (const std::optional<std::size_t> client = client_; client && hasGroups)
        dropClientsWithoutTraining(*client);
    schema_.testSet = testChoice_.set;
    schema_.testColumn = column ? schema_.columns[*column].position : 0;
    if (testChoice_.set != TestSet::Random) schema_.notes.push_back(testSetText());
    schema_.warnings.insert(schema_.warnings.end(), testChoice_.warnings.begin(), testChoice_.warnings.end());
    copies.describeIn(schema_);
    hasCopies_ = copies.areReal || copies.stayTogether;
}

std::optional<std::size_t> TableReading::findSubjects(const SampleNumbers& kept) const {
    if (testChoice_.set == TestSet::Groups) return testChoice_.column;
    // `auto` has already looked for them. In a series, such as the sales of some shops, they are a feature.
    const bool hasLooked = !test_ && data_.holdOut != HoldOut::Random;
    if (hasLooked || data_.use.privateRows || !featureMayNameSubjects(schema_)) return std::nullopt;
    const LabelledRows rows(schema_, *train_, kept);
    return subjectsAmong(rows, copiesAmong(rows, data_));
}

void TableReading::limitCategories(const SampleChoice& kept, const ColumnChoices& choices) {
    if (test_) countedRows_ = data_.use.privateRows ? kept.test : kept.train;
    std::vector<bool> listed(schema_.columns.size());
    for (std::size_t i = 0; i < listed.size(); ++i) listed[i] = choices.categorical[i] || choices.numeric[i];
    dropRareValues(schema_, {reference(), countedRows_, listed, findSubjects(kept.train), savedModel()});
    requireFeatures(schema_, train_->file());
    bind();
}

/// The name of a group says nothing about a new one. Returns false if the column stays as it is.
bool TableReading::ignoreGroupColumn(std::size_t column, const ColumnChoices& choices) {
    ColumnSchema& own = schema_.columns[column];
    const TableColumn& cells = train_->cells()[column];
    // A measurement that never changes, such as a patient's height, can also tell the groups apart.
    const auto hasDecimals = [](double value) { return value > std::floor(value); };
    const bool isMeasured = isNamedLikeQuantity(own.name) || std::ranges::any_of(cells.numbers, hasDecimals);
    const bool isOnlyFeature =
        std::ranges::count(schema_.columns, ColumnRole::Feature, &ColumnSchema::role) == 1;
    if (own.role != ColumnRole::Feature || isMeasured || isOnlyFeature || choices.numeric[column] ||
        choices.categorical[column])
        return false;
    own.role = ColumnRole::Ignored;
    own.reason = kNamesGroups;
    own.categories.clear();
    return true;
}

void TableReading::dropClientsWithoutTraining(std::size_t column) {
    std::vector<std::string>& names = schema_.columns[column].categories;
    std::vector<bool> trains(names.size());
    for (const std::uint32_t row : rows_.train)
        trains.at(static_cast<std::size_t>(train_->category(column, row))) = true;
    std::vector<std::string> training, heldOut;
    for (std::size_t client = 0; client < names.size(); ++client)
        (trains[client] ? training : heldOut).push_back(names[client]);
    if (!heldOut.empty())
        schema_.notes.push_back("Held out for testing, and therefore no clients: " + listOfNames(heldOut));
    names = std::move(training);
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
