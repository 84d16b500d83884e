#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "engine/base/names.h"

// What was decided about the files of a dataset. A schema stores it, so that a saved model's data can be read
// in the same way again, whatever Rondo would guess by then.

namespace rondo {

enum class FileRole : std::uint8_t { Train, Test, Unused };
constexpr auto namesOf(FileRole) {
    return nameList("train", "test", "unused");
}

/// Where the test samples come from.
enum class TestSet : std::uint8_t { Files, Random, Latest, Groups };
constexpr auto namesOf(TestSet) {
    return nameList("files", "random", "latest", "groups");
}

/// How a text is cut into rows and cells. Lines and columns count from 1.
struct TableFormat {
    std::string separator = {};                   ///< empty for a file that was not read as a table
    std::int64_t width = 0;                       ///< cells that a row can have
    std::int64_t headerLine = 0, firstLine = 1;   ///< of the names, or 0; of the first row
    std::vector<std::string> names = {};          ///< empty if they are the cells of the header's line
    std::vector<std::int64_t> skippedLines = {};  ///< below the first row
    std::string decimalMark = {};  ///< the other one separates thousands; empty if neither does
    std::vector<std::int64_t> amountColumns = {};  ///< whose comma separates thousands all the same
    bool operator==(const TableFormat&) const = default;
};

/// A file, or a folder of images.
struct FileRecord {
    std::string name;  ///< within the dataset's folder; empty for the dataset's own path
    FileRole role = FileRole::Train;
    std::string client = {}, labels = {};  ///< `labels` names the file that has them, if it is another one
    TableFormat format = {};
    bool operator==(const FileRecord&) const = default;
};

}  // namespace rondo
