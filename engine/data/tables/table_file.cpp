#include "engine/data/tables/table_file.h"

#include <algorithm>
#include <charconv>
#include <filesystem>
#include <string_view>
#include <unordered_map>

#include "engine/base/json/json_fault.h"
#include "engine/base/text.h"
#include "engine/base/text_file.h"
#include "engine/base/typed_input.h"
#include "engine/base/user_path.h"
#include "engine/data/cells/arff.h"
#include "engine/data/cells/categories.h"
#include "engine/data/cells/leaf.h"
#include "engine/data/data_memory.h"
#include "engine/data/data_words.h"
#include "engine/data/decoded_files.h"
#include "engine/data/tables/client_tables.h"
#include "engine/data/tables/column_guess.h"

namespace rondo {

namespace {

/// Whether a text is in the format of libsvm: "1 3:0.5 7:1.2" in its first lines.
bool isLibsvm(std::string_view text) {
    constexpr int kLines = 3;
    int lines = 0;
    std::size_t most = 0;  // pairs in a line; a single one may be a time, "12:30"
    while (lines < kLines && !text.empty()) {
        const std::size_t end = std::min(text.find('\n'), text.size());
        std::string_view line = text.substr(0, end);
        text.remove_prefix(std::min(end + 1, text.size()));
        std::size_t pairs = 0, last = 0;
        for (std::size_t space = line.find(' '); space != std::string_view::npos; space = line.find(' ')) {
            line.remove_prefix(space + 1);
            if (line.empty() || line.front() == ' ' || line.front() == '#') break;
            std::size_t index = 0;
            const auto [mark, error] = std::from_chars(line.data(), line.data() + line.size(), index);
            if (error != std::errc() || mark == line.data() + line.size() || *mark != ':' || index <= last)
                return false;
            last = index, ++pairs;
        }
        if (pairs == 0) return false;
        most = std::max(most, pairs);
        ++lines;
    }
    return most > 1;
}

/// True if the first line contains the name of every feature, and not all of these are numbers.
bool startsWithNames(std::string_view text, const std::vector<ColumnSchema>& columns) {
    const std::string_view line = text.substr(0, text.find('\n'));
    bool words = false;
    std::size_t from = 0;  // Names usually come in the same order, so searching on keeps wide tables linear.
    for (const ColumnSchema& column : columns) {
        if (column.role != ColumnRole::Feature) continue;
        from = line.find(column.name, from);
        if (from == std::string_view::npos) from = line.find(column.name);
        if (from == std::string_view::npos) return false;
        words = words || column.name.find_first_not_of("0123456789") != std::string::npos;
    }
    return words;
}

/// Finds each of several equal names once, in order.
class NamedColumns {
  public:
    void add(const std::string& name, std::size_t column) { places_[name].push_back(column); }
    std::optional<std::size_t> take(const std::string& name) {
        const auto found = places_.find(name);
        if (found == places_.end() || taken_[name] == found->second.size()) return std::nullopt;
        return found->second[taken_[name]++];
    }

