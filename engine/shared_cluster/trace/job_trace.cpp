#include "engine/shared_cluster/trace/job_trace.h"

#include <algorithm>
#include <array>
#include <cmath>
#include <filesystem>
#include <map>
#include <numeric>

#include "engine/base/plain_number.h"
#include "engine/base/plain_words.h"
#include "engine/base/text.h"
#include "engine/base/text_file.h"
#include "engine/base/typed_input.h"
#include "engine/data/data_words.h"
#include "engine/shared_cluster/trace/sacct.h"
#include "engine/shared_cluster/trace/trace_rows.h"
#include "engine/shared_cluster/trace/trace_times.h"

namespace rondo {

namespace {

constexpr std::size_t kMaxTraceNameBytes = 100;
constexpr double kMaxTraceSeconds = 1e9;

std::string traceCount(std::size_t count) {
    return roundedNumber(static_cast<double>(count));
}

void requireTraceColumns(const TraceTable& trace, const TraceColumns& columns) {
    std::string missing, setting;
    for (const auto& [found, key, meaning] :
         {std::tuple{columns.arrival.has_value(), "trace.arrival", "the arrival time"},
          {columns.devices.has_value(), "trace.devices", "the number of GPUs"},
          {columns.duration || columns.end, "trace.duration", "the duration"}}) {
        if (found) continue;
        missing.append(missing.empty() ? "" : " or ").append(meaning);
        setting.append(setting.empty() ? "" : ", ").append(key);
    }
    if (missing.empty()) return;
    const Table& table = trace.file.table;
    std::string advice = table.hasHeader() ? "Choose from " + listOfNames(trace.names, 20)
                                           : "The table has no header, so choose its columns by number";
    if (std::ranges::count(trace.names, "JobID") > 0) advice.append(", or run ").append(kSacctCommand);
    if (const std::string name = std::filesystem::path(trace.file.path).filename();
        name.starts_with("pai_job_table") || name.starts_with("pai_instance_table"))
        advice = "Of Alibaba's tables, open pai_task_table.csv, which has the GPUs";
    throw BadInput(Problem{
        setting, "no column of " + trace.file.path + " was recognised as " + missing + ". " + advice});
}

class TraceReader {
  public:
    TraceReader(const TraceTable& trace, const TraceOptions& options, const LoadWatch& watch)
        : trace_(trace), options_(options), watch_(watch), columns_(chooseTraceColumns(trace, options)) {}

    JobTrace read() {
        requireTraceColumns(trace_, columns_);
        times_ = readJobTimes(trace_, columns_, options_, watch_);
        findSteps();
        readDevices();
        const std::vector<std::size_t> rows = usableRows();
        if (rows.empty()) trace_.file.refuse("has no usable jobs. " + skippedText() + ' ' + columnsText());
        JobTrace trace{.spec = {.jobs = jobsOf(rows)}, .notes = {}};
        trace.spec.name =
            plainWords(std::filesystem::path(trace_.file.path).filename().string(), kMaxTraceNameBytes);
        trace.notes = notes(rows);
        trace.recorded = recordedOutcomeOf(times_, rows, trace.spec.jobs);
        return trace;
    }

  private:
    enum Skipped { Step, NoGpu, NoDuration, NoArrival, Unfinished, Repeated, BeyondLimit, Reasons };

    bool isFromSlurm() const {
        return trace_.file.table.columns()[*columns_.devices].words > 0 ||
               std::ranges::count(trace_.names, "JobID") > 0 ||
               std::ranges::any_of(ids_.distinct(), isSlurmStepId);
    }

    void findSteps() {
        isStep_ = isFromSlurm() ? findJobSteps(rowCount_, ids_, names_, {trace_, columns_.devices, watch_})
                                : std::vector<bool>(rowCount_);
    }

    void readDevices() {
        devices_ = readDeviceCounts(trace_, *columns_.devices, isStep_, watch_);
        if (columns_.devicesInPercent) devices_.format = "percent of a GPU";
        if (columns_.instances) {
            const TraceValues instances = readDeviceCounts(trace_, *columns_.instances, isStep_, watch_);
            for (std::size_t row = 0; row < rowCount_; ++row)
                if (!std::isnan(instances.byRow[row])) devices_.byRow[row] *= instances.byRow[row];
            devices_.format +=
                (devices_.format.empty() ? "times " : ", times ") + trace_.titleOf(*columns_.instances);
        }
        // Rounding keeps 25 × 0.28 GPUs from becoming more than 7.
        for (double& count : devices_.byRow)
            count = std::round(count * (columns_.devicesInPercent ? 1e7 : 1e9)) / 1e9;
    }

    std::string nameOf(std::size_t row) const {
        const std::string cell(names_[row]);
        const bool isId = !cell.empty() && cell.find_first_not_of("0123456789_") == std::string::npos;
        return plainWords(isId ? "Job " + cell : cell, kMaxTraceNameBytes);
    }

