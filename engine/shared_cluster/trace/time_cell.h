#pragma once

#include <optional>
#include <string_view>

#include "engine/shared_cluster/trace/trace_options.h"

namespace rondo {

/// The unit that a word such as "ms", "min" or "hours" names, in lower case; Auto for any other word.
TimeUnit timeUnitNamed(std::string_view word);
/// Auto counts as seconds.
double secondsPer(TimeUnit unit);

/// A cell of a table that holds a time, but not as a plain number.
struct TimeCell {
    enum class Form {
        Date,        ///< "2024-01-31T12:30:05+08:00" or "1/31/2024 1:45 PM", in seconds since 1970
        Clock,       ///< "01:00:00", "2-01:00:00" or "2 days, 1:00:00"
        ShortClock,  ///< "01:30", read as minutes and seconds
        WithUnits,   ///< "90 s" or "1h30m"
    };
    Form form = Form::Date;
    double seconds = 0;
};
/// A date keeps its seconds and its time zone.
std::optional<TimeCell> timeCell(std::string_view cell, DateOrder order);

}  // namespace rondo
