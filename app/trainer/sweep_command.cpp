#include <cerrno>
#include <cstdio>
#include <utility>

#include "app/command_line/program.h"
#include "app/trainer/commands.h"
#include "app/trainer/sweep_runs.h"
#include "engine/base/streamed_file.h"
#include "engine/base/version.h"
#include "engine/results/sweep.h"
#include "engine/results/sweep_table.h"
#include "engine/settings/run_spec_json.h"

namespace rondo::cli {

namespace {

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
    SweepTable table(sweep->keys(), *specs);
    CsvFile csv(options.csv, table.csvHeader());
    const bool wanted = options.output.json || !options.output.report.empty();
    boost::json::array reports;
    bool failed = false;
    const auto addRow = [&](std::size_t run, const Report& report) {
        failed = failed || report.status == RunState::Failed;
        table.add({sweep->valuesOf(run), report.status, report.error, MetricValues::measuredIn(report)});
        csv.add(table.csvLine(table.rows().back()));
        if (wanted) reports.push_back(toJson(report));
    };
    runSweep(
        *specs, sweep->keys(), [&](std::size_t run) { return sweep->nameOf(run); }, options.output.quiet,
        addRow);

    const std::string json = wanted ? prettyPrint(boost::json::object{{"runs", std::move(reports)},
                                                                      {"table", table.json()},
                                                                      {"groups", table.groupsJson()},
                                                                      {kVersionKey, programVersion()}}) +
                                          "\n"
                                    : std::string();
    bool written = csv.finish();
    if (!options.output.report.empty() && !writeFile(options.output.report, json)) written = false;
    print(options.output.json ? json : table.text());
    return failed || !written ? kRunFailed : kDone;
}

}  // namespace rondo::cli
