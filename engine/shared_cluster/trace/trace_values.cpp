#include "engine/shared_cluster/trace/trace_values.h"

#include <algorithm>
#include <array>
#include <cmath>
#include <limits>
#include <set>

#include "engine/base/typed_input.h"
#include "engine/data/cells/cell_number.h"
#include "engine/data/cells/local_date.h"
#include "engine/shared_cluster/trace/sacct.h"
#include "engine/shared_cluster/trace/time_cell.h"

namespace rondo {

namespace {

constexpr double kNoValue = std::numeric_limits<double>::quiet_NaN();

/// Slurm has its own words for a time that has not come yet.
bool isMissingInTrace(std::string_view cell) {
    return isMissingCell(cell) ||
           std::ranges::any_of(std::array{"Unknown", "Invalid", "NaT", "(null)"},
                               [cell](const char* word) { return sameName(cell, word); });
}

/// NaN for every cell that is not a plain number.
std::vector<double> readPlainNumbers(const TraceTable& trace, std::size_t column, const LoadWatch& watch) {
    const Table& table = trace.file.table;
    const Table::Column& survey = table.columns()[column];
    std::vector<double> numbers(static_cast<std::size_t>(table.rows()), kNoValue);
    if (survey.numbers == survey.dates) return numbers;
    const TableColumn cells = std::move(table.read(std::array{Table::Wanted{column}}, watch).front());
    if (const TableColumn::Example& open = cells.ambiguous; open.count > 0)
        trace.file.refuse("line " + std::to_string(open.line) + ", " + table.nameOf(column) + ": " +
                          open.text + " is ambiguous; write numbers without thousands separators");
    for (std::size_t row = 0; row < numbers.size(); ++row) numbers[row] = cells.number(row);
    return numbers;
}

/// Sets the value of each row whose cell is neither a plain number nor missing to `valueOf(row, text)`.
void readOtherCells(const TraceTable& trace, std::size_t column, const LoadWatch& watch,
                    std::vector<double>& values, const auto& valueOf) {
    const Table::Column& survey = trace.file.table.columns()[column];
    if (survey.words == 0 && survey.dates == 0) return;
    const TableColumn cells = readWords(trace, column, watch);
    for (std::size_t row = 0; row < values.size(); ++row) {
        const std::string& text = cells.words[cells.codes[row]];
        if (const CellNumber number = cellNumber(text); number.isNumber() && !number.date) continue;
        values[row] = isMissingInTrace(text) ? kNoValue : valueOf(row, text);
    }
}

/// The unit in which a number is a Unix time between 2001 and 2096, or else Auto.
TimeUnit unitOfUnixTime(double number) {
    for (const TimeUnit unit : {TimeUnit::Seconds, TimeUnit::Millis, TimeUnit::Micros, TimeUnit::Nanos})
        if (const double seconds = number * secondsPer(unit); seconds >= 1e9 && seconds < 4e9) return unit;
    return TimeUnit::Auto;
}

/// A spreadsheet may export its dates as days since 1900. Those of this century are recognised by their long
/// fractions, which come to whole seconds.
bool areSpreadsheetDates(const std::vector<double>& numbers) {
    const auto isWhole = [](double value) { return std::abs(value - std::round(value)) < 0.05; };
    bool longFraction = false;
    for (const double days : numbers) {
        if (std::isnan(days)) continue;
        if (days < 36'526 || days > 73'050 || !isWhole(days * secondsPer(TimeUnit::Days))) return false;
        longFraction = longFraction || !isWhole(days * 1000);
    }
    return longFraction;
}

std::string formatOfTimeCell(TimeCell::Form form, DateOrder order, bool hoursFirst) {
    switch (form) {
        case TimeCell::Form::Date:
            return order == DateOrder::DayFirst     ? "dates with the day first"
                   : order == DateOrder::MonthFirst ? "dates with the month first"
                                                    : "dates";
        case TimeCell::Form::Clock:
            return "hours:minutes:seconds";
        case TimeCell::Form::ShortClock:
            return hoursFirst ? "hours:minutes" : "minutes:seconds";
        case TimeCell::Form::WithUnits:
            return "with units";
    }
    return {};
}

TraceValues readTraceTimes(const TraceTable& trace, std::size_t column, TimeUnit unit, DateOrder order,
                           bool areMoments, const LoadWatch& watch) {
    TraceValues times{readPlainNumbers(trace, column, watch), {}};
    double largest = kNoValue;
    for (const double number : times.byRow) largest = std::fmax(largest, number);
    if (unit == TimeUnit::Auto) unit = timeUnitInName(trace.names[column]);
    const TimeUnit unixUnit = areMoments ? unitOfUnixTime(largest) : TimeUnit::Auto;
    if (unit == TimeUnit::Auto) unit = unixUnit;
    if (unit == TimeUnit::Auto && areMoments && areSpreadsheetDates(times.byRow)) unit = TimeUnit::Days;
    for (double& number : times.byRow) number *= secondsPer(unit);

    // As in Slurm, a duration of 01:30 has minutes and seconds. A time of day has hours and minutes.
    const bool hoursFirst = unit == TimeUnit::Auto ? areMoments : unit == TimeUnit::Hours;
    std::set<TimeCell::Form> forms;
    readOtherCells(trace, column, watch, times.byRow, [&](std::size_t row, const std::string& text) {
        const std::optional<TimeCell> cell = timeCell(text, order);
        if (!cell || (!areMoments && cell->form == TimeCell::Form::Date))
            trace.refuseCell(row, column, text,
                             areMoments
                                 ? ", expected seconds, a Unix time or a date such as 2024-01-31 12:30:00"
                                 : ", expected a duration such as 3600 or 01:00:00");
        forms.insert(cell->form);
        return cell->seconds * (cell->form == TimeCell::Form::ShortClock && hoursFirst ? 60 : 1);
    });

    const Table::Column& survey = trace.file.table.columns()[column];
    if (survey.numbers > survey.dates)
        times.format = (unixUnit != TimeUnit::Auto && unit == unixUnit ? "Unix time in " : "") +
                       std::string(nameOf(unit == TimeUnit::Auto ? TimeUnit::Seconds : unit));
    for (const TimeCell::Form form : forms)
        times.format += (times.format.empty() ? "" : " or ") + formatOfTimeCell(form, order, hoursFirst);
    return times;
}

}  // namespace

TableColumn readWords(const TraceTable& trace, std::size_t column, const LoadWatch& watch) {
    return std::move(trace.file.table.read(std::array{Table::Wanted{column, true}}, watch).front());
}

DateOrder dateOrderOf(const TraceTable& trace, const std::vector<std::size_t>& columns,
                      const LoadWatch& watch) {
    std::set<double> dayFirst, monthFirst;
    for (const std::size_t column : columns) {
        const std::optional<DateOrder> proven = trace.file.table.columns()[column].dateOrder;
        if (proven == DateOrder::Auto) continue;
        if (proven) return *proven;
        for (const std::string& text : readWords(trace, column, watch).words)
            if (const LocalDate date = localDate(text); date.dayFirst && date.monthFirst) {
                dayFirst.insert(*date.dayFirst);
                monthFirst.insert(*date.monthFirst);
            }
    }
    if (dayFirst.empty()) return DateOrder::Auto;
    const auto span = [](const std::set<double>& days) { return *days.rbegin() - *days.begin(); };
    return span(dayFirst) + 1 < span(monthFirst) ? DateOrder::DayFirst : DateOrder::MonthFirst;
}

TraceValues readMoments(const TraceTable& trace, std::size_t column, TimeUnit unit, DateOrder order,
                        const LoadWatch& watch) {
    return readTraceTimes(trace, column, unit, order, true, watch);
}

TraceValues readDurations(const TraceTable& trace, std::size_t column, TimeUnit unit,
                          const LoadWatch& watch) {
    return readTraceTimes(trace, column, unit, DateOrder::Auto, false, watch);
}

TraceValues readDeviceCounts(const TraceTable& trace, std::size_t column, const std::vector<bool>& ignored,
                             const LoadWatch& watch) {
    TraceValues counts{readPlainNumbers(trace, column, watch), {}};
    readOtherCells(trace, column, watch, counts.byRow, [&](std::size_t row, const std::string& text) {
        const std::optional<double> gpus = ignored[row] ? kNoValue : gpusInTres(text);
        if (!gpus)
            trace.refuseCell(row, column, text,
                             text.ends_with('+') ? " is cut off; run sacct with --parsable2"
                                                 : ", expected a number of GPUs or a list with gres/gpu=N");
        counts.format = "gres/gpu";
        return *gpus;
    });
    return counts;
}

}  // namespace rondo
