#pragma once

#include <cmath>
#include <cstdint>
#include <string>
#include <string_view>

namespace rondo {

/// A cell of a table read as a number, in any notation that typedNumber() (base/typed_input.h) knows, but at
/// the speed that whole tables need.
struct CellNumber {
    enum class Is : std::uint8_t {
        None,  ///< the cell is no number
        Sure,
        Open,  ///< its only mark is followed by three digits: "1.234" may be 1234
    };
    Is is = Is::None;
    char mark = 0;  ///< '.' or ',': if Sure, the decimal mark that the cell proves, if any; if Open, its mark
    double value = 0;   ///< if Open, with a decimal mark
    bool date = false;  ///< `value` is days since 1970
    /// Its currency, such as the dollar, is written with commas between thousands.
    bool groupsByComma = false;
    bool inParentheses = false;      ///< a negative amount as accountants write it: ($1,200)
    const char* currency = nullptr;  ///< the same text for all signs of a currency, such as $ and USD

    bool isNumber() const { return is != Is::None; }
    double withThousands() const { return std::round(value * 1000); }
};

/// `cell` has no spaces around it. Numbers beyond ±10³⁰ count as none, so that sums of squares stay finite.
/// Amounts of money are numbers, and so are dates with an unmistakable order (2024-01-31, 31.01.2024): days.
CellNumber cellNumber(std::string_view cell);

/// "2024-01-31", with the time if it isn't midnight: days since 1970 as people write them.
std::string dateText(double days);

/// Whether a cell is empty or says so: "NA", "?", "-" and the like.
bool isMissingCell(std::string_view cell);

}  // namespace rondo
