#include "engine/data/cells/table.h"

#include <algorithm>
#include <array>
#include <charconv>
#include <format>
#include <limits>
#include <set>
#include <unordered_map>

#include "engine/base/result.h"
#include "engine/base/typed_input.h"
#include "engine/data/cells/cell_number.h"
#include "engine/data/cells/local_date.h"
#include "engine/data/cells/row_reader.h"
#include "engine/data/cells/table_head.h"
#include "engine/data/data_words.h"

namespace rondo {

namespace {

constexpr std::int64_t kRowsBetweenStops = 1024;
constexpr std::size_t kMostNotes = 20;  // below a table

/// The separator that a first line "sep=;" names, or none.
char namedSeparator(std::string_view& text) {
    const std::string_view line = text.substr(0, text.find('\n'));
    const std::size_t quote = line.starts_with('"') ? 1 : 0;
    if (line.size() != 5 + 2 * quote || line.substr(quote + 1, 3) != "ep=" || (line[quote] | 32) != 's')
        return 0;
    text.remove_prefix(std::min(text.size(), line.size() + 1));
    return line[quote + 4];
}

bool startsComment(std::string_view line) {
    for (const std::string_view mark : {"#", "%", "//"})
        if (line.starts_with(mark))
            return line.size() == mark.size() || line[mark.size()] == ' ' || line[mark.size()] == '\n' ||
                   line[mark.size()] == mark[0];
    return false;
}

/// Removes the comment lines at the top, which would mislead the search for the separator, and returns how
/// many there were. The last one stays, because NumPy writes the header as a comment.
std::size_t skipLeadingComments(std::string_view& text) {
    std::size_t lines = 0;
    for (; startsComment(text); ++lines) {
        const std::size_t end = text.find('\n');
        if (end == std::string_view::npos || !startsComment(text.substr(end + 1))) break;
        text.remove_prefix(end + 1);
    }
    return lines;
}

/// True for the header of a second file that was appended to the first, which may bring its byte order mark.
bool repeatsHeader(const std::vector<Cell>& row, const std::vector<std::string>& names) {
    if (names.size() < 2 || filledWidth(row) != names.size()) return false;
    for (std::size_t i = names.size(); i-- > 1;)
        if (row[i].text != names[i]) return false;
    return row[0].text.find(names[0]) != std::string_view::npos;
}

bool namesSum(std::string_view cell) {
    if (cell.ends_with(':')) cell.remove_suffix(1);
    return std::ranges::any_of(std::array{"total", "totals", "grand total", "sum"},
                               [&](const char* name) { return sameName(cell, name); });
}

bool namesTotal(std::string_view cell) {
    constexpr std::size_t kMaxLength = 12;
    if (cell.empty() || cell.size() > kMaxLength ||
        std::string_view("TtGgSsMmAa").find(cell[0]) == std::string_view::npos)
        return false;
    return namesSum(cell) || sameName(cell, "mean") || sameName(cell, "average");
}

void noteExample(TableColumn::Example& example, std::size_t line, std::string_view text) {
    if (example.count++ > 0) return;
    example.line = line;
    example.text = plainCell(text);
}

CellNumber numberIn(std::string_view text, bool readsParentheses) {
    const CellNumber number = cellNumber(text);
    return number.inParentheses && !readsParentheses ? CellNumber() : number;
}

/// Appends cells to a column.
class ColumnReader {
  public:
    ColumnReader(const Table::Wanted& wanted, const Table::Column& surveyed, std::int64_t rows)
        : wanted_(wanted),
          marks_(wanted.marks.value_or(surveyed.marks)),
          bytes_(surveyed.bytes && surveyed.numbers == rows),
          readsParentheses_(surveyed.readsParentheses) {
        const auto size = static_cast<std::size_t>(rows);
        if (wanted.asWords)
            column_.codes.reserve(size);
        else if (bytes_)
            column_.bytes.reserve(size);
        else
            column_.numbers.reserve(size);
    }

    void add(const Cell& cell, std::size_t line) {
        if (wanted_.asWords)
            addWord(cell, line);
        else if (bytes_)
            column_.bytes.push_back(static_cast<std::uint8_t>(cellNumber(cell.text).value));
        else
            addNumber(cell.text, line);
    }
    TableColumn take() { return std::move(column_); }