    bool isUnfinished(std::size_t row) const {
        if (columns_.state) return isUnfinishedState(states_[row]);
        return !times_.ends.byRow.empty() && std::isnan(times_.ends.byRow[row]);
    }

    /// Joined exports list a job once for each period in which it ran. The longest of its rows is the final
    /// one.
    void dropRepeatedJobs(std::vector<std::size_t>& rows) {
        const std::vector<double>& seconds = times_.durations.byRow;
        const bool fromSlurm = isFromSlurm();  // other tables may list several tasks under one ID
        std::map<std::tuple<std::string_view, std::string_view, double, double, double>, std::size_t> places;
        std::vector<std::size_t> kept;
        for (const std::size_t row : rows) {
            const auto [place, isNew] =
                places.try_emplace({ids_[row], names_[row], times_.arrivals.byRow[row], devices_.byRow[row],
                                    fromSlurm ? 0 : seconds[row]},
                                   kept.size());
            if (isNew || !isWholeJobId(ids_[row]))
                kept.push_back(row);
            else if (seconds[row] > seconds[kept[place->second]])
                kept[place->second] = row;
        }
        skipped_[Repeated] = rows.size() - kept.size();
        rows = std::move(kept);
    }

    std::optional<Skipped> whySkipped(std::size_t row) const {
        if (isStep_[row]) return Step;
        if (!(devices_.byRow[row] > 0)) return NoGpu;
        if (!(times_.durations.byRow[row] >= 1e-6)) return NoDuration;
        if (isUnfinished(row)) return Unfinished;
        return std::isnan(times_.arrivals.byRow[row]) ? std::optional(NoArrival) : std::nullopt;
    }

    std::vector<std::size_t> usableRows() {
        std::vector<std::size_t> rows;
        for (std::size_t row = 0; row < rowCount_; ++row) {
            if (const std::optional<Skipped> reason = whySkipped(row))
                ++skipped_[*reason];
            else
                rows.push_back(row);
        }
        if (columns_.id) dropRepeatedJobs(rows);
        if (const auto limit = static_cast<std::size_t>(options_.maxJobs); rows.size() > limit) {
            skipped_[BeyondLimit] = rows.size() - limit;
            std::ranges::stable_sort(rows, {},
                                     [this](std::size_t row) { return times_.arrivals.byRow[row]; });
            rows.resize(limit);
            std::ranges::sort(rows);
        }
        return rows;
    }

    std::vector<JobSpec> jobsOf(const std::vector<std::size_t>& rows) const {
        // Unix times as doubles are precise to less than a microsecond.
        const auto rounded = [](double seconds) { return std::round(seconds * 1e6) / 1e6; };
        const double first = times_.arrivals.byRow[std::ranges::min(
            rows, {}, [this](std::size_t row) { return times_.arrivals.byRow[row]; })];
        std::vector<JobSpec> jobs;
        jobs.reserve(rows.size());
        for (const std::size_t row : rows) {
            const double arrival = times_.arrivals.byRow[row] - first, seconds = times_.durations.byRow[row],
                         devices = std::ceil(devices_.byRow[row]);
            if (arrival > kMaxTraceSeconds)
                trace_.refuseCell(row, *columns_.arrival, roundedNumber(arrival),
                                  " s after the first arrival is more than 30 years; check the time unit");
            if (seconds > kMaxTraceSeconds)
                trace_.refuseCell(row, times_.fromStartToEnd ? *columns_.recordedEnd : *columns_.duration,
                                  roundedNumber(seconds), " s is more than 30 years; check the unit");
            if (devices > JobsLimits::devices)
                trace_.refuseCell(row, *columns_.devices, roundedNumber(devices),
                                  " GPUs, expected at most " + traceCount(JobsLimits::devices));
            jobs.push_back({.name = nameOf(row),
                            .arrivalSeconds = rounded(arrival),
                            .devices = static_cast<std::int64_t>(devices),
                            .seconds = rounded(seconds)});
        }
        return jobs;
    }

    std::string columnsText() const {
        const auto source = [this](std::size_t column, const TraceValues& values) {
            return trace_.titleOf(column) + (values.format.empty() ? "" : " (" + values.format + ')');
        };
        return "Arrival is read from " + source(*columns_.arrival, times_.arrivals) + ", devices from " +
               source(*columns_.devices, devices_) + ", and duration from " +
               (times_.fromStartToEnd
                    ? trace_.titleOf(*columns_.recordedEnd) + " minus " +
                          source(columns_.recordedStart.value_or(*columns_.arrival), times_.durations)
                    : source(*columns_.duration, times_.durations)) +
               '.';
    }

