#pragma once

#include <optional>
#include <string_view>

#include "engine/spec/data_spec.h"

namespace rondo {

/// A date whose reading may depend on the country, in days since 1970. Each member is set if the date is
/// valid in that order: 01/02/2024 has two readings, 31/01/2024 has one, and "Jan 2, 2024" has two equal
/// ones.
struct LocalDate {
    std::optional<double> dayFirst, monthFirst;

    bool valid() const { return dayFirst || monthFirst; }
    /// With DateOrder::Auto, only a date that has a single possible value is read.
    std::optional<double> read(DateOrder order) const;
};

/// Reads 1/31/2024, 1/31/24, 31-01-2024, 31.01.2024, "31 Jan 2024" and "January 31, 2024", each optionally
/// followed by a time such as 13:45 or 1:45:00 PM. Two-digit years are 1969 to 2068, as in POSIX.
LocalDate localDate(std::string_view cell);

}  // namespace rondo