  private:
    void addWord(const Cell& cell, std::size_t line) {
        if (cell.text.empty()) noteExample(column_.gaps, line, {});
        word_.clear();
        for (std::size_t i = 0; i < cell.text.size(); i += cell.quoted && cell.text[i] == '"' ? 2 : 1)
            word_ += cell.text[i];
        auto known = codes_.find(word_);
        if (known == codes_.end() && codes_.size() <= wanted_.maxWords) {
            known = codes_.emplace(word_, static_cast<std::uint32_t>(codes_.size())).first;
            column_.words.push_back(word_);
        }
        if (known == codes_.end()) {
            constexpr int kDroppedBits = 12;  // so that a double holds the others
            column_.otherWords.resize(column_.codes.size());
            column_.otherWords.push_back(0x1p52 +
                                         static_cast<double>(codes_.hash_function()(word_) >> kDroppedBits));
        }
        column_.codes.push_back(known == codes_.end() ? 0 : known->second);
    }
    void addNumber(std::string_view text, std::size_t line) {
        if (!wanted_.dateOrder) return column_.numbers.push_back(numberOf(text, line));
        const LocalDate date = localDate(text);
        const std::optional<double> days = date.read(*wanted_.dateOrder, wanted_.firstYear);
        column_.numbers.push_back(days ? *days : numberOf(text, line));
        column_.moments.push_back(column_.numbers.back() + (days ? date.toExactTime : 0));
    }
    double numberOf(std::string_view text, std::size_t line) {
        const CellNumber number = numberIn(text, readsParentheses_);
        if (!number.isNumber()) {
            noteExample(isMissingCell(text) ? column_.gaps : column_.texts, line, text);
            return std::numeric_limits<double>::quiet_NaN();
        }
        if (number.is != CellNumber::Is::Open) return number.value;
        const Table::Mark mark = number.mark == '.' ? marks_.point : marks_.comma;
        if (mark == Table::Mark::Unknown) noteExample(column_.ambiguous, line, text);
        return mark == Table::Mark::Thousands ? number.withThousands() : number.value;
    }

    Table::Wanted wanted_;
    Table::Marks marks_;
    bool bytes_, readsParentheses_;
    TableColumn column_;
    std::unordered_map<std::string, std::uint32_t> codes_;
    std::string word_;  ///< kept for its memory
};

/// A cell that means the same in a comma-separated table with decimal points.
std::string standardCell(const Cell& cell, const Table::Column& column, const RowReader& reader) {
    const CellNumber number =
        column.numbers > column.words ? numberIn(cell.text, column.readsParentheses) : CellNumber();
    if (!number.isNumber() || number.date || number.mark == 0) {
        if (cell.text.find_first_of(",\"\n") == std::string_view::npos) return std::string(cell.text);
        return cell.quoted ? '"' + std::string(cell.text) + '"' : quotedCell(cell.text);
    }
    const Table::Mark mark = number.is == CellNumber::Is::Sure ? Table::Mark::Decimal
                             : number.mark == '.'              ? column.marks.point
                                                               : column.marks.comma;
    if (mark == Table::Mark::Unknown)
        reader.refuse(plainCell(cell.text) +
                      " is ambiguous; remove the mark from a whole number, or append 0 to a decimal");
    std::array<char, 32> digits{};
    const double value = mark == Table::Mark::Thousands ? number.withThousands() : number.value;
    return {digits.data(), std::to_chars(digits.data(), digits.data() + digits.size(), value).ptr};
}

std::size_t beginOfLine(std::string_view text, std::int64_t line) {
    std::size_t begin = 0;
    while (--line > 0 && begin < text.size()) begin = std::min(text.find('\n', begin), text.size() - 1) + 1;
    return begin;
}

std::vector<std::string> namesInHeaderLine(std::string_view text, const TableFormat& format) {
    std::vector<Cell> row;
    RowReader reader(text.substr(beginOfLine(text, format.headerLine)), format.separator.front(), false);
    return format.headerLine > 0 && reader.next(row) ? namesInRow(row) : std::vector<std::string>();
}

/// Counts different values, up to a limit.
template <class Value>
void noteDistinct(std::vector<Value>& seen, const Value& value, std::size_t limit) {
    if (seen.size() < limit && std::ranges::find(seen, value) == seen.end()) seen.push_back(value);
}

}  // namespace

/// Iterates over the rows of data.
class Table::Rows {
  public:
    // With notes below the table its last row is whole, also where the text is cut.
    Rows(const Table& table, const LoadWatch& watch)
        : table_(table),
          watch_(watch),
          reader_(std::string_view(table.text_).substr(table.begin_, table.end_ - table.begin_),
                  table.separator_, table.cut_ && table.end_ == table.text_.size(), table.firstLine_) {}

