#include "engine/data/client_tables.h"

#include <algorithm>
#include <array>
#include <filesystem>

#include "engine/base/typed_input.h"
#include "engine/data/column_guess.h"
#include "engine/data/data_memory.h"
#include "engine/data/row_reader.h"

namespace rondo {

namespace {

std::vector<ClientFile> tableFilesIn(const std::string& folder) {
    // A workbook is listed so that it is refused by name, instead of its client being left out.
    constexpr std::array<std::string_view, 8> kEndings{".csv",  ".tsv", ".tab", ".arff",
                                                       ".data", ".dat", ".txt", ".xlsx"};
    return clientFilesIn(folder, kEndings);
}

bool hasTestFiles(const std::vector<ClientFile>& files) {
    return std::ranges::count(files, ClientFile::Role::Test, &ClientFile::role) > 0;
}

std::vector<ClientFile> filesToJoin(const TableFile& folder) {
    std::vector<ClientFile> files = tableFilesIn(folder.path);
    const bool forTest = folder.setting == "data.test_path";
    if (const std::string why = whyNoClients(files); !why.empty() && !forTest) folder.refuse(why);
    const auto role = forTest && hasTestFiles(files) ? ClientFile::Role::Test : ClientFile::Role::Train;
    std::erase_if(files, [role](const ClientFile& file) { return file.role != role; });
    return files;
}

/// Where `file` has each of the first table's columns. It must have no others.
std::vector<std::size_t> matchingColumns(const TableFile& file, const std::vector<ColumnSchema>& columns,
                                         const std::string& firstFile) {
    const auto found = file.placesOf(columns);
    std::vector<std::size_t> places;
    std::vector<bool> used(file.table.columns().size());
    for (std::size_t i = 0; i < columns.size(); ++i) {
        const std::optional<std::size_t> place = found[i];
        if (!place)
            file.refuse("lacks " + plainCell(columns[i].title()) + ", a column of " + firstFile +
                        "; all clients need the same columns");
        used[places.emplace_back(*place)] = true;
    }
    for (std::size_t i = 0; i < used.size(); ++i)
        if (!used[i])
            file.refuse("has " + file.table.nameOf(i) + ", which " + firstFile +
                        " lacks; all clients need the same columns");
    return places;
}

std::string joinedHeader(const std::vector<ColumnSchema>& columns) {
    std::string client = "client", names;
    while (std::ranges::any_of(columns, [&](const ColumnSchema& one) { return sameName(one.name, client); }))
        client += " file";
    for (const ColumnSchema& column : columns) names += quotedCell(column.name) + ',';
    return names + client + '\n';
}

void refuseOversizedTables(const TableFile& folder, const std::vector<ClientFile>& files) {
    std::uint64_t bytes = 0;
    for (const ClientFile& file : files)
        if (std::error_code unknown; const auto size = std::filesystem::file_size(file.path, unknown))
            bytes += unknown ? 0 : size;
    if (bytes > kMaxTableBytes)
        folder.refuse("has more than " + std::to_string(kMaxTableBytes / 1'000'000'000) +
                      " GB of tables, which is the limit; remove rows or columns");
    requireMemoryForData(4 * bytes, "the cells of " + folder.path);
}

}  // namespace

std::vector<std::string> clientTablesIn(const std::string& folder) {
    std::vector<std::string> tables;
    for (ClientFile& file : tableFilesIn(folder)) tables.push_back(std::move(file.path));
    return tables;
}

CsvData withClientTests(CsvData data) {
    if (data.testPath.empty() && hasTestFiles(tableFilesIn(data.path))) data.testPath = data.path;
    return data;
}

std::string noteOnUnusedTables(const std::string& folder) {
    return noteOnUnusedFiles(tableFilesIn(folder));
}

void ignoreColumnsOfFiles(DataSchema& schema, const std::vector<TableColumn>& cells,
                          const ColumnChoices& choices) {
    schema.columns.back().reason = kFromFileNames;  // also if another column names the clients
    const TableColumn& clients = cells.back();
    const auto repeatsClient = [&](const TableColumn& other) {
        return clients.words.size() > 1 && other.codes == clients.codes;
    };
    for (std::size_t i = 0; i < schema.columns.size(); ++i) {
        ColumnSchema& column = schema.columns[i];
        if (column.role != ColumnRole::Feature || choices.numeric[i] || choices.categorical[i]) continue;
        const bool isIndex = i == 0 && !schema.columns.back().name.empty() &&
                             (column.name.empty() || hasNameAmong(column.name, {"unnamed: 0"}));
        if (!isIndex && !repeatsClient(cells[i])) continue;
        column.role = ColumnRole::Ignored;
        column.reason = isIndex ? "row numbers" : "names the client";
    }
}

TableFile openClientTables(const std::string& setting, const std::string& folder, HeaderRow header,
                           const LoadWatch& watch) {
    TableFile joined{setting, folder, Table(std::string())};
    const std::vector<ClientFile> files = filesToJoin(joined);
    refuseOversizedTables(joined, files);
    std::vector<ColumnSchema> columns;
    std::string text = "sep=,\n";
    std::size_t nextLine = 2;
    bool hasHeader = false;
    for (const ClientFile& source : files) {
        const TableFile file = openTable(setting, source.path, header, SIZE_MAX, watch.part(0, 0), columns);
        if (joined.parts.empty()) {
            for (const Table::Column& column : file.table.columns())
                columns.push_back({column.name, static_cast<std::int64_t>(column.place)});
            hasHeader = file.table.hasHeader();
            text += hasHeader ? joinedHeader(columns) : "\n";
            ++nextLine;
        }
        TableFile::Part& part = joined.parts.emplace_back(TableFile::Part{source.name, nextLine});
        const std::string& first = joined.parts.front().name;
        if (file.table.hasHeader() != hasHeader)
            file.refuse((hasHeader ? "has no header, unlike " : "has a header, unlike ") + first +
                        ", so their columns cannot be matched; give both a header");
        const std::vector<std::size_t> places = matchingColumns(file, columns, first);
        const std::string& client = source.client.empty() ? source.name : source.client;
        try {
            const std::string rows =
                file.table.asCsv(quotedCell(plainCell(client, SIZE_MAX)), places, watch.part(0, 0));
            nextLine += static_cast<std::size_t>(std::ranges::count(rows, '\n'));
            text += rows;
        } catch (const BadInput& bad) {
            file.refuse(bad.what());
        }
        part.skippedLines = file.table.typeLines();
        std::ranges::copy(file.table.skippedLines(), std::back_inserter(part.skippedLines));
    }
    joined.table = Table(std::move(text), false, watch, hasHeader ? HeaderRow::Yes : HeaderRow::No);
    return joined;
}

}  // namespace rondo
