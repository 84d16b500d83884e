#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

namespace rondo {

struct Cell {
    std::string_view text;  ///< without quotes and spaces around it; quotes inside are still doubled
    bool quoted = false;
};

/// In quotes, as RFC 4180 writes a cell.
std::string quotedCell(std::string_view text);

/// How many cells of a row are there, not counting empty ones at its end.
std::size_t filledWidth(const std::vector<Cell>& row);

/// Reads a table's text row by row. A space as separator stands for any number of spaces and tabs.
class RowReader {
  public:
    /// `cut`: the text is the beginning of a longer one. `line`: the number of its first line.
    RowReader(std::string_view text, char separator, bool cut, std::size_t line = 1)
        : text_(text), separator_(separator), cut_(cut), nextLine_(line) {}

    /// The next row that isn't empty; false behind the last. Throws BadInput with the line.
    bool next(std::vector<Cell>& row);
    std::size_t begin() const { return begin_; }  ///< of the row
    std::size_t end() const { return at_; }
    std::size_t line() const { return line_; }

    [[noreturn]] void refuse(std::string what) const;

  private:
    bool isHere(char c) const { return at_ < text_.size() && text_[at_] == c; }
    Cell cell(bool& more);
    std::string_view quotedText();

    std::string_view text_;
    char separator_;
    bool cut_;
    std::size_t at_ = 0, begin_ = 0, line_ = 1, nextLine_;
};

/// How the cells of a table are parted.
struct TableLayout {
    double likelihood = 0;
    char separator = ',';
    std::size_t width = 0;  ///< of most rows
};
/// Finds the separator with which most of the first rows are equally wide, and few of their cells contain
/// another one, unless it is the comma of a number. `named`: the separator that the text itself names, or 0.
TableLayout findLayout(std::string_view text, char named, bool cut);

}  // namespace rondo