    bool next() {
        while (reader_.next(cells_)) {
            if (std::ranges::binary_search(table_.skipped_, reader_.line())) continue;
            if (count_++ % kRowsBetweenStops == 0)
                watch_.at(static_cast<double>(count_ - 1) / static_cast<double>(table_.rows_));
            return true;
        }
        return false;
    }
    Cell cell(const Column& column) const {
        return column.place <= cells_.size() ? cells_[column.place - 1] : Cell{};
    }
    const std::vector<Cell>& cells() const { return cells_; }
    const RowReader& reader() const { return reader_; }

  private:
    const Table& table_;
    LoadWatch watch_;
    RowReader reader_;
    std::vector<Cell> cells_;
    std::int64_t count_ = 0;
};

/// What the constructor finds in all rows.
class Table::Survey {
  public:
    explicit Survey(std::size_t width, bool keepTotals = false)
        : columns_(width), totalsAreValues_(keepTotals) {}

    void add(const std::vector<Cell>& row, const RowReader& reader) {
        const std::size_t width = filledWidth(row);
        if (width > columns_.size())
            reader.refuse(std::to_string(width) + " cells, expected " + std::to_string(columns_.size()) +
                          "; put quotes around text that contains the separator");
        for (std::size_t i = 0; i < width; ++i)
            if (!row[i].text.empty()) columns_[i].add(row[i].text);
        totalsAreValues_ = totalsAreValues_ || std::ranges::any_of(row, namesTotal, &Cell::text);
    }
    /// A row with nothing but text in its first cell: a note, if no row follows.
    bool isNote(const std::vector<Cell>& row) const {
        return columns_.size() > 2 && filledWidth(row) == 1 && !cellNumber(row[0].text).isNumber();
    }
    /// A last row such as "Total,912,4.5". Unless the word stands below numbers in the first column, no
    /// earlier row may have it and it must be the row's only word. "Average" could be a class, so it also
    /// needs an empty cell.
    bool isTotal(const std::vector<Cell>& row) const {
        if (columns_[0].words == 0 && columns_[0].numbers > 0 && namesTotal(row[0].text)) return true;
        const auto name = std::ranges::find_if(row, namesTotal, &Cell::text);
        if (totalsAreValues_ || name == row.end()) return false;
        const auto isBlank = [](const Cell& cell) { return cell.text == "-" || isMissingCell(cell.text); };
        const auto isWord = [&](const Cell& cell) {
            return !isBlank(cell) && !cellNumber(cell.text).isNumber();
        };
        return std::ranges::count_if(row, isWord) == 1 &&
               (namesSum(name->text) || row.size() < columns_.size() || std::ranges::any_of(row, isBlank));
    }
    /// The columns that have a name or any cell.
    std::vector<Column> filledColumns(const std::vector<std::string>& names) const {
        std::vector<Column> filled;
        for (std::size_t i = 0; i < columns_.size(); ++i) {
            const Seen& seen = columns_[i];
            const std::string name = i < names.size() ? names[i] : std::string();
            if (!name.empty() || seen.numbers + seen.words + seen.signs > 0) filled.push_back({name, i + 1});
        }
        return filled;
    }
    /// Fills in what was found in each of the table's columns.
    void describe(Table& table) const {
        std::int64_t points = 0, commas = 0;
        for (const Seen& column : columns_) {
            if (column.numbers <= column.words) continue;
            points += column.points;
            commas += column.commas;
        }
        table.decimalCommas_ = commas > points;
        if (points > 0 && commas == 0) table.format_.decimalMark = ".";
        if (commas > 0 && points == 0) table.format_.decimalMark = ",";
        for (Column& column : table.columns_) {
            const Seen& seen = columns_[column.place - 1];
            column.numbers = seen.numbers, column.words = seen.words, column.bytes = seen.bytes;
            column.dates = seen.dates, column.localDates = seen.localDates;
            column.dateOrder = seen.dateOrder();
            column.firstYear = firstYearOf(seen.shortYears);
            column.wordsAreExceptions =
                seen.someNumbers.size() == kManyNumbers && seen.someWords.size() < kManyWords;
            // A program separates by commas only what has decimal points, and by semicolons where commas are
            // decimal. Fixed notation has the mark in each cell, thousands only in some.
            Marks marks{
                table.separator_ == ',' || seen.openPoints == seen.numbers ? Mark::Decimal : Mark::Unknown,
                table.separator_ == ';' ? Mark::Decimal : Mark::Unknown};
            if (points > 0 && commas == 0) marks = {Mark::Decimal, Mark::Thousands};
            if (commas > 0 && points == 0) marks = {Mark::Thousands, Mark::Decimal};
            column.commaWithoutCurrency = marks.comma;
            if (seen.groupedAmounts > 0 && seen.commas == 0) marks.comma = Mark::Thousands;
            if (marks.comma != column.commaWithoutCurrency)
                table.format_.amountColumns.push_back(static_cast<std::int64_t>(column.place));
            column.marks = marks;
            column.currencies.assign(seen.currencies.begin(), seen.currencies.end());
        }
    }

