#include "engine/shared_cluster/trace/trace_times.h"

#include <algorithm>
#include <cmath>
#include <map>

#include "engine/base/quantity.h"
#include "engine/base/text.h"

namespace rondo {

namespace {

/// How far end minus start may be from the true duration, because both are rounded to seconds, minutes or
/// days.
double roundingOfMoments(const TraceTimes& times) {
    for (const double unit : {86'400.0, 60.0}) {
        const auto isWhole = [unit](double time) { return std::isnan(time) || std::fmod(time, unit) == 0; };
        if (std::ranges::all_of(times.starts.byRow, isWhole) &&
            std::ranges::all_of(times.ends.byRow, isWhole))
            return unit;
    }
    return 2;
}

/// Compares the duration column with end minus start, and prefers the latter if the column is unlikely to
/// hold running times. A suspended job runs for less than that difference, but no job can run for longer.
void checkDurations(TraceTimes& times, const TraceTable& trace, const TraceColumns& columns, bool chosen) {
    const double rounding = roundingOfMoments(times);
    std::int64_t compared = 0, longer = 0, different = 0;
    for (std::size_t row = 0; row < times.ends.byRow.size(); ++row) {
        const double span = times.ends.byRow[row] - times.starts.byRow[row],
                     excess = times.durations.byRow[row] - span;
        if (std::isnan(excess) || span < 0) continue;
        ++compared;
        if (std::abs(excess) <= rounding + 0.01 * span) continue;
        ++different;
        if (excess > 0) ++longer;
    }
    if (different == 0) return;
    const std::string column = trace.titleOf(*columns.duration), span = trace.titleOf(*columns.recordedEnd) +
                                                                        " minus " +
                                                                        trace.titleOf(*columns.recordedStart);
    const bool fromSlurm = column.starts_with("Elapsed");
    times.fromStartToEnd = !chosen && !fromSlurm && (10 * longer > compared || 2 * different > compared);
    times.contradiction = "The column " + column + " differs from " + span + " in " +
                          groupedDigits(different) + " of " + counted(compared, "row") +
                          (times.fromStartToEnd ? ", so it is ignored." : ".");
}

std::int64_t peakOf(const std::map<double, std::int64_t>& changes) {
    std::int64_t used = 0, peak = 0;
    for (const auto& [time, change] : changes) {
        used += change;
        peak = std::max(peak, used);
    }
    return peak;
}

}  // namespace

TraceTimes readJobTimes(const TraceTable& trace, const TraceColumns& columns, const TraceOptions& options,
                        const LoadWatch& watch) {
    std::vector<std::size_t> moments{*columns.arrival};
    for (const TraceColumns::Index column : {columns.recordedStart, columns.recordedEnd})
        if (column) moments.push_back(*column);
    const DateOrder order =
        options.dateOrder == DateOrder::Auto ? dateOrderOf(trace, moments, watch) : options.dateOrder;
    const auto momentsIn = [&](TraceColumns::Index column) {
        try {
            return column ? readMoments(trace, *column, options.timeUnit, order, watch) : TraceValues();
        } catch (const BadInput&) {
            if (column == columns.arrival || !columns.duration) throw;
            return TraceValues();  // the jobs can be read without this column
        }
    };
    TraceTimes times{.arrivals = momentsIn(columns.arrival),
                     .starts = momentsIn(columns.recordedStart),
                     .ends = momentsIn(columns.recordedEnd),
                     .fromStartToEnd = !columns.duration};
    if (columns.duration) {
        times.durations = readDurations(trace, *columns.duration, options.durationUnit, watch);
        if (!times.starts.byRow.empty())
            checkDurations(times, trace, columns,
                           !options.duration.empty() || options.durationUnit != TimeUnit::Auto);
    }
    if (times.fromStartToEnd) {
        times.durations = times.ends;
        std::ranges::transform(times.ends.byRow,
                               (columns.recordedStart ? times.starts : times.arrivals).byRow,
                               times.durations.byRow.begin(), std::minus());
    }
    if (columns.recordedStart == columns.arrival) {
        times.starts = {};  // the waiting times are unknown
    } else if (!columns.recordedStart && columns.duration) {
        times.starts = times.ends;
        std::ranges::transform(times.ends.byRow, times.durations.byRow, times.starts.byRow.begin(),
                               std::minus());
    }
    return times;
}

RecordedOutcome recordedOutcomeOf(const TraceTimes& times, std::span<const std::size_t> rows,
                                  std::span<const JobSpec> jobs) {
    std::map<double, std::int64_t> changes;  // in the number of busy GPUs, by time
    double waiting = 0, running = 0, started = 0;
    for (std::size_t i = 0; i < rows.size(); ++i) {
        const double arrival = times.arrivals.byRow[rows[i]], seconds = *jobs[i].seconds;
        const bool recorded = !times.starts.byRow.empty() && std::isfinite(times.starts.byRow[rows[i]]);
        const double start = recorded ? std::max(arrival, times.starts.byRow[rows[i]]) : arrival;
        changes[start] += *jobs[i].devices;
        changes[start + seconds] -= *jobs[i].devices;
        if (!recorded) continue;
        ++started;
        waiting += start - arrival;
        running += seconds;
    }
    if (started == 0) return {.peakDevices = peakOf(changes)};
    return {peakOf(changes), waiting / started, (waiting + running) / started};
}

std::string RecordedOutcome::text(FunctionRef<std::string(double)> timeText) const {
    const std::string peak = counted(peakDevices, "GPU");
    if (!meanWaitingSeconds)
        return "The trace records no waiting times. Without waiting, its jobs peak at " + peak + '.';
    return "The trace recorded a peak of " + peak + ", a mean waiting time of " +
           timeText(*meanWaitingSeconds) + " and a mean completion time of " +
           timeText(meanCompletionSeconds) + '.';
}

}  // namespace rondo