  private:
    std::unordered_map<std::string, std::vector<std::size_t>> places_;
    std::unordered_map<std::string, std::size_t> taken_;
};

}  // namespace

std::string TableFile::lineName(std::size_t line) const {
    auto part = std::ranges::upper_bound(parts, line, {}, &Part::firstLine);
    if (part == parts.begin()) return "line " + std::to_string(line);
    --part;
    return "line " + std::to_string(line - part->firstLine + 1) + " of " + part->name;
}

void TableFile::refuse(const std::string& why) const {
    throw BadInput(setting.empty() ? Problem{path, why} : Problem{setting, path + ": " + why});
}

std::size_t TableFile::columnCalled(const std::string& wanted, const std::string& forSetting) const {
    const auto& columns = table.columns();
    const auto find = [&](auto fits) {
        return static_cast<std::size_t>(std::find_if(columns.begin(), columns.end(), fits) - columns.begin());
    };
    std::size_t found = find([&](const auto& column) { return column.name == wanted; });
    if (found == columns.size())
        found = find([&](const auto& column) {
            return std::to_string(column.place) == wanted ||
                   "column " + std::to_string(column.place) == wanted;
        });
    if (found == columns.size())
        found = find([&](const auto& column) {
            return sameName(column.name, wanted) || foldedSpelling(column.name) == foldedSpelling(wanted);
        });
    if (found < columns.size()) return found;
    std::vector<std::string> names;
    names.reserve(columns.size());
    for (const Table::Column& column : columns) names.push_back(column.name);
    throw BadInput(
        Problem{forSetting, path + " has no column " + wanted + "; use a number from 1 to " +
                                std::to_string(columns.back().place) +
                                (table.hasHeader() ? " or a name: " + listOfNames(names, 10) : "")});
}

std::string TableFile::referenceTo(std::size_t column) const {
    const Table::Column& one = table.columns()[column];
    const bool named = !one.name.empty() && columnCalled(one.name, setting) == column;
    return named ? one.name : "column " + std::to_string(one.place);
}

bool TableFile::matchesByName(const std::vector<ColumnSchema>& columns) const {
    return table.hasHeader() &&
           std::ranges::any_of(columns, [](const ColumnSchema& column) { return !column.name.empty(); });
}

std::vector<std::optional<std::size_t>> TableFile::placesOf(const std::vector<ColumnSchema>& columns) const {
    const auto& own = table.columns();
    std::vector<std::optional<std::size_t>> places(columns.size());
    if (matchesByName(columns)) {
        NamedColumns exact, folded;
        std::vector<bool> used(own.size());
        for (std::size_t i = 0; i < own.size(); ++i) exact.add(own[i].name, i);
        for (std::size_t i = 0; i < columns.size(); ++i)
            if ((places[i] = exact.take(columns[i].name))) used[*places[i]] = true;
        for (std::size_t i = 0; i < own.size(); ++i)
            if (!used[i]) folded.add(foldedSpelling(own[i].name), i);
        for (std::size_t i = 0; i < columns.size(); ++i)
            if (!places[i]) places[i] = folded.take(foldedSpelling(columns[i].name));
        return places;
    }
    if (!namesClients &&
        columns.end() - std::ranges::find(columns, kFromFileNames, &ColumnSchema::reason) == 1) {
        std::ranges::copy(placesOf({columns.begin(), columns.end() - 1}), places.begin());
        return places;
    }
    const auto features =
        static_cast<std::size_t>(std::ranges::count(columns, ColumnRole::Feature, &ColumnSchema::role));
    const bool all = own.size() == columns.size(), noLabel = own.size() + 1 == columns.size();
    if (!all && !noLabel && own.size() != features)
        refuse("has " + counted(own.size(), "column") + ", but the training data has " +
               std::to_string(columns.size()) +
               ". Unless both have a header, columns are matched by position");
    for (std::size_t i = 0, next = 0; i < columns.size() && next < own.size(); ++i)
        if (all || columns[i].role == ColumnRole::Feature ||
            (noLabel && columns[i].role != ColumnRole::Label))
            places[i] = next++;
    return places;
}

TableFile openTable(const std::string& setting, const std::string& path, HeaderRow header, std::size_t most,
                    const LoadWatch& watch, const std::vector<ColumnSchema>& expected, bool keepTotals,
                    const LayoutRules& rules) {
    TableFile file{setting, path, Table(std::string())};
    if (path.empty()) throw BadInput(Problem{setting, "is not set; choose a table"});
    if (!clientTablesIn(path).empty()) return openClientTables(setting, path, header, rules, watch);
    const std::string place = resolvedPath(path);
    const bool isPlain =
        most == SIZE_MAX && expected.empty() && rules.recorded.empty() && !rules.earlierReading;
    const Decoding decoding{"table " + setting + ' ' + std::string(nameOf(header)) +
                                (keepTotals ? " totals " : " ") + rules.encoding + ' ' + path,
                            isPlain ? stampOfFile(place) : ""};
    if (const auto kept = decoding.find<TableFile>()) return *kept;
    const bool isLeaf = isLeafFile(place);
    if (isLeaf) most = SIZE_MAX;  // JSON cannot be read in part
    const std::string tooLarge = "is larger than " + std::to_string(kMaxTableBytes / 1'000'000'000) +
                                 " GB, the limit for a table; remove rows or columns";
    std::error_code unknown;
    const auto size = std::filesystem::file_size(place, unknown);
    if (!unknown && size > kMaxTableBytes && most > kMaxTableBytes) file.refuse(tooLarge);
    // The text and its parsed cells are in memory together.
    if (!unknown) requireMemoryForData(3 * std::min<std::uint64_t>(size, most), "the cells of " + path);
    auto read = beginningOf(place, std::min(most, kMaxTableBytes + 1), watch);
    watch.at(0);  // else a file that was read in part would be taken for damaged
    if (!read) file.refuse(read.problems()[0].what + windowsPathHint(path));
    std::string bytes = std::move(read).value();
    if (bytes.size() > kMaxTableBytes) file.refuse(tooLarge);
    const bool cut = bytes.size() == most;
    const std::string kind = bytes.starts_with("PK\3\4") ? "a workbook or a zip archive" : kindOfFile(bytes);
    if (!kind.empty()) file.refuse("is " + kind + "; export the table as CSV");
    if (cut) bytes = withoutCutCharacter(std::move(bytes));
    std::string text = file.recoded.textOf(path, std::move(bytes), rules.encoding);
    if (text.find('\0') != std::string::npos)
        file.refuse(
            "is a binary file; export the table as CSV. For UTF-16 without a byte order mark, set "
            "data.encoding to utf-16le");
    if (isLibsvm(text))
        file.refuse(
            "is in LIBSVM format, which is not supported. Load it with sklearn.datasets.load_svmlight_file, "
            "save it with numpy.savez(\"data.npz\", x=x.toarray(), y=y), and set data.kind to npy");
    watch.at(0);
    try {
        if (isLeaf) file.clientColumn = 0;
        if (auto csv = isLeaf ? csvFromLeaf(text) : csvFromArff(text)) {
            text = *std::move(csv);
            header = HeaderRow::Yes;
        }
        const bool knownNames = startsWithNames(text, expected);
        const bool isRecorded = rules.recorded.size() == 1 && !rules.recorded[0].format.separator.empty();
        file.table = isRecorded ? Table(std::move(text), rules.recorded[0].format, watch)
                                : Table(std::move(text), cut, watch, header, knownNames, keepTotals);
    } catch (const BadInput& bad) {
        file.refuse(bad.what());
    }
    if (file.table.rows() == 0) file.refuse("has no data rows");
    if (rules.earlierReading) file.table.ignoreCurrencies();
    file.files = {{.role = setting == "data.test_path" ? FileRole::Test : FileRole::Train,
                   .format = file.table.format()}};
    file.table.keepColumnsBeside(decoding);
    if (decoding.isWorthKeeping(size)) decoding.keep(std::make_shared<TableFile>(file), size);
    return file;
}

LayoutRules layoutRulesOf(const CsvData& data) {
    return {.earlierNames = data.earlierNames,
            .earlierReading = data.earlierReading || data.earlierNames,
            .recorded = recordedFiles(data.use),
            .ignoredFiles = data.ignoredFiles,
            .encoding = data.encoding,
            .privateRows = data.use.privateRows};
}

}  // namespace rondo
