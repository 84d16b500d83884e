#include "engine/data/cells/table_head.h"

#include <algorithm>
#include <cmath>
#include <limits>
#include <map>
#include <set>
#include <span>

#include "engine/base/typed_input.h"
#include "engine/data/cells/cell_number.h"
#include "engine/data/data_words.h"

namespace rondo {

namespace {

constexpr std::size_t kLongestName = 1000;

struct HeadRow {
    std::vector<Cell> cells;
    std::size_t begin = 0, line = 1;

    std::string_view text(std::size_t column) const {
        return column < cells.size() ? cells[column].text : std::string_view();
    }
};

/// A column below the first row.
struct ColumnBelow {
    std::size_t numbers = 0, words = 0;
    double least = std::numeric_limits<double>::infinity(), most = -least;
    std::map<std::string_view, std::size_t> times;  ///< of each word

    bool numeric() const { return numbers > words; }
    /// Its words are categories, and this isn't one of them.
    bool names(std::string_view cell) const { return 2 * times.size() <= words && !times.contains(cell); }
};

ColumnBelow columnBelow(std::span<const HeadRow> rows, std::size_t column) {
    ColumnBelow below;
    for (const HeadRow& row : rows) {
        const std::string_view text = row.text(column);
        if (isMissingCell(text)) continue;
        if (const CellNumber number = cellNumber(text); number.isNumber()) {
            ++below.numbers;
            below.least = std::min(below.least, number.value);
            below.most = std::max(below.most, number.value);
        } else {
            ++below.words;
            ++below.times[text];
        }
    }
    return below;
}

/// Whole numbers that rise or fall, as years and places do.
class Succession {
  public:
    void add(double value) {
        whole_ = whole_ && value == std::floor(value);
        if (count_++ > 0) rises_ = rises_ && value > last_, falls_ = falls_ && value < last_;
        last_ = value;
    }
    std::size_t size() const { return whole_ && (rises_ || falls_) ? count_ : 0; }

