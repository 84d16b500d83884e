#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "engine/base/functions.h"
#include "engine/data/decoded_files.h"
#include "engine/data/file_record.h"
#include "engine/data/load_watch.h"
#include "engine/spec/data_spec.h"

namespace rondo {

/// The cells of one column, row by row, as numbers or as words.
struct TableColumn {
    /// The first cell of some kind, for messages, and how many there are.
    struct Example {
        std::size_t line = 0;
        std::string text;
        std::int64_t count = 0;
    };

    std::vector<double> numbers;       ///< NaN where a cell holds no number
    std::vector<std::uint8_t> bytes;   ///< used instead if every cell is a whole number from 0 to 255
    std::vector<std::uint32_t> codes;  ///< for words: indices into `words`
    /// The different words in order of appearance; an empty cell is the empty word. If there are more than
    /// Table::Wanted::maxWords, only the first maxWords + 1 are kept and `codes` is meaningless.
    std::vector<std::string> words;
    /// By row, if not all words are kept: a large number for each of the others, and 0 for those in `words`.
    std::vector<double> otherWords;
    std::vector<double> moments;  ///< of dates: days since 1970 in UTC, with the seconds that `numbers` omit
    Example gaps;                 ///< empty cells, and among numbers also "NA", "?" and the like
    Example texts;                ///< other cells among numbers that are not numbers
    Example ambiguous;  ///< numbers such as 1.234, if nothing shows whether the mark separates thousands

    bool hasWords() const { return !codes.empty(); }
    std::size_t size() const { return numbers.size() + bytes.size() + codes.size(); }
    double number(std::size_t row) const { return numbers.empty() ? bytes[row] : numbers[row]; }
    /// The number, or the code of the word.
    double value(std::size_t row) const { return hasWords() ? codes[row] : number(row); }
    /// Like value(), but it also tells apart the words that are not kept.
    double key(std::size_t row) const {
        return row < otherWords.size() && otherWords[row] > 0 ? otherWords[row] : value(row);
    }
};

/// A table in text, as programs, spreadsheets and people write it: cells separated by comma, semicolon, tab,
/// bar or spaces, or as a line "sep=;" says, in quotes where needed (RFC 4180); with or without a header
/// (table_head.h); with a decimal point or comma. Empty rows and columns, spaces around cells, titles and
/// notes above and below the table, comment lines and repeated headers are skipped.
///
/// Problems are thrown as BadInput whose place is a line: "line 7". Cost: the constructor reads the text
/// once, and so does read(): about 100 MB/s each. Both throw DataCancelled soon after a stop is requested.
class Table {
  public:
    /// What a number's only mark means if three digits follow it: "1.234".
    enum class Mark : std::uint8_t { Unknown, Decimal, Thousands };
    struct Marks {
        Mark point = Mark::Unknown, comma = Mark::Unknown;
    };
    struct Column {
        std::string name;                     ///< in the header; empty without one
        std::size_t place = 0;                ///< counts empty columns, too
        std::int64_t numbers = 0, words = 0;  ///< cells that are numbers and others; the rest is missing
        bool bytes = true;                    ///< all numbers are whole, from 0 to 255
        std::int64_t dates = 0;               ///< numbers that are written as dates
        std::int64_t localDates = 0;          ///< words that are dates (local_date.h)
        /// The order of day and month that the local dates prove. Auto if it makes no difference; unset if it
        /// does, but no date settles it or they contradict each other.
        std::optional<DateOrder> dateOrder = {};
        /// Many different numbers and only a few different words, which then stand for missing values.
        bool wordsAreExceptions = false;
        Marks marks = {};
        Mark commaWithoutCurrency = Mark::Unknown;
        bool readsParentheses = true;              ///< ($1,200) is a negative amount
        std::vector<std::string> currencies = {};  ///< the first few that its amounts have
        std::int64_t firstYear = 0;                ///< as in ColumnSchema
    };

    /// `text`: UTF-8 with "\n" at line ends. `cut`: it is the beginning of a longer one, so its last row may
    /// be half a row and is left out. `knownNames`: the first row has names, whatever it looks like.
    explicit Table(std::string text, bool cut = false, const LoadWatch& watch = {},
                   HeaderRow header = HeaderRow::Auto, bool knownNames = false, bool keepTotals = false);
    /// Cuts the whole text as `format` says, without any guess.
    Table(std::string text, const TableFormat& format, const LoadWatch& watch);
    /// A table with the same columns and line numbers, but only the rows for which `mask` equals `value`.
    Table select(const std::vector<bool>& mask, bool value, const LoadWatch& watch) const;

    std::int64_t rows() const { return rows_; }  ///< without the header
    bool hasHeader() const { return hasHeader_; }
    const TableFormat& format() const {
        return format_;
    }  ///< with which the text is read in the same way again
    char separator() const { return separator_; }
    bool hasDecimalCommas() const { return decimalCommas_; }
    const std::vector<Column>& columns() const { return columns_; }
    std::string nameOf(std::size_t column) const;  ///< "column 3 (width)"
    /// The lines between the rows that hold no data: comments, repeated headers and a final row of totals.
    const std::vector<std::size_t>& skippedLines() const { return skipped_; }
    /// The lines of types or units below the names that only HeaderRow::Auto skips.
    const std::vector<std::size_t>& typeLines() const { return typeLines_; }
    /// The lines below the rows that have text in their first cell alone, which count as notes.
    const std::vector<std::string>& notes() const { return notes_; }
    /// The first rows as they are written, a text for each column.
    std::vector<std::vector<std::string>> beginning(std::size_t count) const;

    /// One column's cells as they are written.
    std::vector<std::string> textsOf(std::size_t column) const;

    /// These columns with commas between them and with decimal points, and then the cells that `ending` gives
    /// for each row, with a comma before each. Rows keep their line numbers, and all other lines are empty.
    std::string asCsv(FunctionRef<std::string(std::size_t)> ending, std::span<const std::size_t> columns,
                      const LoadWatch& watch) const;

    /// A column to read.
    struct Wanted {
        std::size_t column = 0;
        bool asWords = false;
        std::size_t maxWords = SIZE_MAX;
        std::optional<DateOrder> dateOrder = {};  ///< if set, local dates are numbers
        std::optional<Marks> marks = {};          ///< replaces what this table's own numbers prove
        std::int64_t firstYear = 0;               ///< as in ColumnSchema
    };
    /// Reads the comma in $58,633 by the other numbers alone, and ($5) as text, for CsvData::earlierReading.
    void ignoreCurrencies();
    /// The cells of each wanted column. Unusable cells are counted there, because only the caller knows
    /// whether they matter.
    std::vector<TableColumn> read(std::span<const Wanted> wanted, const LoadWatch& watch = {}) const;
    /// Lets read() keep its columns beside `decoding`, which must identify this table as it is now.
    void keepColumnsBeside(Decoding decoding) { decoding_ = std::move(decoding); }

  private:
    class Survey;
    class Rows;
    Table() = default;

    std::string text_;
    bool cut_ = false, hasHeader_ = false, decimalCommas_ = false;
    char separator_ = ',';
    std::size_t begin_ = 0, end_ = 0, firstLine_ = 1;  ///< of the rows, without what stands above and below
    std::int64_t rows_ = 0;
    std::vector<Column> columns_;
    std::vector<std::size_t> skipped_, typeLines_;
    std::vector<std::string> notes_;
    TableFormat format_;
    Decoding decoding_;
};

}  // namespace rondo
