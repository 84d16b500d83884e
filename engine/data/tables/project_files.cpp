#include "engine/data/tables/project_files.h"

#include <algorithm>
#include <filesystem>
#include <map>
#include <optional>
#include <unordered_map>

#include "engine/base/random.h"
#include "engine/base/text_file.h"
#include "engine/base/typed_input.h"
#include "engine/data/cells/categories.h"
#include "engine/data/cells/column_names.h"
#include "engine/data/data_words.h"
#include "engine/data/folders/file_tree.h"
#include "engine/data/folders/path_words.h"
#include "engine/data/tables/column_guess.h"
#include "engine/data/tables/table_file.h"

namespace rondo {

namespace {

bool isInDerivedFolder(const DataFile& file) {
    const std::filesystem::path folders = std::filesystem::path(file.name).parent_path();
    return std::any_of(folders.begin(), folders.end(), [](const std::filesystem::path& folder) {
        return hasNameAmong(folder.string(), {"processed", "preprocessed", "interim", "cache", "output",
                                              "outputs", "result", "results", "logs", "backup", "checkpoints",
                                              "models", "notebooks", "reports", "figures", "venv", "docs"});
    });
}

bool isTextFile(const DataFile& file) {
    return sameName(std::filesystem::path(file.name).extension().string(), ".txt");
}

/// Empty if the file is no table. The names are empty without a header.
std::optional<std::vector<std::string>> columnsOf(const DataFile& file) {
    constexpr std::size_t kMaxBytes = 1'000'000;
    try {
        const TableFile opened = openTable({}, file.path, HeaderRow::Auto, kMaxBytes, {});
        std::vector<std::string> names;
        for (const Table::Column& column : opened.table.columns()) names.push_back(column.name);
        return names;
    } catch (const BadInput&) {
        return std::nullopt;
    }
}

std::size_t namesInCommon(const std::vector<std::string>& own, const std::vector<std::string>& usual) {
    std::set<std::string> known;
    for (const std::string& name : usual) known.insert(foldedSpelling(name));
    return static_cast<std::size_t>(std::ranges::count_if(
        own, [&](const std::string& name) { return known.contains(foldedSpelling(name)); }));
}

/// A hash of each row's values in these columns. A number is the same however it is written.
std::vector<std::uint64_t> rowHashesOf(const Table& table, const std::vector<std::size_t>& columns) {
    std::vector<Table::Wanted> wanted;
    wanted.reserve(columns.size());
    for (const std::size_t column : columns)
        wanted.push_back({column, table.columns()[column].words > table.columns()[column].numbers});
    std::vector<std::uint64_t> hashes(static_cast<std::size_t>(table.rows()));
    for (const TableColumn& cells : table.read(wanted))
        for (std::size_t row = 0; row < hashes.size(); ++row) {
            const std::size_t own = cells.hasWords()
                                        ? std::hash<std::string>()(cells.words[cells.codes[row]])
                                        : std::hash<float>()(static_cast<float>(cells.number(row)));
            hashes[row] = Random(hashes[row] ^ own).bits();
        }
    return hashes;
}

/// The names of the `parts` whose rows the whole table has. Empty unless these make up most of it.
std::vector<std::string> partsWithin(const DataFile& whole, const std::vector<const DataFile*>& parts,
                                     const std::string& encoding) {
    const auto open = [&](const DataFile& file) {
        return openTable({}, file.path, HeaderRow::Auto, SIZE_MAX, {}, {}, false, {.encoding = encoding});
    };
    const TableFile all = open(whole), first = open(*parts.front());
    // The union may have an extra column that names the client, and its rows may be renumbered.
    std::vector<ColumnSchema> shared;
    for (const Table::Column& column : first.table.columns())
        shared.push_back({column.name, static_cast<std::int64_t>(column.place)});
    if (first.table.hasHeader())
        std::erase_if(shared, [](const ColumnSchema& column) {
            return column.name.empty() || column.name.starts_with("Unnamed") || isNamedLikeId(column.name);
        });
    const auto hashesOf = [&](const TableFile& file) {
        std::vector<std::size_t> columns;
        for (const std::optional<std::size_t>& place : file.placesOf(shared)) {
            if (!place) return std::vector<std::uint64_t>();
            columns.push_back(*place);
        }
        return rowHashesOf(file.table, columns);
    };
    std::unordered_map<std::uint64_t, std::int64_t> unmatched;
    for (const std::uint64_t hash : hashesOf(all)) ++unmatched[hash];
    std::vector<std::string> names;
    std::int64_t matched = 0;
    for (const DataFile* part : parts) {
        const std::vector<std::uint64_t> hashes = hashesOf(part == parts.front() ? first : open(*part));
        const auto found =
            std::ranges::count_if(hashes, [&](std::uint64_t hash) { return --unmatched[hash] >= 0; });
        if (found == 0 || 100 * found < 98 * std::ssize(hashes)) continue;
        names.push_back(part->name);
        matched += found;
    }
    // A large table with few distinct rows contains any small table by chance.
    const bool isVaried = 2 * std::ssize(unmatched) > all.table.rows();
    const std::int64_t minPercent = isVaried ? 50 : 98;
    if (100 * matched < minPercent * all.table.rows()) return {};
    return names;
}

}  // namespace

std::set<std::string> unionFileIn(const DataFolder& layout, const LayoutRules& rules,
                                  std::vector<std::string>& warnings) {
    std::vector<const DataFile*> parts;
    const DataFile* largest = nullptr;
    std::map<const DataFile*, double> sizes;
    for (const DataFile& file : layout.files) {
        if (file.role == DataFile::Role::Unused || !file.labelsPath.empty()) continue;
        std::error_code unknown;
        sizes[&file] = static_cast<double>(std::filesystem::file_size(file.path, unknown));
        parts.push_back(&file);
        if (file.role != DataFile::Role::Train) continue;
        const bool isNamedLikeUnion =
            hasNameAmong(keyOfName(file.client), {"all", "combined", "merged", "pooled", "full"});
        if (rules.privateRows ? isNamedLikeUnion : !largest || sizes[&file] > sizes[largest]) largest = &file;
    }
    std::erase(parts, largest);
    if (!largest || parts.size() < 2) return {};
    if (rules.privateRows) {
        warnings.push_back("Left out, because it is named like the union of the other tables: " +
                           listOfNames({largest->name}));
        return {largest->path};
    }
    double others = 0;
    for (const DataFile* part : parts) others += part->role == DataFile::Role::Train ? sizes[part] : 0;
    constexpr double kMinSize = 0.7;
    try {
        const auto names = sizes[largest] < kMinSize * others ? std::vector<std::string>()
                                                              : partsWithin(*largest, parts, rules.encoding);
        if (names.size() < 2) return {};
        warnings.push_back("Left out " + listOfNames({largest->name}) + ", because it repeats the rows of " +
                           listOfNames(names, 3) + ". To train on it instead, open that file itself");
        return {largest->path};
    } catch (const BadInput&) {
        return {};  // joining the tables reports it
    }
}

std::string firstLineOf(const std::string& file) {
    constexpr std::size_t kMaxBytes = 4096;
    const auto bytes = filesOnDisk()->read(file, kMaxBytes);
    const std::string text = bytes ? textFrom(withoutCutCharacter(*bytes)) : std::string();
    return text.substr(0, text.find('\n'));
}

std::set<std::string> derivedFilesAmong(const std::vector<DataFile>& files,
                                        std::vector<std::string>& warnings) {
    std::set<std::string> paths;
    std::vector<std::string> names;
    bool hasOtherTable = false;
    for (const DataFile& file : files) {
        const bool isDerived = isInDerivedFolder(file);
        hasOtherTable |= !isDerived && !isTextFile(file);
        if (isDerived) paths.insert(file.path);
        if (isDerived) names.push_back(file.name);
    }
    if (!hasOtherTable || paths.empty()) return {};
    warnings.push_back("Left out, because their folder is named like one for derived files: " +
                       listOfNames(names, 3) + ". To train on them, open that folder itself");
    return paths;
}

std::set<std::string> strayFilesIn(const DataFolder& layout, std::vector<std::string>& warnings) {
    std::vector<const DataFile*> used;
    for (const DataFile& file : layout.files)
        if (file.role == DataFile::Role::Train) used.push_back(&file);
    std::map<std::string, std::vector<const DataFile*>> byFirstLine;
    for (const DataFile* file : used) byFirstLine[firstLineOf(file->path)].push_back(file);
    if (byFirstLine.size() < 2) return {};
    const auto& alike =
        std::ranges::max_element(byFirstLine, {}, [](const auto& one) { return one.second.size(); })->second;
    const auto isTable = [](const DataFile* file) { return !isTextFile(*file); };
    const bool haveUsualHeader = 2 * alike.size() > used.size();
    const auto table = std::ranges::find_if(used, isTable);
    if (!haveUsualHeader && (table == used.end() || std::ranges::all_of(used, isTable))) return {};
    const auto usual = columnsOf(haveUsualHeader ? *alike.front() : **table);
    if (!usual) return {};

    std::set<std::string> paths;
    std::vector<std::string> names;
    for (const DataFile* file : used) {
        if (haveUsualHeader ? std::ranges::count(alike, file) > 0 : isTable(file)) continue;
        const auto own = columnsOf(*file);
        const bool isUnlike =
            own && own->size() != usual->size() && 2 * namesInCommon(*own, *usual) < usual->size();
        const bool isText = isTextFile(*file) && (!own || own->size() < 2 || isUnlike);
        if (isText || isUnlike) paths.insert(file->path);
        if (!isText && isUnlike) names.push_back(file->name);
    }
    if (!names.empty())
        warnings.push_back("Left out, because they have other columns than the clients' tables: " +
                           listOfNames(names, 3));
    return paths;
}

}  // namespace rondo
