#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <vector>

#include "engine/base/result.h"
#include "engine/data/cells/table.h"
#include "engine/data/folders/folder_layout.h"
#include "engine/data/recoded_text.h"
#include "engine/data/schema.h"

namespace rondo {

inline constexpr std::size_t kMaxTableBytes = 1'000'000'000;

/// A table together with its origin, so that errors can name the setting and the file.
struct TableFile {
    std::string setting;  ///< empty if the file was named on the command line
    std::string path;
    Table table;
    /// One of the files that a folder's table was joined from (client_tables.h).
    struct Part {
        std::string name;
        std::size_t firstLine = 1;                   ///< in the joined table
        std::vector<std::size_t> skippedLines = {};  ///< in the file
    };
    std::vector<Part> parts = {};
    bool namesClients = false;                    ///< joining has added a last column with each row's client
    std::optional<std::size_t> labelColumn = {};  ///< that joining has added from the files of labels
    std::vector<FileRecord> files = {};           ///< all at `path`, with the formats of those that were read
    std::optional<std::size_t> clientColumn = {};  ///< of a format that has one
    DataFolder layout = {};                        ///< of a folder
    RecodedFiles recoded = {};

    /// "line 7", or "line 7 of east.csv".
    std::string lineName(std::size_t line) const;
    [[noreturn]] void refuse(const std::string& why) const;
    /// The index of the column that `wanted` names: by name, by number, or as "column 3". Throws BadInput for
    /// `forSetting` if there is none.
    std::size_t columnCalled(const std::string& wanted, const std::string& forSetting) const;
    /// The shortest text with which columnCalled() finds this column again.
    std::string referenceTo(std::size_t column) const;
    /// Where each of these columns is in this table: by name if both sides have names, otherwise by position.
    /// A table without names may also consist of just the features.
    std::vector<std::optional<std::size_t>> placesOf(const std::vector<ColumnSchema>& columns) const;
    /// True if placesOf() matches these columns by name.
    bool matchesByName(const std::vector<ColumnSchema>& columns) const;
};

/// Opens a CSV, ARFF or LEAF file, or the first `most` bytes of it, or all tables of a folder. A first line
/// with the names of the `expected` columns is a header, even above too few rows to recognise it by its form.
/// Throws BadInput.
TableFile openTable(const std::string& setting, const std::string& path, HeaderRow header, std::size_t most,
                    const LoadWatch& watch, const std::vector<ColumnSchema>& expected = {},
                    bool keepTotals = false, const LayoutRules& rules = {});

LayoutRules layoutRulesOf(const CsvData& data);

}  // namespace rondo
