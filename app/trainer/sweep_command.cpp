#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <map>
#include <mutex>
#include <set>
#include <utility>

#include "app/command_line/interrupt.h"
#include "app/command_line/program.h"
#include "app/room/room.h"
#include "app/trainer/commands.h"
#include "app/trainer/data_cache.h"
#include "engine/base/format_text.h"
#include "engine/base/plain_number.h"
#include "engine/base/shared_work.h"
#include "engine/base/streamed_file.h"
#include "engine/base/terminal.h"
#include "engine/events/event_sink.h"
#include "engine/results/runs_at_once.h"
#include "engine/results/sweep.h"
#include "engine/results/sweep_table.h"
#include "engine/settings/run_spec_json.h"
#include "engine/training/coordinator/training_run.h"

namespace rondo::cli {

namespace {

/// Ends a sweep: stops its runs and lets no other begin. Any thread.
class SweepStop {
  public:
    void request() {
        const std::lock_guard lock(mutex_);
        requested_ = true;
        for (RunControl* control : running_) control->stop();
    }
    bool requested() const {
        const std::lock_guard lock(mutex_);
        return requested_;
    }
    void begin(RunControl& control) {
        const std::lock_guard lock(mutex_);
        running_.insert(&control);
        if (requested_) control.stop();
    }
    void end(RunControl& control) {
        const std::lock_guard lock(mutex_);
        running_.erase(&control);
    }

  private:
    mutable std::mutex mutex_;
    std::set<RunControl*> running_;
    bool requested_ = false;
};

/// Doesn't throw: a run that can't begin, for example since its data is missing, is a row of the table too.
Report runOne(const RunSpec& spec, SweepStop& stop, DataCache& data) {
    RunControl control(static_cast<int>(spec.workers), ranksAreFibers(spec));
    Report report;
    report.spec = spec;
    report.status = RunState::Failed;
    stop.begin(control);
    try {
        NullSink nullSink;
        report = trainAsSet(spec, control, nullSink, {.source = data.source()}).report;
    } catch (const DataCancelled&) {
        report.status = RunState::Stopped;
    } catch (const std::exception& error) {
        report.error = error.what();
    }
    stop.end(control);
    return report;
}

/// "finished, 91.20% test accuracy, 1.23 s"
std::string outcomeOf(const Report& report) {
    std::string text(nameOf(report.status));
    if (!report.error.empty()) return text + ": " + report.error;
    if (report.testAccuracy) text += formatText(", %.2f%% test accuracy", 100 * *report.testAccuracy);
    return text + ", " + roundedNumber(report.seconds, 6) + " s";
}

void requireFiles(const RunOptions& options) {
    for (const auto& [option, file] :
         {std::pair("--record", &options.output.record), std::pair("--weights", &options.output.weights)})
        if (!file->empty())
            throw BadInput(
                Problem{option, "this option saves a single run, so it cannot be combined with --sweep"});
}

/// The table of the sweep in a file, which grows by a row after each run. A sweep that is killed therefore
/// leaves all finished rows. Does nothing if `file` is empty.
class CsvFile {
  public:
    CsvFile(const std::string& file, std::string header) : name_(file), header_(std::move(header)) {
        if (!file.empty()) file_ = valueOrThrow(StreamedFile::open(file));
    }
    void add(const std::string& line) {
        if (file_ && written_)
            check(file_->replaceContents() && file_->write(std::exchange(header_, {}) + line));
    }
    /// False, after a message on standard error, if rows are missing in the file.
    bool finish() {
        add({});
        if (file_ && written_) check(file_->close());
        return written_;
    }

  private:
    void check(bool succeeded) {
        written_ = succeeded;
        if (!succeeded)
            std::fprintf(stderr, "rondo-cli: %s: %s\n", name_.c_str(),
                         file_->failure("the table", errno).c_str());
    }

    const std::string& name_;
    std::string header_;  ///< empty once it is written
    std::unique_ptr<StreamedFile> file_;
    bool written_ = true;
};

}  // namespace

int sweepCommand(const RunOptions& options) {
    const auto sweep = Sweep::parse(options.sweep);
    if (!sweep) throw BadInput(sweep.problems());
    const auto specs = sweep->specsFrom(loadUnchecked(options.settings));
    if (!specs) throw BadInput(specs.problems());
    requireFiles(options);

    SweepStop stop;
    const Interrupt interrupt([&] {
        std::fputs("\nStopping the sweep after the current step (press Ctrl-C again to quit now) …\n",
                   stderr);
        stop.request();
    });
    SweepTable table(sweep->keys(), *specs);
    CsvFile csv(options.csv, table.csvHeader());
    const bool wanted = options.output.json || !options.output.report.empty();
    boost::json::array reports;
    bool failed = false;
    const auto placeOfRun = [&](std::size_t run) {
        return std::to_string(run + 1) + "/" + std::to_string(specs->size()) + "  " + sweep->nameOf(run);
    };
    // The outcome then overwrites the status line, which only a terminal allows.
    const bool status = !options.output.quiet && isatty(STDERR_FILENO) != 0;
    const auto addRow = [&](std::size_t run, const Report& report) {
        if (status) showStatusLine("");
        if (!options.output.quiet)
            std::fprintf(stderr, "%s  %s\n", placeOfRun(run).c_str(), outcomeOf(report).c_str());
        failed = failed || report.status == RunState::Failed;
        table.add({sweep->valuesOf(run), report.status, report.error, MetricValues::measuredIn(report)});
        csv.add(table.csvLine(table.rows().back()));
        if (wanted) reports.push_back(toJson(report));
        if (status && run + 1 < specs->size()) showStatusLine(placeOfRun(run + 1) + " …");
    };

    DataCache data;
    std::mutex mutex;                       // guards the table and the next two
    std::map<std::size_t, Report> waiting;  // for the rows before them
    std::size_t rows = 0;
    if (status) showStatusLine(placeOfRun(0) + " …");
    shareWork(specs->size(), runsAtOnce(*specs), [&](std::size_t run) {
        if (stop.requested()) return;
        Report report = runOne((*specs)[run], stop, data);
        const std::lock_guard lock(mutex);
        waiting.emplace(run, std::move(report));
        for (; waiting.contains(rows); ++rows) addRow(rows, waiting.extract(rows).mapped());
    });
    if (status) showStatusLine("");

    const std::string json =
        wanted ? prettyPrint(boost::json::object{
                     {"runs", std::move(reports)}, {"table", table.json()}, {"groups", table.groupsJson()}}) +
                     "\n"
               : std::string();
    bool written = csv.finish();
    if (!options.output.report.empty() && !writeFile(options.output.report, json)) written = false;
    print(options.output.json ? json : table.text());
    return failed || !written ? kRunFailed : kDone;
}

}  // namespace rondo::cli
