#include "engine/data/tables/client_tables.h"

#include <algorithm>
#include <array>
#include <filesystem>
#include <iterator>
#include <set>
#include <sstream>

#include "engine/base/text.h"
#include "engine/base/text_file.h"
#include "engine/base/typed_input.h"
#include "engine/data/cells/categories.h"
#include "engine/data/cells/leaf.h"
#include "engine/data/cells/row_reader.h"
#include "engine/data/data_memory.h"
#include "engine/data/data_words.h"
#include "engine/data/folders/file_tree.h"
#include "engine/data/folders/path_words.h"
#include "engine/data/tables/column_guess.h"
#include "engine/data/tables/project_files.h"

namespace rondo {

namespace {

bool hasEnding(const DataFile& file, const char* ending) {
    return sameName(std::filesystem::path(file.name).extension().string(), ending);
}

std::vector<DataFile> tableFilesIn(const std::string& folder) {
    constexpr std::array<std::string_view, 9> kEndings{".csv", ".tsv", ".tab",  ".arff", ".data",
                                                       ".dat", ".txt", ".xlsx", ".json"};
    constexpr std::size_t kMaxOtherJson = 20;  // a folder of images may have one for each
    std::vector<DataFile> tables, leaves;
    std::set<std::string> exported;
    const auto stemOf = [](const DataFile& file) {
        return foldedSpelling(std::filesystem::path(file.name).stem().string());
    };
    std::size_t otherJson = 0;
    for (DataFile& file : dataFilesIn(folder, kEndings)) {
        if (!hasEnding(file, ".json")) {
            if (!hasEnding(file, ".xlsx")) exported.insert(stemOf(file));
            tables.push_back(std::move(file));
        } else if (otherJson < kMaxOtherJson && isLeafFile(file.path)) {
            leaves.push_back(std::move(file));
        } else {
            ++otherJson;
        }
    }
    // Any other workbook stays, so that it is refused by name instead of its client being left out.
    std::erase_if(tables, [&](const DataFile& file) {
        return hasEnding(file, ".xlsx") && exported.contains(stemOf(file));
    });
    return leaves.empty() ? tables : leaves;
}

/// LEAF's files name their users, and only the part comes from the path. Beside train and test, its scripts
/// keep the data that these were cut from.
DataFolder layoutOfLeaves(std::vector<DataFile> files) {
    const auto partOf = [](const DataFile& file) {
        std::optional<DataPart> part;
        const std::filesystem::path names = std::filesystem::path(file.name).replace_extension();
        for (const std::filesystem::path& name : names)
            part = std::max(part, meaningOfName(name.string(), true).part);
        return part;
    };
    std::set<std::optional<DataPart>> parts;
    for (const DataFile& file : files) parts.insert(partOf(file));
    const auto training = parts.contains(DataPart::Train) ? std::optional(DataPart::Train) : std::nullopt;
    const DataPart test = parts.contains(DataPart::Test) ? DataPart::Test : DataPart::Validation;
    for (DataFile& file : files) {
        file.role = partOf(file) == test ? FileRole::Test : FileRole::Unused;
        if (partOf(file) == training) file.role = FileRole::Train;
    }
    return {std::move(files)};
}

/// The paths of the files in `data.ignore_files`.
std::set<std::string> pathsToIgnore(const std::vector<DataFile>& files,
                                    const std::vector<std::string>& names) {
    std::set<std::string> paths;
    for (const std::string& name : names) {
        const auto found =
            std::ranges::find(files, name, [](const DataFile& file) { return listedNameOfFile(file.name); });
        if (found == files.end())
            throw BadInput(Problem{"data.ignore_files", "the folder has no table " + plainCell(name, 100) +
                                                            "; remove it from the list"});
        paths.insert(found->path);
    }
    return paths;
}

/// Spaces count only between numbers, because a label may have several words.
std::ptrdiff_t separatorsIn(const std::string& line) {
    if (line.find_first_not_of(" 0123456789.eE+-") != std::string::npos)
        return std::ranges::count_if(line, [](char c) { return c == ',' || c == ';' || c == '\t'; });
    std::istringstream cells(line);
    return std::max<std::ptrdiff_t>(0, std::distance(std::istream_iterator<std::string>(cells), {}) - 1);
}

/// True for the header 0,1,2 that pandas writes for columns without names, also behind an index.
bool numbersItsColumns(const std::string& file) {
    const std::string line = firstLineOf(file);
    std::string numbers = line.starts_with(',') ? ",0" : "0";
    for (int column = 1; numbers.size() < line.size(); ++column) numbers += ',' + std::to_string(column);
    return !line.empty() && numbers.starts_with(line);
}

/// Tables with the same columns are those of two clients.
bool canHoldLabelsOf(const std::string& features, const std::string& labels) {
    const std::string one = firstLineOf(features), other = firstLineOf(labels);
    return separatorsIn(other) == 0 ||
           (one != other && (separatorsIn(other) == 1 || separatorsIn(one) != separatorsIn(other)));
}

struct LabelColumn {
    std::string name;  ///< empty without a header
    std::vector<std::string> cells;
};

/// The file has a label for each row of `features`, perhaps behind a column that identifies the row.
LabelColumn readLabelColumn(const std::string& path, TableFile& features, const std::string& encoding) {
    TableFile file{features.setting, path, Table(std::string())};
    const auto bytes = readBytes(path, kMaxTableBytes, "a table");
    if (!bytes) file.refuse(bytes.problems().front().what);
    const std::string text = features.recoded.textOf(path, *bytes, encoding);
    const std::string hint =
        separatorsIn(firstLineOf(path)) == 0 ? "sep=,\n" : "";  // a label may have spaces
    try {
        file.table = Table(hint + text, false, {}, HeaderRow::No);
    } catch (const BadInput& bad) {
        file.refuse(bad.what());
    }
    const auto& columns = file.table.columns();
    const std::string partner = std::filesystem::path(features.path).filename().string();
    if (columns.empty() || columns.size() > 2)
        file.refuse("has " + counted(columns.size(), "column") + ", but the labels of " + partner +
                    " must be one column, with at most an ID before it");
    // Only the number of rows tells a header from a label.
    const bool hasHeader = file.table.rows() == features.table.rows() + 1;
    if (!hasHeader && file.table.rows() != features.table.rows())
        file.refuse("does not have one label for each of the " + counted(features.table.rows(), "row") +
                    " of " + partner);
    const auto columnAt = [&](std::size_t index) {
        LabelColumn column{{}, file.table.textsOf(index)};
        if (!hasHeader) return column;
        column.name = column.cells.front();
        column.cells.erase(column.cells.begin());
        return column;
    };
    LabelColumn labels = columnAt(columns.size() - 1);
    if (hasHeader && !numbersItsColumns(features.path) && std::ranges::count(labels.cells, labels.name) > 0)
        file.refuse("has one label more than " + partner + " has rows");
    if (columns.size() == 1 || !hasHeader || !features.table.hasHeader()) return labels;
    const LabelColumn ids = columnAt(0);
    const auto& own = features.table.columns();
    const auto same = std::ranges::find(own, ids.name, &Table::Column::name);
    if (same != own.end() &&
        ids.cells != features.table.textsOf(static_cast<std::size_t>(same - own.begin())))
        file.refuse("its first column lists the rows in another order than " + partner +
                    "; sort both files alike");
    return labels;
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

/// `added` are the wanted names of further columns, which must differ from the others.
std::string joinedHeader(const std::vector<ColumnSchema>& columns, const std::vector<std::string>& added) {
    std::vector<std::string> names(columns.size());
    std::ranges::transform(columns, names.begin(), &ColumnSchema::name);
    for (std::string name : added) {
        while (std::ranges::any_of(names, [&](const std::string& other) { return sameName(other, name); }))
            name += " file";
        names.push_back(name);
    }
    std::string line;
    for (const std::string& name : names) line += quotedCell(name) + ',';
    line.back() = '\n';
    return line;
}

void refuseOversizedTables(const TableFile& folder, const std::vector<DataFile>& files) {
    std::uint64_t bytes = 0;
    for (const DataFile& file : files)
        if (std::error_code unknown; const auto size = std::filesystem::file_size(file.path, unknown))
            bytes += unknown ? 0 : size;
    if (bytes > kMaxTableBytes)
        folder.refuse("has more than " + std::to_string(kMaxTableBytes / 1'000'000'000) +
                      " GB of tables, which is the limit; remove rows or columns");
    requireMemoryForData(4 * bytes, "the cells of " + folder.path);
}

}  // namespace

std::string listedNameOfFile(std::string name) {
    std::ranges::replace_if(
        name, [](char c) { return c == ',' || c == ';'; }, '_');
    return name;
}

std::vector<std::string> clientTablesIn(const std::string& folder) {
    std::vector<std::string> tables;
    for (DataFile& file : tableFilesIn(folder)) tables.push_back(std::move(file.path));
    return tables;
}

DataFolder layoutOfTables(const std::string& folder, const LayoutRules& rules) {
    LayoutRules forTables = rules;
    forTables.arePair = canHoldLabelsOf;
    std::vector<DataFile> files = tableFilesIn(folder), leftOut;
    if (auto recorded = recordedLayout(files, rules.recorded)) return *std::move(recorded);
    std::vector<std::string> warnings;
    const bool areLeaves = !files.empty() && hasEnding(files.front(), ".json");
    const auto leaveOut = [&](const std::set<std::string>& paths) {
        const auto isLeftOut = [&](const DataFile& file) { return paths.contains(file.path); };
        std::ranges::copy_if(files, std::back_inserter(leftOut), isLeftOut);
        std::erase_if(files, isLeftOut);
        return areLeaves ? layoutOfLeaves(files) : layoutOfFiles(files, forTables);
    };
    DataFolder layout =
        leaveOut(files.empty() ? std::set<std::string>() : pathsToIgnore(files, rules.ignoredFiles));
    const auto leaveOutAny = [&](const std::set<std::string>& paths) {
        if (!paths.empty()) layout = leaveOut(paths);
    };
    if (!areLeaves) {
        if (!rules.earlierReading) leaveOutAny(derivedFilesAmong(files, warnings));
        leaveOutAny(strayFilesIn(layout, warnings));
        if (!rules.earlierReading && rules.needsTraining) leaveOutAny(unionFileIn(layout, rules, warnings));
    }
    for (DataFile& file : leftOut) file.role = DataFile::Role::Unused;
    std::ranges::move(leftOut, std::back_inserter(layout.files));
    std::ranges::sort(layout.files, {}, &DataFile::path);
    std::ranges::move(warnings, std::back_inserter(layout.warnings));
    return layout;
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
        column.reason = isIndex ? kRowNumbers : "names the client";
    }
}

TableFile openClientTables(const std::string& setting, const std::string& folder, HeaderRow header,
                           LayoutRules rules, const LoadWatch& watch) {
    using enum FileRole;
    TableFile joined{setting, folder, Table(std::string())};
    const bool forTest = setting == "data.test_path";
    rules.needsTraining = !forTest;
    const DataFolder layout = layoutOfTables(folder, rules);
    if (!layout.problem.empty() && !(forTest && layout.has(Test))) joined.refuse(layout.problem);
    std::vector<DataFile> files = layout.files;
    std::erase_if(files, [role = forTest && layout.has(Test) ? Test : Train](const DataFile& file) {
        return file.role != role;
    });
    if (files.empty()) joined.refuse("has no table that can be used");
    joined.namesClients = !layout.clients.empty() || !layout.has(Train);
    refuseOversizedTables(joined, files);
    std::vector<ColumnSchema> columns;
    std::string text = "sep=,\n";
    std::size_t nextLine = 2;
    bool hasHeader = false;
    joined.files = layout.record();
    joined.layout = layout;
    for (const DataFile& source : files) {
        const auto index = static_cast<std::size_t>(
            std::ranges::lower_bound(layout.files, source.path, {}, &DataFile::path) - layout.files.begin());
        LayoutRules own = rules;
        const bool isRecorded = index < rules.recorded.size() && rules.recorded[index].name == source.name;
        own.recorded = isRecorded ? rules.recorded.subspan(index, 1) : std::span<const FileRecord>();
        const bool isFromPandas = header == HeaderRow::Auto && !source.labelsPath.empty() &&
                                  numbersItsColumns(source.path) && numbersItsColumns(source.labelsPath);
        TableFile file = openTable(setting, source.path, isFromPandas ? HeaderRow::Yes : header, SIZE_MAX,
                                   watch.part(0, 0), columns, false, own);
        joined.files.at(index).format = file.table.format();
        std::optional<LabelColumn> labels;
        if (!source.labelsPath.empty()) labels = readLabelColumn(source.labelsPath, file, rules.encoding);
        joined.recoded.add(file.recoded);
        joined.clientColumn = file.clientColumn;
        if (joined.parts.empty()) {
            for (const Table::Column& column : file.table.columns())
                columns.push_back({column.name, static_cast<std::int64_t>(column.place)});
            hasHeader = file.table.hasHeader();
            std::vector<std::string> added;
            if (labels) joined.labelColumn = columns.size();
            // pandas calls a series without a name 0.
            if (labels) added.push_back(labels->name.empty() || labels->name == "0" ? "label" : labels->name);
            if (joined.namesClients) added.emplace_back("client");
            text += hasHeader ? joinedHeader(columns, added) : "\n";
            ++nextLine;
        }
        TableFile::Part& part = joined.parts.emplace_back(TableFile::Part{source.name, nextLine});
        const std::string& first = joined.parts.front().name;
        if (file.table.hasHeader() != hasHeader)
            file.refuse((hasHeader ? "has no header, unlike " : "has a header, unlike ") + first +
                        ", so their columns cannot be matched; give both a header");
        const std::vector<std::size_t> places = matchingColumns(file, columns, first);
        if (labels.has_value() != joined.labelColumn.has_value())
            file.refuse((labels ? "has a file of labels, unlike " : "has no file of labels, unlike ") +
                        first);
        const std::string client =
            quotedCell(plainCell(source.client.empty() ? source.name : source.client, SIZE_MAX));
        const auto ending = [&](std::size_t row) {
            std::string cells;
            if (labels) cells.append(",").append(quotedCell(labels->cells[row]));
            if (joined.namesClients) cells.append(",").append(client);
            return cells;
        };
        try {
            const std::string rows = file.table.asCsv(ending, places, watch.part(0, 0));
            nextLine += static_cast<std::size_t>(std::ranges::count(rows, '\n'));
            text += rows;
        } catch (const BadInput& bad) {
            file.refuse(bad.what());
        }
        part.skippedLines = file.table.typeLines();
        std::ranges::copy(file.table.skippedLines(), std::back_inserter(part.skippedLines));
    }
    joined.table = Table(std::move(text), false, watch, hasHeader ? HeaderRow::Yes : HeaderRow::No);
    if (rules.earlierReading) joined.table.ignoreCurrencies();
    return joined;
}

}  // namespace rondo
