#include "engine/data/tables/counters.h"

#include <algorithm>
#include <cmath>
#include <unordered_map>
#include <utility>
#include <vector>

#include "engine/data/cells/column_names.h"
#include "engine/data/data_words.h"
#include "engine/data/numeric_target.h"

namespace rondo {

namespace {

/// The whole numbers of a column, for each client.
class RowNumbering {
  public:
    RowNumbering(const DataSchema& schema, std::span<const TableColumn> cells, std::size_t column,
                 const TableColumn* clients)
        : rowsOf_(clients ? clients->words.size() : 1) {
        constexpr std::size_t kMaxRows = 100'000;
        const TableColumn& own = cells[column];
        const auto areCopies = [&](std::size_t a, std::size_t b) {
            for (std::size_t i = 0; i < cells.size(); ++i)
                if (schema.columns[i].role == ColumnRole::Feature &&
                    std::abs(cells[i].key(a) - cells[i].key(b)) > 0)
                    return false;
            return true;
        };
        double last = -HUGE_VAL;
        for (std::size_t row = 0; row < std::min(own.size(), kMaxRows) && mayCount_; ++row) {
            const double value = own.number(row);
            if (std::isnan(value)) continue;
            const auto [first, isNew] = rowsOf_[clients ? clients->codes[row] : 0].try_emplace(value, row);
            repeats_ += isNew || areCopies(first->second, row) ? 0 : 1;
            if (isNew) rises_ &= value > std::exchange(last, value);
            // A few numbers may have been given twice by mistake.
            constexpr std::size_t kRowsPerRepeat = 100, kMinRepeats = 5;
            mayCount_ = value == std::floor(value) && repeats_ <= kMinRepeats + row / kRowsPerRepeat;
        }
    }

    /// True if the numbers only rise, apart from copies.
    bool rises() const { return mayCount_ && rises_ && repeats_ == 0 && rowsOf_.front().size() >= kFewRows; }

    /// Measured values would repeat if they lay this close together, and would have far more uneven gaps.
    bool counts() const {
        std::vector<double> gaps = mayCount_ ? sortedGaps() : std::vector<double>();
        if (gaps.size() + 1 < kFewRows) return false;
        const auto count = static_cast<double>(gaps.size());
        const double median = gaps[gaps.size() / 2];
        constexpr double kMinMissingRepeats = 7, kMaxRepeatFraction = 0.1, kMaxUnevenness = 2.5;
        // Independent draws with this median gap repeat about this often.
        const double expectedRepeats = count / (2 * median);
        if (expectedRepeats >= kMinMissingRepeats)
            return static_cast<double>(repeats_) <
                   kMaxRepeatFraction * (expectedRepeats - kMinMissingRepeats + 1);
        constexpr std::size_t kMinGaps = 100;
        return repeats_ == 0 && gaps.size() >= kMinGaps &&
               gaps[gaps.size() * 19 / 20] <= kMaxUnevenness * median;
    }

  private:
    std::vector<double> sortedGaps() const {
        std::vector<double> gaps;
        for (const auto& own : rowsOf_) {
            std::vector<double> values;
            values.reserve(own.size());
            for (const auto& [value, row] : own) values.push_back(value);
            std::ranges::sort(values);
            for (std::size_t i = 1; i < values.size(); ++i) gaps.push_back(values[i] - values[i - 1]);
        }
        std::ranges::sort(gaps);
        return gaps;
    }

    std::vector<std::unordered_map<double, std::size_t>> rowsOf_;  ///< the first with each value
    std::size_t repeats_ = 0;                                      ///< that are no copies of that row
    bool mayCount_ = true, rises_ = true;
};

bool hasMostlyDifferentWholeNumbers(const TableColumn& cells) {
    std::vector<double> values;
    for (std::size_t row = 0; row < cells.size(); ++row) {
        const double value = cells.number(row);
        if (value > std::floor(value)) return false;
        if (!std::isnan(value)) values.push_back(value);
    }
    std::ranges::sort(values);
    values.erase(std::unique(values.begin(), values.end()), values.end());
    return values.size() >= kFewRows && 2 * values.size() > cells.size();
}

/// Any word of the name may show it, as in floor_area or "Mass (kg)".
bool isNamedLikeMeasure(const std::string& name) {
    if (isNamedLikeDate(name) || hasNameAmong(name, {"x", "y", "z", "x0", "x1"})) return true;
    constexpr const char* kBreaks = " _-.()[]";
    for (std::size_t begin = 0, end = 0; begin < name.size(); begin = end + 1) {
        end = std::min(name.find_first_of(kBreaks, begin), name.size());
        const std::string word = name.substr(begin, end - begin);
        if (isNamedLikeQuantity(word) ||
            hasNameAmong(word,
                         {"area",   "size",    "length",     "distance", "depth", "dose",  "temperature",
                          "speed",  "mileage", "mass",       "volume",   "cost",  "value", "revenue",
                          "budget", "balance", "population", "km",       "kg",    "sqft"}))
            return true;
    }
    return false;
}

}  // namespace

bool isCounter(const DataSchema& schema, std::span<const TableColumn> cells, std::size_t column,
               std::optional<std::size_t> client) {
    const ColumnSchema& own = schema.columns[column];
    if (own.type != ColumnType::Number || isNamedLikeMeasure(own.name)) return false;
    if (isNamedLikeCounter(own.name) && hasMostlyDifferentWholeNumbers(cells[column])) return true;
    // With wide and uneven gaps, only its place tells a counter from a feature by which the table is sorted.
    const RowNumbering numbering(schema, cells, column, nullptr);
    if (numbering.counts() || (column == 0 && numbering.rises())) return true;
    // The age of a machine or the day of a trial is a real feature.
    // Under differential privacy these are the cells of the test file, which need not name clients.
    if (!client || cells[*client].codes.empty() || isNamedLikeTime(own.name)) return false;
    return RowNumbering(schema, cells, column, &cells[*client]).counts();
}

}  // namespace rondo