  private:
    static constexpr std::size_t kManyNumbers = 16, kManyWords = 5, kManyCurrencies = 3;
    struct Seen {
        std::int64_t numbers = 0, words = 0;
        std::int64_t signs = 0;               ///< that a value is missing
        std::int64_t points = 0, commas = 0;  ///< numbers that prove this decimal mark
        std::int64_t openPoints = 0;          ///< numbers such as 1.234
        std::int64_t groupedAmounts = 0;      ///< numbers such as $1,234
        std::int64_t dates = 0, localDates = 0;
        bool dayFirst = false, monthFirst = false, eitherOrder = false;  ///< what some local date requires
        bool bytes = true;
        std::bitset<100> shortYears;
        std::vector<double> someNumbers;
        std::vector<std::string_view> someWords, currencies;

        std::optional<DateOrder> dateOrder() const {
            if (dayFirst != monthFirst) return dayFirst ? DateOrder::DayFirst : DateOrder::MonthFirst;
            return dayFirst || eitherOrder ? std::nullopt : std::optional(DateOrder::Auto);
        }
        void addWord(std::string_view text) {
            ++words;
            noteDistinct(someWords, text, kManyWords);
            const LocalDate date = localDate(text);
            if (!date.valid()) return;
            ++localDates;
            if (date.shortYear) shortYears.set(static_cast<std::size_t>(*date.shortYear));
            dayFirst = dayFirst || !date.monthFirst;
            monthFirst = monthFirst || !date.dayFirst;
            eitherOrder = eitherOrder || !date.read(DateOrder::Auto);
        }
        void add(std::string_view text) {
            const CellNumber cell = cellNumber(text);
            if (!cell.isNumber()) return isMissingCell(text) ? void(++signs) : addWord(text);
            // A column with few different numbers would be searched for every cell.
            if (++numbers < 10'000) noteDistinct(someNumbers, cell.value, kManyNumbers);
            const bool open = cell.is == CellNumber::Is::Open;
            openPoints += open && cell.mark == '.';
            groupedAmounts += open && cell.mark == ',' && cell.groupsByComma ? 1 : 0;
            if (cell.currency) noteDistinct(currencies, std::string_view(cell.currency), kManyCurrencies);
            dates += cell.date;
            points += !open && cell.mark == '.';
            commas += !open && cell.mark == ',';
            bytes = bytes && !open && cell.value >= 0 && cell.value <= 255 &&
                    cell.value == static_cast<std::uint8_t>(cell.value);
        }
    };
    std::vector<Seen> columns_;
    bool totalsAreValues_;
};

Table::Table(std::string text, bool cut, const LoadWatch& watch, HeaderRow header, bool knownNames,
             bool keepTotals)
    : text_(std::move(text)), cut_(cut) {
    std::string_view body = text_;
    const char named = namedSeparator(body);
    std::size_t linesBefore = body.size() < text_.size() ? 1 : 0;
    linesBefore += skipLeadingComments(body);
    const std::size_t before = text_.size() - body.size();
    const TableLayout layout = findLayout(body, named, cut);
    separator_ = layout.separator;
    const TableHead head = findHead(body, layout, cut, linesBefore + 1, header, knownNames);
    typeLines_ = head.typeLines;
    hasHeader_ = head.hasNames;
    begin_ = before + head.begin, firstLine_ = head.line;

    Survey survey(head.width, keepTotals);
    RowReader reader(std::string_view(text_).substr(begin_), separator_, cut, firstLine_);
    std::vector<Cell> row;
    struct Note {
        std::vector<Cell> cells;
        RowReader at;
    };
    std::vector<Note> notes;  // as long as no row follows
    end_ = text_.size();
    while (reader.next(row)) {
        const bool comment = !row[0].quoted && startsComment(row[0].text) && row.size() != layout.width;
        if (comment || repeatsHeader(row, head.names)) {
            skipped_.push_back(reader.line());
            continue;
        }
        if (notes.size() < kMostNotes && (survey.isNote(row) || survey.isTotal(row))) {
            if (notes.empty()) end_ = begin_ + reader.begin();
            notes.push_back({row, reader});
            continue;
        }
        for (const Note& note : notes) survey.add(note.cells, note.at);
        rows_ += static_cast<std::int64_t>(notes.size());
        notes.clear();
        end_ = text_.size();
        survey.add(row, reader);
        if (++rows_ % kRowsBetweenStops == 0)
            watch.at(static_cast<double>(reader.begin()) / static_cast<double>(text_.size()));
    }
    for (const Note& note : notes)
        if (survey.isTotal(note.cells))
            skipped_.push_back(note.at.line());
        else
            notes_.emplace_back(note.cells[0].text);
    std::ranges::sort(skipped_);
    columns_ = survey.filledColumns(head.names);
    std::set<std::int64_t> withoutData(skipped_.begin(), skipped_.end());
    for (const Note& note : notes) withoutData.insert(static_cast<std::int64_t>(note.at.line()));
    format_ = {.separator = {separator_},
               .width = static_cast<std::int64_t>(head.width),
               .headerLine = static_cast<std::int64_t>(head.namesLine),
               .firstLine = static_cast<std::int64_t>(firstLine_),
               .skippedLines = {withoutData.begin(), withoutData.end()}};
    if (head.names != namesInHeaderLine(text_, format_)) format_.names = head.names;
    survey.describe(*this);
}

Table::Table(std::string text, const TableFormat& format, const LoadWatch& watch)
    : text_(std::move(text)),
      hasHeader_(format.headerLine > 0),
      separator_(format.separator.front()),
      begin_(beginOfLine(text_, format.firstLine)),
      end_(text_.size()),
      firstLine_(static_cast<std::size_t>(format.firstLine)),
      skipped_(format.skippedLines.begin(), format.skippedLines.end()) {
    std::ranges::sort(skipped_);
    // A damaged record must not ask for more columns than the text can have.
    const auto separators = std::ranges::count(text_, separator_) + std::ranges::count(text_, '\t');
    Survey survey(static_cast<std::size_t>(std::min<std::int64_t>(format.width, separators + 1)));
    RowReader reader(std::string_view(text_).substr(begin_), separator_, false, firstLine_);
    for (std::vector<Cell> row; reader.next(row);) {
        if (std::ranges::binary_search(skipped_, reader.line())) {
            if (survey.isNote(row) && !startsComment(row[0].text)) notes_.emplace_back(row[0].text);
            continue;
        }
        survey.add(row, reader);
        if (++rows_ % kRowsBetweenStops == 0)
            watch.at(static_cast<double>(reader.begin()) / static_cast<double>(text_.size()));
    }
    columns_ = survey.filledColumns(format.names.empty() ? namesInHeaderLine(text_, format) : format.names);
    survey.describe(*this);
    format_ = format;
    const std::set<std::size_t> amounts(format.amountColumns.begin(), format.amountColumns.end());
    const auto markIf = [](bool separatesThousands) {
        return separatesThousands ? Mark::Thousands : Mark::Decimal;
    };
    for (Column& column : columns_)
        column.marks = {markIf(format.decimalMark == ","),
                        markIf(format.decimalMark == "." || amounts.contains(column.place))};
}

Table Table::select(const std::vector<bool>& mask, bool value, const LoadWatch& watch) const {
    Table part;
    part.hasHeader_ = hasHeader_;
    part.notes_ = notes_;
    part.separator_ = separator_;
    part.firstLine_ = firstLine_;
    part.columns_ = columns_;
    Survey survey(columns_.back().place);
    std::size_t index = 0, line = firstLine_;
    for (Rows rows(*this, watch); rows.next();) {
        if (mask[index++] != value) continue;
        const RowReader& reader = rows.reader();
        const std::string_view row =
            std::string_view(text_).substr(begin_ + reader.begin(), reader.end() - reader.begin());
        part.text_.append(reader.line() - line, '\n').append(row);
        line = reader.line() + static_cast<std::size_t>(std::ranges::count(row, '\n'));
        survey.add(rows.cells(), reader);
        ++part.rows_;
    }
    part.end_ = part.text_.size();
    survey.describe(part);
    return part;
}

void Table::ignoreCurrencies() {
    for (Column& column : columns_) {
        column.marks.comma = column.commaWithoutCurrency;
        column.readsParentheses = false;
    }
}

std::string Table::nameOf(std::size_t column) const {
    const Column& one = columns_[column];
    return "column " + std::to_string(one.place) + (one.name.empty() ? "" : " (" + plainCell(one.name) + ")");
}

std::vector<std::vector<std::string>> Table::beginning(std::size_t count) const {
    std::vector<std::vector<std::string>> all;
    for (Rows rows(*this, {}); all.size() < count && rows.next();) {
        all.emplace_back();
        for (const Column& column : columns_) all.back().push_back(plainCell(rows.cell(column).text));
    }
    return all;
}

std::vector<std::string> Table::textsOf(std::size_t column) const {
    std::vector<std::string> texts;
    for (Rows rows(*this, {}); rows.next();)
        texts.push_back(plainCell(rows.cell(columns_[column]).text, SIZE_MAX));
    return texts;
}

std::string Table::asCsv(FunctionRef<std::string(std::size_t)> ending, std::span<const std::size_t> columns,
                         const LoadWatch& watch) const {
    std::string text;
    std::size_t line = 1, index = 0;
    for (Rows rows(*this, watch); rows.next();) {
        std::string row;
        for (const std::size_t column : columns)
            row += standardCell(rows.cell(columns_[column]), columns_[column], rows.reader()) + ',';
        row.pop_back();
        row += ending(index++);
        text.append(rows.reader().line() - line, '\n').append(row);
        line = rows.reader().line() + static_cast<std::size_t>(std::ranges::count(row, '\n'));
    }
    return text + '\n';
}

std::vector<TableColumn> Table::read(std::span<const Wanted> wanted, const LoadWatch& watch) const {
    Decoding decoding{"columns of " + decoding_.key, decoding_.stamp};
    for (const Wanted& one : wanted) {
        const Marks marks = one.marks.value_or(columns_[one.column].marks);
        decoding.key +=
            std::format("\n{} {} {} {} {} {} {}", one.column, one.asWords, one.maxWords,
                        one.dateOrder ? static_cast<int>(*one.dateOrder) : -1, static_cast<int>(marks.point),
                        static_cast<int>(marks.comma), one.firstYear);
    }
    if (const auto kept = decoding.find<std::vector<TableColumn>>()) return *kept;
    std::vector<ColumnReader> readers;
    readers.reserve(wanted.size());
    for (const Wanted& one : wanted) readers.emplace_back(one, columns_[one.column], rows_);
    for (Rows rows(*this, watch); rows.next();)
        for (std::size_t i = 0; i < wanted.size(); ++i)
            readers[i].add(rows.cell(columns_[wanted[i].column]), rows.reader().line());
    std::vector<TableColumn> columns;
    columns.reserve(readers.size());
    for (ColumnReader& reader : readers) columns.push_back(reader.take());
    std::size_t bytes = 0;
    for (const TableColumn& column : columns)
        bytes += column.bytes.size() + sizeof(std::uint32_t) * column.codes.size() +
                 sizeof(std::string) * column.words.size() +
                 sizeof(double) * (column.numbers.size() + column.otherWords.size() + column.moments.size());
    if (decoding.isWorthKeeping(bytes))
        decoding.keep(std::make_shared<std::vector<TableColumn>>(columns), bytes);
    return columns;
}

}  // namespace rondo
