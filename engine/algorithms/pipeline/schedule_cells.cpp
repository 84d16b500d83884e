#include "engine/algorithms/pipeline/schedule_cells.h"

#include <algorithm>
#include <cctype>

namespace rondo {

namespace {

constexpr std::string_view kScheduleBom = "\xEF\xBB\xBF", kNoBreakSpaceInCell = "\xC2\xA0";

std::vector<std::string_view> splitOutsideBrackets(std::string_view row, std::string_view separators) {
    std::vector<std::string_view> pieces;
    std::size_t begin = 0;
    bool inside = false;
    for (std::size_t i = 0; i < row.size(); ++i) {
        if (row[i] == '(' || row[i] == ')') inside = row[i] == '(';
        if (inside || separators.find(row[i]) == std::string_view::npos) continue;
        pieces.push_back(row.substr(begin, i - begin));
        begin = i + 1;
    }
    pieces.push_back(row.substr(begin));
    return pieces;
}

std::string wordInCell(std::string_view cell) {
    std::string word;
    for (std::size_t i = 0; i < cell.size(); ++i)
        if (cell.substr(i).starts_with(kNoBreakSpaceInCell))
            ++i;
        else if (word.starts_with('(') && (cell[i] == ',' || cell[i] == '\t'))
            word += ';';  // a spreadsheet has replaced the semicolon of a pair with its own separator
        else if (std::string_view(" \t\"'").find(cell[i]) == std::string_view::npos)
            word += static_cast<char>(std::toupper(static_cast<unsigned char>(cell[i])));
    return word;
}

}  // namespace

std::vector<ScheduleRow> scheduleRows(std::string_view text) {
    if (text.starts_with(kScheduleBom)) text.remove_prefix(kScheduleBom.size());
    std::vector<ScheduleRow> rows;
    for (int line = 1; !text.empty(); ++line) {
        const std::size_t end = std::min(text.find('\n'), text.size());
        std::string_view rest = text.substr(0, end);
        text.remove_prefix(std::min(end + 1, text.size()));
        for (rest = rest.substr(0, rest.find('#')); !rest.empty();) {
            const std::size_t slash = std::min(rest.find('/'), rest.size());
            if (slash > 0) rows.push_back({line, rest.substr(0, slash)});
            rest.remove_prefix(std::min(slash + 1, rest.size()));
        }
    }
    return rows;
}

std::string ScheduleCell::quoted() const {
    constexpr std::size_t maxBytes = 40;
    std::string_view text = written.substr(written.find_first_not_of(" \t"));
    text = text.substr(0, text.find_last_not_of(" \t") + 1);
    if (text.size() <= maxBytes) return std::string(text);
    std::size_t end = maxBytes;
    while (end > 0 && (static_cast<unsigned char>(text[end]) & 0xC0) == 0x80) --end;  // inside a character
    return std::string(text.substr(0, end)) + "…";
}

std::vector<ScheduleCell> scheduleCells(std::string_view row) {
    while (row.ends_with('\r')) row.remove_suffix(1);
    std::vector<std::string_view> pieces = splitOutsideBrackets(row, ",;\t|");
    if (pieces.size() == 1) {
        pieces = splitOutsideBrackets(row, " ");
        std::erase(pieces, std::string_view());
    }
    std::vector<ScheduleCell> cells;
    int column = 0;
    for (const std::string_view piece : pieces) {
        ++column;
        if (std::string word = wordInCell(piece); !word.empty())
            cells.push_back({column, piece, std::move(word)});
    }
    return cells;
}

}  // namespace rondo
