#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "engine/data/cells/row_reader.h"
#include "engine/spec/data_spec.h"

namespace rondo {

/// What stands above the rows of a table: titles and notes, the columns' names, their units.
struct TableHead {
    bool hasNames = false;
    std::vector<std::string> names;  ///< of the columns, by place; some may be empty
    std::size_t width = 0;           ///< cells that a row can have
    std::size_t begin = 0;           ///< of the first row of data, in the text
    std::size_t line = 1;            ///< of the same, from 1 on
    std::size_t namesLine = 0;
    std::vector<std::size_t> typeLines;  ///< see Table::typeLines()
};

/// The cells of a row as names.
std::vector<std::string> namesInRow(const std::vector<Cell>& row);

/// Finds it from the first 200 rows. The first row has names if its cells aren't numbers where those below
/// are; if they are whole numbers in a row, such as years, beside a name, or beyond the numbers below; and in
/// a table of texts, if they don't occur again. `line`: the number of the text's first line. `header`:
/// whether there are names, if the user has said so. A single line of units below the names is always
/// skipped; lines of types and further lines only with HeaderRow::Auto.
TableHead findHead(std::string_view text, const TableLayout& layout, bool cut, std::size_t line,
                   HeaderRow header, bool knownNames);

}  // namespace rondo