  private:
    bool whole_ = true, rises_ = true, falls_ = true;
    std::size_t count_ = 0;
    double last_ = 0;
};

bool hasNames(const HeadRow& first, std::span<const HeadRow> below, std::size_t width) {
    std::size_t numeric = 0, named = 0, outside = 0, texts = 0, again = 0, numbersAboveWords = 0;
    bool nameAboveWords = false, nameAboveNumbers = false;
    Succession numbers;
    for (std::size_t i = 0; i < width; ++i) {
        const std::string_view text = first.text(i);
        if (isMissingCell(text)) continue;
        const ColumnBelow column = columnBelow(below, i);
        const CellNumber number = cellNumber(text);
        if (!column.numeric()) {
            if (number.isNumber()) {
                ++numbersAboveWords;
                numbers.add(number.value);
                continue;
            }
            ++texts;
            again += column.times.contains(text);
            nameAboveWords = nameAboveWords || column.names(text);
            continue;
        }
        ++numeric;
        if (!number.isNumber()) {
            ++named;
            nameAboveNumbers = nameAboveNumbers || column.words == 0;
            continue;
        }
        numbers.add(number.value);
        outside += number.value < column.least || number.value > column.most;
    }
    if (numeric == 0) return texts > 0 && numbersAboveWords == 0 && 2 * again <= texts;
    if (2 * named > numeric) return true;
    if (nameAboveNumbers || nameAboveWords) return numbers.size() > 0;
    return numbers.size() > 2 && 2 * outside > numeric;
}

/// Whether the first row below the names has units: words where all other rows have numbers, and no category.
bool hasUnits(const HeadRow& first, std::span<const HeadRow> below, std::size_t width) {
    std::size_t numeric = 0, words = 0;
    for (std::size_t i = 0; i < width; ++i) {
        const ColumnBelow column = columnBelow(below, i);
        if (column.times.contains(first.text(i))) return false;
        if (column.numbers == 0 || column.words > 0) continue;
        ++numeric;
        words += !isMissingCell(first.text(i)) && !cellNumber(first.text(i)).isNumber();
    }
    return below.size() > 1 && 2 * words > numeric;
}

/// True for the types and roles that pandas, R, SQL, Weka and Orange write: "float64", "<chr>",
/// "varchar(20)".
bool isTypeName(std::string_view cell) {
    if (cell.starts_with('<')) cell.remove_prefix(1);
    cell = cell.substr(0, cell.find_first_of("0123456789([>"));
    for (const char* type :
         {"int",         "uint",      "integer", "bigint",   "long",    "float",    "double",
          "dbl",         "real",      "decimal", "num",      "number",  "numeric",  "numerical",
          "continuous",  "c",         "str",     "string",   "s",       "text",     "char",
          "chr",         "character", "varchar", "object",   "factor",  "fct",      "category",
          "categorical", "nominal",   "ordinal", "discrete", "d",       "enum",     "bool",
          "boolean",     "binary",    "logical", "lgl",      "date",    "datetime", "time",
          "timestamp",   "class",     "label",   "target",   "feature", "meta",     "ignore"})
        if (sameName(cell, type)) return true;
    return false;
}

/// True if a row has types or units: no number and no value that occurs below, but either words above
/// numbers, or nothing but names of types.
bool describesColumns(const HeadRow& row, std::span<const HeadRow> below, std::size_t width) {
    if (hasUnits(row, below, width)) return true;
    std::size_t words = 0, types = 0, aboveNumbers = 0;
    for (std::size_t i = 0; i < width; ++i) {
        const std::string_view text = row.text(i);
        if (isMissingCell(text)) continue;
        const ColumnBelow column = columnBelow(below, i);
        if (cellNumber(text).isNumber() || column.times.contains(text)) return false;
        ++words;
        types += isTypeName(text);
        aboveNumbers += column.numbers > 0 && column.words == 0;
    }
    return below.size() > 1 && words > 0 && (types == words || aboveNumbers > 0);
}

/// The number of rows at the start of `rows` that describe the columns. Each is compared with the rows below
/// all of them, because one such row would hide another.
std::size_t countTypeLines(std::span<const HeadRow> rows, std::size_t width) {
    constexpr std::size_t kMaxTypeLines = 3;
    for (std::size_t count = std::min(kMaxTypeLines, rows.size() / 2); count > 0; --count)
        if (std::ranges::all_of(rows.first(count), [&](const HeadRow& row) {
                return describesColumns(row, rows.subspan(count), width);
            }))
            return count;
    return 0;
}

/// Whether the first line of a header has names for groups of columns, "Sepal,Sepal,Petal,Petal" or
/// "Sepal,,Petal,", which the second one parts.
bool namesGroups(const std::vector<std::string>& names, const HeadRow& second) {
    std::set<std::string_view> before;
    for (std::size_t i = 0; i < names.size(); ++i) {
        const bool isOther = !names[i].empty() && before.insert(names[i]).second;
        if (i > 0 && !isOther && !second.text(i).empty()) return true;
    }
    return false;
}

/// "Sepal length"
std::vector<std::string> namesInGroups(const std::vector<std::string>& names, const HeadRow& second) {
    std::map<std::string_view, std::size_t> times;
    for (const std::string& name : names) ++times[name];
    std::vector<std::string> parted = names;
    std::string group;
    for (std::size_t i = 0; i < names.size(); ++i) {
        const bool isGroup = names[i].empty() || times[names[i]] > 1 ||
                             (i + 1 < names.size() && names[i + 1].empty() && !second.text(i + 1).empty());
        if (!names[i].empty()) group = names[i];
        if (isGroup && !second.text(i).empty())
            parted[i] = group + (group.empty() ? "" : " ") + plainCell(second.text(i), kLongestName);
    }
    return parted;
}

/// Titles and notes have one cell, or a few if they contain the separator.
bool isTitle(const HeadRow& row, std::size_t width) {
    return width > 1 && (filledWidth(row.cells) == 1 || 2 * row.cells.size() <= width) &&
           !cellNumber(row.text(0)).isNumber();
}

/// R writes no name above its row numbers. A title above such a header may have any number of words. A line
/// of units has none above the row numbers either, but leaves that cell empty.
bool isTitleAboveRowNames(std::span<const HeadRow> rows, std::size_t width) {
    if (rows.size() < 4 || width < 3 || filledWidth(rows[1].cells) + 1 != width) return false;
    const auto isName = [](const Cell& cell) {
        return !cell.text.empty() && !cellNumber(cell.text).isNumber();
    };
    const auto names = std::span(rows[1].cells).first(width - 1);
    std::set<std::string_view> different;
    for (const Cell& name : names) different.insert(name.text);
    const bool countsRows = rows[2].text(0) == "1" && rows[3].text(0) == "2";
    const bool quotesDiffer = names[0].quoted && rows[2].cells[0].quoted && !rows[0].cells[0].quoted;
    return different.size() == names.size() && std::ranges::all_of(names, isName) &&
           filledWidth(rows[2].cells) == width && cellNumber(rows[2].text(0)).isNumber() &&
           (quotesDiffer ||
            (countsRows && !hasNameAmong(std::string(rows[0].text(0)),
                                         {"id", "index", "no", "nr", "row", "time", "t", "day"})));
}

/// Removes rare copies of a first row without numbers. They are the headers of appended files, and would make
/// its names look like ordinary categories.
void dropRepeatedHeaders(std::vector<HeadRow>& rows) {
    constexpr std::ptrdiff_t kMinRowsPerFile = 15;
    const std::vector<Cell> first = rows.front().cells;
    const auto repeats = [&](const HeadRow& row) {
        return std::ranges::equal(row.cells, first, {}, &Cell::text, &Cell::text);
    };
    if (rows.size() < 2 || repeats(rows[1]) ||
        std::ranges::any_of(first, [](const Cell& cell) { return cellNumber(cell.text).isNumber(); }) ||
        kMinRowsPerFile * std::count_if(rows.begin() + 1, rows.end(), repeats) > std::ssize(rows))
        return;
    rows.erase(std::remove_if(rows.begin() + 1, rows.end(), repeats), rows.end());
}

}  // namespace

std::vector<std::string> namesInRow(const std::vector<Cell>& row) {
    std::vector<std::string> names(filledWidth(row));
    for (std::size_t i = 0; i < names.size(); ++i) names[i] = plainCell(row[i].text, kLongestName);
    return names;
}

TableHead findHead(std::string_view text, const TableLayout& layout, bool cut, std::size_t line,
                   HeaderRow header, bool knownNames) {
    constexpr std::size_t kHeadRows = 200, kHeadCells = 1'000'000;
    std::vector<HeadRow> rows;
    RowReader reader(text, layout.separator, cut, line);
    for (HeadRow row;
         rows.size() < kHeadRows && rows.size() * row.cells.size() < kHeadCells && reader.next(row.cells);) {
        row.begin = reader.begin(), row.line = reader.line();
        if (!rows.empty() || !isTitle(row, layout.width)) rows.push_back(row);
    }
    TableHead head;
    head.begin = text.size();
    // Notes may contain the separator. A short row right above the data has names.
    std::size_t top = 0;
    const auto below = [&](std::size_t row) { return std::span<const HeadRow>(rows).subspan(row); };
    while (top + 1 < rows.size() && rows[top].cells.size() < layout.width &&
           hasNames(rows[top + 1], below(top + 2), layout.width))
        ++top;
    if (header == HeaderRow::Auto && isTitleAboveRowNames(below(top), layout.width)) ++top;
    rows.erase(rows.begin(), rows.begin() + static_cast<std::ptrdiff_t>(top));
    if (rows.empty()) return head;
    head.width = std::max(layout.width, filledWidth(rows[0].cells));
    dropRepeatedHeaders(rows);
    const std::span<const HeadRow> all(rows);
    head.hasNames =
        header == HeaderRow::Yes ||
        (header == HeaderRow::Auto && (knownNames || hasNames(all[0], all.subspan(1), head.width)));
    std::size_t first = 0;
    if (head.hasNames) {
        head.names = namesInRow(rows[0].cells);
        head.namesLine = rows[0].line;
        // A program that names the rows writes no name above theirs.
        if (head.names.size() + 1 == layout.width && !head.names.front().empty() && rows.size() > 1 &&
            filledWidth(rows[1].cells) == layout.width)
            head.names.insert(head.names.begin(), std::string());
        std::string& name = head.names.front();
        if (name.starts_with('#') && name.size() > 1)
            name.erase(0, std::max<std::size_t>(1, name.find_first_not_of("# ")));
        first = rows.size() > 1 && hasUnits(all[1], all.subspan(2), head.width) ? 2 : 1;
        if (const std::size_t lines =
                header == HeaderRow::Auto ? countTypeLines(all.subspan(1), head.width) : 0;
            lines >= first) {
            first = 1 + lines;
            for (const HeadRow& row : all.subspan(1, lines)) head.typeLines.push_back(row.line);
        }
        if (first > 1) {
            std::vector<std::string> names = head.names;
            names.resize(head.width);
            if (namesGroups(names, rows[1])) head.names = namesInGroups(names, rows[1]);
        }
    }
    if (first < rows.size()) head.begin = rows[first].begin, head.line = rows[first].line;
    return head;
}

}  // namespace rondo
