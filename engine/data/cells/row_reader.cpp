#include "engine/data/cells/row_reader.h"

#include <algorithm>
#include <map>

#include "engine/base/result.h"
#include "engine/data/cells/cell_number.h"
#include "engine/data/data_words.h"

namespace rondo {

namespace {

constexpr std::size_t kMostColumns = 100'000;
constexpr std::string_view kCellSeparators = ";\t,|";

std::string_view trimmedCell(std::string_view text) {
    constexpr std::string_view kNoBreakSpace = "\u00A0";
    const auto isInk = [](char c) { return c > ' ' && c < '\x7F'; };
    for (;;) {
        if (text.empty() || (isInk(text.front()) && isInk(text.back()))) return text;
        if (text.starts_with(' ') || text.starts_with('\t') || text.starts_with('\n'))
            text.remove_prefix(1);
        else if (text.ends_with(' ') || text.ends_with('\t') || text.ends_with('\n'))
            text.remove_suffix(1);
        else if (text.starts_with(kNoBreakSpace))
            text.remove_prefix(kNoBreakSpace.size());
        else if (text.ends_with(kNoBreakSpace))
            text.remove_suffix(kNoBreakSpace.size());
        else
            return text;
    }
}

TableLayout layoutWith(char separator, std::string_view text, bool cut) {
    constexpr int kRowsLookedAt = 200;
    struct Rows {
        double count = 0, cells = 0, clean = 0;
    };
    std::map<std::size_t, Rows> byWidth;
    std::vector<Cell> row;
    RowReader reader(text, separator, cut);
    double all = 0;
    try {
        for (; all < kRowsLookedAt && reader.next(row); ++all) {
            Rows& rows = byWidth[filledWidth(row)];
            ++rows.count;
            for (const Cell& cell : row) {
                ++rows.cells;
                // Several spaces align columns.
                rows.clean += cell.quoted ||
                              (cell.text.find_first_of(kCellSeparators) == std::string_view::npos &&
                               cell.text.find("  ") == std::string_view::npos) ||
                              cellNumber(cell.text).isNumber();
            }
        }
    } catch (const BadInput&) {
        return {0, separator, 0};  // what is wrong is told when the table is read
    }
    TableLayout best{0, separator, 0};
    for (const auto& [width, rows] : byWidth)
        if (const double share = rows.count / all * (rows.clean / rows.cells);
            width > 1 && share > best.likelihood)
            best = {share, separator, width};
    return best;
}

}  // namespace

std::string quotedCell(std::string_view text) {
    std::string cell = "\"";
    for (const char c : text) cell.append(c == '"' ? 2 : 1, c);
    return cell + '"';
}

std::size_t filledWidth(const std::vector<Cell>& row) {
    std::size_t width = row.size();
    while (width > 0 && row[width - 1].text.empty()) --width;
    return width;
}

bool RowReader::next(std::vector<Cell>& row) {
    while (at_ < text_.size()) {
        begin_ = at_, line_ = nextLine_;
        row.clear();
        bool filled = false;
        for (bool more = true; more;) {
            if (row.size() == kMostColumns)
                refuse("more than " + std::to_string(kMostColumns) + " cells in a row");
            row.push_back(cell(more));
            filled = filled || !row.back().text.empty();
        }
        if (cut_ && at_ == text_.size()) return false;
        if (filled) return true;
    }
    return false;
}

void RowReader::refuse(std::string what) const {
    throw BadInput(Problem{"line " + std::to_string(line_), std::move(what)});
}

/// `more`: another cell of the row follows.
Cell RowReader::cell(bool& more) {
    const bool spaced = separator_ == ' ';
    const auto isSeparator = [&](char c) { return c == separator_ || (spaced && c == '\t'); };
    Cell found;
    while (isHere(' ') || (spaced && isHere('\t'))) ++at_;
    if (isHere('"')) {
        found = {quotedText(), true};
        while (isHere(' ') && !spaced) ++at_;
        if (at_ < text_.size() && !isSeparator(text_[at_]) && !isHere('\n'))
            refuse("text follows the closing quote of " + plainCell(found.text) +
                   "; write a quote inside a quoted cell as \"\"");
    } else {
        const std::size_t begin = at_;
        while (at_ < text_.size() && !isSeparator(text_[at_]) && text_[at_] != '\n') ++at_;
        found.text = text_.substr(begin, at_ - begin);
    }
    found.text = trimmedCell(found.text);
    if (spaced) {
        while (isHere(' ') || isHere('\t')) ++at_;
        more = at_ < text_.size() && !isHere('\n');
        if (more) return found;
    }
    more = isHere(separator_);
    nextLine_ += isHere('\n');
    at_ += at_ < text_.size();
    return found;
}

std::string_view RowReader::quotedText() {
    const std::size_t begin = ++at_;
    for (;; at_ += 2) {
        at_ = text_.find('"', at_);
        if (at_ == std::string_view::npos) {
            at_ = text_.size();
            if (!cut_) refuse("a quote is opened and never closed");
            return {};
        }
        if (at_ + 1 == text_.size() || text_[at_ + 1] != '"') break;
    }
    const std::string_view inside = text_.substr(begin, at_++ - begin);
    nextLine_ += static_cast<std::size_t>(std::count(inside.begin(), inside.end(), '\n'));
    return inside;
}

TableLayout findLayout(std::string_view text, char named, bool cut) {
    constexpr double kSureOfSpaces = 0.7;  // texts have them, too
    TableLayout best{0, named ? named : ',', 0};
    for (const char separator : named ? std::string_view(&named, 1) : kCellSeparators)
        if (const TableLayout other = layoutWith(separator, text, cut); other.likelihood > best.likelihood)
            best = other;
    if (best.likelihood >= kSureOfSpaces || named) return best;
    const TableLayout spaces = layoutWith(' ', text, cut);
    return spaces.likelihood >= std::max(kSureOfSpaces, best.likelihood) ? spaces : best;
}

}  // namespace rondo
