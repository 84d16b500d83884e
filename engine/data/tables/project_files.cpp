#include "engine/data/tables/project_files.h"

#include <algorithm>
#include <filesystem>
#include <map>
#include <optional>

#include "engine/base/text_file.h"
#include "engine/base/typed_input.h"
#include "engine/data/cells/categories.h"
#include "engine/data/folders/file_tree.h"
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

}  // namespace

std::string firstLineOf(const std::string& file) {
    constexpr std::size_t kMaxBytes = 4096;
    const auto bytes = filesOnDisk()->read(file, kMaxBytes);
    const std::string text = bytes ? textFrom(*bytes) : std::string();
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
