#include "app/command_line/jobs_text.h"

#include <algorithm>

#include "app/command_line/program.h"
#include "engine/base/format_text.h"
#include "engine/base/plain_number.h"
#include "engine/base/quantity.h"
#include "engine/base/text.h"
#include "engine/base/text_columns.h"
#include "engine/shared_cluster/report/jobs_report.h"

namespace rondo::cli {

namespace {

using JobsCells = std::vector<std::string>;

/// A table whose first column is text, and whose last is an unnamed remark. Empty columns are left out.
class JobsTextTable {
  public:
    static constexpr std::size_t kMaxRows = 40;

    explicit JobsTextTable(JobsCells heads) { add(std::move(heads)); }
    bool full() const { return lines_.size() > kMaxRows; }
    void add(JobsCells cells, std::string remark = {}) {
        if (full()) {
            ++omitted_;
            return;
        }
        cells.push_back(std::move(remark));
        lines_.push_back(std::move(cells));
    }
    void omit(std::size_t rows) { omitted_ += rows; }

    /// Empty if it has no rows.
    std::string text(const std::string& title) && {
        if (lines_.size() == 1) return {};
        for (std::size_t column = lines_.front().size() - 1; column-- > 0;)
            if (std::all_of(lines_.begin() + 1, lines_.end(),
                            [&](const JobsCells& line) { return line[column].empty(); }))
                for (JobsCells& line : lines_) line.erase(line.begin() + static_cast<std::ptrdiff_t>(column));
        return '\n' + title + '\n' + inColumns(lines_, 1) +
               (omitted_ > 0 ? "… and " + groupedDigits(static_cast<std::int64_t>(omitted_)) +
                                   " more; --json lists them all\n"
                             : "");
    }

