#include "app/command_line/table_choices.h"

#include <algorithm>
#include <filesystem>

#include "app/command_line/program.h"
#include "engine/base/text.h"
#include "engine/base/text_columns.h"
#include "engine/base/user_path.h"
#include "engine/data/data_words.h"
#include "engine/data/sources/overview.h"
#include "engine/data/tables/client_tables.h"

namespace rondo::cli {

namespace {

std::string quotedForShell(const std::string& word) {
    const auto isPlain = [](unsigned char sign) { return std::isalnum(sign) != 0 || sign == '_'; };
    if (std::ranges::all_of(word, isPlain)) return word;
    std::string quoted = "'";
    for (const char sign : word) quoted += sign == '\'' ? std::string("'\\''") : std::string(1, sign);
    return quoted + '\'';
}

std::vector<std::string> clientLine(const DataOverview& overview) {
    const std::vector<ColumnSchema>& columns = overview.schema.columns;
    const auto own = std::ranges::find(columns, ColumnRole::Client, &ColumnSchema::role);
    std::string value = "none", other = "NAME";
    if (own != columns.end())
        value = (own->reason == kFromFileNames ? "the files' names" : plainCell(own->title())) + " (" +
                counted(own->categories.size(), "client") + ')';
    if (const auto likely = overview.likelyClient) {
        value += "; " + plainCell(columns[*likely].name) + " could be one";
        other = quotedForShell(columns[*likely].name);
    }
    return {"Client column", value, "--set data.client=" + other};
}

std::vector<std::string> testLine(const DataOverview& overview, const CsvData& table) {
    const DataSchema& schema = overview.schema;
    if (schema.testSet == TestSet::Files) return {"Test set", "the test files", "--set data.test_path=FILE"};
    std::string value = schema.testSet == TestSet::Latest ? "the latest rows" : "random rows";
    if (schema.testSet == TestSet::Groups)
        value =
            std::string("whole groups by ") + (schema.testNameParts != 0 ? "the leading part of " : "") +
            plainCell(std::ranges::find(schema.columns, schema.testColumn, &ColumnSchema::position)->title());
    if (schema.testsEachClass) value = "the last rows of each class";
    if (table.holdOut == HoldOut::Auto && table.group.empty()) {
        // The run's note gives the reason for any other choice.
        const char* const why = schema.testSet == TestSet::Random ? "no subjects or series found" : "guessed";
        if (schema.fromTestRows)
            value += " (differential privacy)";
        else
            value += std::string(" (") + why + (overview.whole ? ")" : " so far)");
    }
    return {"Test set", value,
            schema.testSet == TestSet::Random ? "--set data.hold_out=latest" : "--set data.hold_out=random"};
}

}  // namespace

std::string tableChoicesText(const SettingsOptions& options, const RunSpec& spec) {
    constexpr std::size_t kInspectedBytes = 4'000'000;
    const auto* table = std::get_if<CsvData>(&spec.data);
    if (!table || table->path != resolvedPath(options.file)) return {};
    // A pipe can be read only once, which the run has to do.
    if (std::error_code unknown; std::filesystem::is_other(table->path, unknown)) return {};
    try {
        const DataOverview overview = tableOverview(*table, kInspectedBytes, {});
        const auto guessed = [](bool isGuess) { return isGuess ? " (guessed)" : ""; };
        const bool isNumber = overview.schema.target.has_value();
        return withoutCommands(
            inColumns(
                {{"Predict the column", plainCell(overview.schema.label) + guessed(table->label.empty()),
                  "--set data.label=NAME"},
                 {"It is",
                  std::string(isNumber ? "a number" : "a class") + guessed(table->target == TargetKind::Auto),
                  isNumber ? "--set data.target=class" : "--set data.target=number"},
                 clientLine(overview),
                 testLine(overview, *table)},
                3),
            '\n');
    } catch (const BadInput&) {
        return {};  // the run reports the problem
    }
}

}  // namespace rondo::cli
