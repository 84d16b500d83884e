#pragma once

#include <bitset>
#include <optional>
#include <string_view>

#include "engine/spec/data_spec.h"

namespace rondo {

/// A date whose reading may depend on the country, in days since 1970. Each member is set if the date is
/// valid in that order: 01/02/2024 has two readings, 31/01/2024 has one, and "Jan 2, 2024" has two equal
/// ones.
struct LocalDate {
    std::optional<double> dayFirst, monthFirst;  ///< with the hours and minutes as they are written
    double toExactTime = 0;  ///< in days: adding it includes the seconds, and converts to UTC
    bool isPlain = false;    ///< it has only numbers, in an order that no country reads differently
    std::optional<int> shortYear;  ///< from 0 to 99, if the year has only two digits

    bool valid() const { return dayFirst || monthFirst; }
    /// With DateOrder::Auto, only a date that has a single possible value is read.
    /// `firstYear` is as in ColumnSchema.
    std::optional<double> read(DateOrder order, std::int64_t firstYear = 0) const;
};

/// The `firstYear` with which these two-digit years span the shortest time; 0 if that of POSIX does.
std::int64_t firstYearOf(const std::bitset<100>& shortYears);

/// Reads 2024-01-31, 2024/1/31, 1/31/2024, 1/31/24, 31-01-2024, 31.01.2024, 31.01.24, "31 Jan 2024" and
/// "January 31, 2024", each optionally followed by a time such as 9:45, 1:45:00 PM or T13:45:00.25+01:00.
/// Two-digit years are 1969 to 2068, as in POSIX. Thread: any.
LocalDate localDate(std::string_view cell);

}  // namespace rondo