  private:
    std::vector<JobsCells> lines_;
    std::size_t omitted_ = 0;
};

std::string clusterSeconds(double seconds) {
    return roundedNumber(seconds) + " s";
}
std::string clusterSeconds(Nanoseconds time) {
    return clusterSeconds(secondsOf(time));
}
std::string clusterPercent(double fraction) {
    return formatText("{:.1f}%", 100 * fraction);
}
std::string countOrNothing(std::int64_t count) {
    return count > 0 ? roundedNumber(static_cast<double>(count)) : "";
}
std::string shownJobName(const JobsPlan& plan, int job) {
    return shortened(withoutCommands(plan.jobs[job].name), 24);
}

std::string jobRowsText(const SimulatedJobs& jobs) {
    JobsTextTable table(
        {"job", "devices", "arrival", "queued", "completion", "step", "preemptions", "failures"});
    std::size_t i = 0;
    for (; i < jobs.plan.jobs.size() && !table.full(); ++i) {
        const PlannedJob& job = jobs.plan.jobs[i];
        const JobOutcome& outcome = jobs.outcome.jobs[i];
        table.add({shownJobName(jobs.plan, static_cast<int>(i)), std::to_string(job.devices),
                   clusterSeconds(job.arrival),
                   clusterSeconds(outcome.spent[static_cast<std::size_t>(JobState::Queued)]),
                   clusterSeconds(outcome.end - job.arrival),
                   outcome.stepSeconds ? roundedNumber(*outcome.stepSeconds * 1000) + " ms" : "",
                   countOrNothing(outcome.preemptions), countOrNothing(outcome.failures)});
    }
    table.omit(jobs.plan.jobs.size() - i);
    return std::move(table)
        .text(withoutCommands(jobs.plan.spec.name) + ": " + counted(jobs.plan.jobs.size(), "job") + " on " +
              counted(jobs.plan.cluster.devices(), "device") + ", scheduled by " +
              std::string(nameOf(jobs.plan.spec.scheduler.kind)))
        .substr(1);
}

std::string migrationsText(const SimulatedJobs& jobs) {
    JobsTextTable table({"job", "at", "cost", "step before", "step after", "break-even", "time saved"});
    for (const Migration& migration : jobs.outcome.migrations) {
        const bool isRun = jobs.plan.jobs[migration.job].run != nullptr;
        const auto step = [&](double seconds) { return isRun ? roundedNumber(seconds * 1000) + " ms" : ""; };
        const std::optional<std::int64_t> breakEven = migration.breakEven();
        table.add({shownJobName(jobs.plan, migration.job), clusterSeconds(migration.at),
                   clusterSeconds(migration.costSeconds), step(migration.secondsPerUnitBefore),
                   step(migration.secondsPerUnitAfter),
                   !breakEven ? "never"
                   : isRun    ? counted(*breakEven, "step")
                              : std::to_string(*breakEven) + " s of work",
                   clusterSeconds(migration.savedSeconds())});
    }
    return std::move(table).text("Migrations");
}

std::string gavelText(const SimulatedJobs& jobs) {
    const std::optional<FairShares> shares = gavelAllocation(jobs);
    if (!shares) return {};
    JobsCells heads{"job"};
    for (const DeviceType& type : jobs.plan.cluster.types)
        heads.insert(heads.end(), {withoutCommands(type.name), "allocated"});
    JobsTextTable table(heads);
    for (int job = 0; job < std::ssize(shares->time); ++job) {
        JobsCells cells{shownJobName(jobs.plan, job)};
        for (int type = 0; type < std::ssize(shares->time[job]); ++type)
            cells.insert(cells.end(), {clusterPercent(timeFractionOn(jobs, job, type)),
                                       clusterPercent(shares->time[job][type])});
        table.add(std::move(cells));
    }
    return std::move(table).text("Time on each device type, beside Gavel's allocation") +
           "While all jobs are present, each gets at least " + roundedNumber(shares->minRatio) +
           "× the throughput of an equal share.\n";
}

std::string runResultsText(const SimulatedJobs& jobs) {
    JobsTextTable goodput({"job", "global batch", "steps", "samples/s", "efficiency", "goodput"});
    JobsTextTable trained({"job", "resumes", "test accuracy", "weights (SHA-256)"});
    for (int i = 0; i < std::ssize(jobs.plan.jobs); ++i) {
        if (const PlannedJob& job = jobs.plan.jobs[i]; !job.goodput.empty()) {
            const GoodputPoint& best = job.goodput.front();
            goodput.add({shownJobName(jobs.plan, i), std::to_string(best.batch), std::to_string(job.work),
                         roundedNumber(best.samplesPerSecond), clusterPercent(best.efficiency),
                         roundedNumber(best.goodput())});
        }
        if (const auto& result = jobs.outcome.jobs[i].trained)
            trained.add({shownJobName(jobs.plan, i), std::to_string(result->resumes),
                         result->testAccuracy ? clusterPercent(*result->testAccuracy) : "",
                         result->weightsSha256.substr(0, 16) + "…"});
    }
    return std::move(goodput).text("Batch sizes with the best goodput") +
           std::move(trained).text("Trained jobs");
}

}  // namespace

std::string jobsText(const SimulatedJobs& jobs) {
    const JobsOutcome& outcome = jobs.outcome;
    std::string text = jobRowsText(jobs) + '\n' +
                       inColumns({{"mean completion time", clusterSeconds(outcome.meanCompletionSeconds)},
                                  {"makespan", clusterSeconds(outcome.makespan())},
                                  {"utilisation", clusterPercent(outcome.utilisation) + " (" +
                                                      clusterPercent(outcome.allocation) + " allocated)"}},
                                 1) +
                       migrationsText(jobs) + gavelText(jobs) + runResultsText(jobs);
    const std::vector<std::string> notes = notesOf(jobs);
    for (std::size_t i = 0; i < std::min(notes.size(), JobsTextTable::kMaxRows); ++i)
        text.append(i == 0 ? "\nnote: " : "note: ").append(withoutCommands(notes[i])) += '\n';
    if (notes.size() > JobsTextTable::kMaxRows) text += "There are more notes; --json lists them all.\n";
    return text;
}

std::string policiesText(std::span<const PolicyOutcome> policies, const JobsOutcome& own) {
    JobsTextTable table({"policy", "mean completion", "makespan", "utilisation", "preemptions"});
    std::string remarks;
    for (const PolicyOutcome& policy : policies) {
        const std::string name(nameOf(policy.kind));
        const auto& outcome = policy.outcome;
        if (!outcome) {
            remarks.append(name).append(" was not simulated: ").append(outcome.error()) += '\n';
            continue;
        }
        table.add({name, clusterSeconds(outcome->meanCompletionSeconds), clusterSeconds(outcome->makespan()),
                   clusterPercent(outcome->utilisation),
                   roundedNumber(static_cast<double>(preemptionsOf(*outcome)))});
        // The note on preemptions comes last, after those on moves.
        if (!outcome->notes.empty() && std::ranges::count(own.notes, outcome->notes.back()) == 0)
            remarks.append("note (" + name + "): ").append(withoutCommands(outcome->notes.back())) += '\n';
    }
    return std::move(table).text("Policies") + remarks;
}

std::string sweepText(const CheckpointSweep& sweep, const JobsPlan& plan) {
    const FailureModel& model = sweep.model;
    JobsTextTable table({"interval", "useful", "predicted", "saving", "lost", "restarting"});
    for (const CheckpointSweep::Point& point : sweep.points) {
        const double interval = point.intervalSeconds;
        table.add({roundedNumber(interval, 5) + " s", clusterPercent(point.useful),
                   clusterPercent(model.usefulFraction(interval)), clusterPercent(point.saving),
                   clusterPercent(point.lost), clusterPercent(point.restarting)},
                  interval == model.dalyInterval()                   ? "Daly's optimum"
                  : interval == model.youngInterval()                ? "Young's optimum"
                  : interval == plan.spec.checkpoint.intervalSeconds ? "your setting"
                                                                     : "");
    }
    return std::move(table).text("Checkpoint intervals for " + shownJobName(plan, sweep.job) +
                                 ", which fails every " + clusterSeconds(model.mtbf) + " on average");
}

}  // namespace rondo::cli
