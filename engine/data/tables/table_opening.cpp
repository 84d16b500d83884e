// TableReading: opening the files, and setting private rows apart.
#include <algorithm>
#include <array>

#include "engine/base/random.h"
#include "engine/data/data_words.h"
#include "engine/data/tables/client_tables.h"
#include "engine/data/tables/table_reading.h"
#include "engine/data/tables/table_record.h"

namespace rondo {

namespace {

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
        requireRandomTestSet(data_.holdOut, data_.group);
        requireUngroupedCopies(data_.groupCopies);
        testSetText_ =
            "The test set has random rows, because differential privacy does not let the training rows "
            "decide";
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

}  // namespace rondo