    std::string skippedText() const {
        const std::array<std::string, Reasons> reasons{
            skipped_[Step] == 1 ? "job step" : "job steps",
            "without a GPU",
            "without a duration",
            "without an arrival time",
            "still running",
            "listed more than once",
            "after the limit of " + traceCount(options_.maxJobs) + " jobs"};
        std::string list;
        for (std::size_t reason = 0; reason < Reasons; ++reason)
            if (skipped_[reason] > 0)
                list += (list.empty() ? "" : ", ") + traceCount(skipped_[reason]) + ' ' + reasons[reason];
        return "Skipped " + traceCount(std::reduce(skipped_.begin(), skipped_.end())) + " of " +
               traceCount(rowCount_) + (rowCount_ == 1 ? " row: " : " rows: ") + list + '.';
    }

    std::vector<std::string> notes(const std::vector<std::size_t>& rows) const {
        std::vector<std::string> notes{columnsText()};
        if (rows.size() < rowCount_) notes.push_back(skippedText());
        if (!times_.contradiction.empty()) notes.push_back(times_.contradiction);
        if (devices_.format == "gres/gpu" &&
            !std::ranges::all_of(rows, [this](std::size_t row) { return isWholeJobId(ids_[row]); }))
            notes.push_back(std::string(columns_.id ? "Some job IDs are cut off" : "The table has no JobID") +
                            ", so job steps and repeated rows may count as jobs. To avoid that, run " +
                            std::string(kSacctCommand) + '.');
        const auto fractional = static_cast<std::size_t>(std::ranges::count_if(
            rows, [this](std::size_t row) { return devices_.byRow[row] != std::ceil(devices_.byRow[row]); }));
        if (fractional > 0)
            notes.push_back("Fractions of a GPU are rounded up for " + counted(fractional, "job") + '.');
        if (std::ranges::none_of(rows, [this](std::size_t row) { return times_.arrivals.byRow[row] == 0; }) ||
            std::ranges::any_of(rows, [this](std::size_t row) { return times_.arrivals.byRow[row] < 0; }))
            notes.emplace_back("Times count from the first arrival.");
        return notes;
    }

    const TraceTable& trace_;
    const TraceOptions& options_;
    const LoadWatch& watch_;
    const TraceColumns columns_;
    const std::size_t rowCount_ = static_cast<std::size_t>(trace_.file.table.rows());
    const TraceWords ids_{trace_, columns_.id, watch_}, names_{trace_, columns_.name, watch_},
        states_{trace_, columns_.state, watch_};
    TraceTimes times_;
    TraceValues devices_;
    std::vector<bool> isStep_;
    std::array<std::size_t, Reasons> skipped_{};
};

}  // namespace

JobTrace readJobTrace(const TraceTable& trace, const TraceOptions& options, const LoadWatch& watch) {
    return TraceReader(trace, options, watch).read();
}

std::string sizeClusterForJobs(JobsSpec& spec) {
    constexpr double kLoad = 0.8;
    double deviceSeconds = 0, lastEnd = 1e-9, widest = 1;
    for (const JobSpec& job : spec.jobs) {
        const auto devices = static_cast<double>(job.devices.value_or(1));
        deviceSeconds += devices * job.seconds.value_or(0);
        lastEnd = std::max(lastEnd, job.arrivalSeconds + job.seconds.value_or(0));
        widest = std::max(widest, devices);
    }
    SharedClusterSpec& cluster = spec.cluster;
    const double meanDemand = deviceSeconds / lastEnd;
    const double machines =
        std::ceil(std::max(widest, meanDemand / kLoad) / static_cast<double>(cluster.devicesPerMachine));
    cluster.machines =
        std::min(static_cast<std::int64_t>(machines), JobsLimits::devices / cluster.devicesPerMachine);
    return "The table names no cluster, so Rondo chose " + counted(cluster.machines, "machine") + " with " +
           counted(cluster.devicesPerMachine, "GPU") + (cluster.machines > 1 ? " each" : "") +
           ". The jobs need " + roundedNumber(meanDemand, 2) + " on average, and the largest job needs " +
           roundedNumber(widest) + '.';
}

bool looksLikeJobTrace(const std::string& path) {
    constexpr std::size_t kSniffedBytes = 1 << 16;
    auto bytes = beginningOf(path, kSniffedBytes);
    if (!bytes || !isTraceText(path, *bytes)) return false;
    try {
        const bool cut = bytes->size() == kSniffedBytes;
        const TraceTable trace = parseTraceTable(path, std::move(bytes).value(), cut);
        const TraceColumns columns = chooseTraceColumns(trace, {});
        if (!columns.complete()) return false;
        // A table of web sessions also has a start, a duration and a device, so it takes a count or a TRES.
        const std::string& name = trace.names[*columns.devices];
        return !sameName(name, "device") &&
               (name.ends_with("RES") || trace.file.table.columns()[*columns.devices].numbers > 0);
    } catch (const BadInput&) {
        return false;
    }
}

}  // namespace rondo
