#include "engine/data/client_tables.h"

#include <algorithm>
#include <array>
#include <boost/algorithm/string/split.hpp>
#include <filesystem>

#include "engine/base/typed_input.h"
#include "engine/base/user_path.h"
#include "engine/data/column_guess.h"
#include "engine/data/data_memory.h"
#include "engine/data/file_tree.h"
#include "engine/data/row_reader.h"

namespace rondo {

namespace {

void addTablesIn(const std::string& folder, bool withSubfolders, std::vector<std::string>& tables) {
    const auto entries = filesOnDisk()->list(folder);
    if (!entries) return;
    for (const FileTree::Entry& entry : *entries) {
        if (entry.name.starts_with('.') || entry.name.starts_with("~$") || entry.name == "__MACOSX") continue;
        if (entry.isFolder && withSubfolders) addTablesIn(entry.path, false, tables);
        const std::string ending = std::filesystem::path(entry.name).extension().string();
        if (hasNameAmong(std::filesystem::path(entry.name).stem().string(),
                         {"readme", "license", "licence", "notes"}))
            continue;
        // A workbook is listed so that it is refused by name, instead of its client being left out.
        if (entry.isRegularFile &&
            std::ranges::any_of(std::array{".csv", ".tsv", ".tab", ".arff", ".data", ".dat", ".txt", ".xlsx"},
                                [&](const char* known) { return sameName(ending, known); }))
            tables.push_back(entry.path);
    }
}

bool namesTrainOrTest(const std::string& path) {
    std::vector<std::string> words;
    boost::split(words, path,
                 [](char c) { return std::string_view("/._- ").find(c) != std::string_view::npos; });
    return std::ranges::any_of(words, [](const std::string& word) {
        return hasNameAmong(word, {"train", "training", "test", "testing", "validation"});
    });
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

void refuseOversizedTables(const TableFile& folder, const std::vector<std::string>& paths) {
    std::uint64_t bytes = 0;
    for (const std::string& path : paths)
        if (std::error_code unknown; const auto size = std::filesystem::file_size(path, unknown))
            bytes += unknown ? 0 : size;
    if (bytes > kMaxTableBytes)
        folder.refuse("has more than " + std::to_string(kMaxTableBytes / 1'000'000'000) +
                      " GB of tables, which is the limit; remove rows or columns");
    requireMemoryForData(4 * bytes, "the cells of " + folder.path);
}

}  // namespace

std::vector<std::string> clientTablesIn(const std::string& folder) {
    std::vector<std::string> tables;
    if (!folder.empty()) addTablesIn(resolvedPath(folder), true, tables);
    std::ranges::sort(tables);
    return tables;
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
    const std::vector<std::string> paths = clientTablesIn(folder);
    refuseOversizedTables(joined, paths);
    std::vector<ColumnSchema> columns;
    std::string text = "sep=,\n";
    std::size_t nextLine = 2;
    bool hasHeader = false;
    for (const std::string& path : paths) {
        const auto relative = std::filesystem::path(path).lexically_relative(resolvedPath(folder));
        if (namesTrainOrTest(relative.string()))
            joined.refuse(relative.string() +
                          " looks like part of a train/test split, but a folder is read as the tables of "
                          "several clients. Give the parts separately, in data.path and data.test_path");
        const TableFile file = openTable(setting, path, header, SIZE_MAX, watch.part(0, 0), columns);
        if (joined.parts.empty()) {
            for (const Table::Column& column : file.table.columns())
                columns.push_back({column.name, static_cast<std::int64_t>(column.place)});
            hasHeader = file.table.hasHeader();
            text += hasHeader ? joinedHeader(columns) : "\n";
            ++nextLine;
        }
        TableFile::Part& part = joined.parts.emplace_back(TableFile::Part{relative.string(), nextLine});
        const std::string& first = joined.parts.front().name;
        if (file.table.hasHeader() != hasHeader)
            file.refuse((hasHeader ? "has no header, unlike " : "has a header, unlike ") + first +
                        ", so their columns cannot be matched; give both a header");
        const std::vector<std::size_t> places = matchingColumns(file, columns, first);
        const std::string client =
            (relative.has_parent_path() ? relative.parent_path() : relative.stem()).string();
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
