#include <cerrno>
#include <cstdio>
#include <utility>

#include "app/command_line/program.h"
#include "app/command_line/swept_runs.h"
#include "app/trainer/commands.h"
#include "app/trainer/fair_sweep.h"
#include "app/trainer/terminal_runs.h"
#include "engine/base/streamed_file.h"
#include "engine/settings/run_spec_json.h"
#include "engine/studies/run_again.h"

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

/// The table, the CSV file and the report of a sweep.
class SweepOutputs {
  public:
    SweepOutputs(const RunOptions& options, std::vector<std::string> keys, std::span<const RunSpec> specs)
        : output_(options.output), table_(std::move(keys), specs), csv_(options.csv, table_.csvHeader()) {}

    void add(std::vector<std::string> values, const Report& report) {
        hasFailed_ = hasFailed_ || report.status == RunState::Failed;
        table_.add({std::move(values), report.status, report.error, MetricValues::measuredIn(report)});
        csv_.add(table_.csvLine(table_.rows().back()));
        if (wantsJson()) reports_.push_back(toJson(report));
    }

    /// `answer` is empty unless the sweep was fair. Returns the exit code.
    int finish(const std::string& answer = {}) {
        boost::json::object report = sweepReportOf(table_, std::move(reports_));
        if (!answer.empty()) report["answer"] = answer;
        const std::string json = wantsJson() ? prettyPrint(report) + "\n" : std::string();
        bool written = csv_.finish();
        if (!output_.report.empty() && !writeFile(output_.report, json)) written = false;
        print(output_.json ? json : table_.text());
        if (!output_.json && !answer.empty()) print('\n' + answer + '\n');
        return hasFailed_ || !written ? kRunFailed : kDone;
    }

  private:
    bool wantsJson() const { return output_.json || !output_.report.empty(); }

    const OutputOptions& output_;
    SweepTable table_;
    CsvFile csv_;
    boost::json::array reports_;
    bool hasFailed_ = false;
};

int fairSweepCommand(const RunOptions& options, const SweptRuns& swept, TerminalRuns& runs) {
    FairSweep sweep(swept, options.seeds);
    SweepOutputs outputs(options, sweep.keys(), swept.specs);
    const Study study = sweep.run(runs);
    for (const Study::Run& run : study.runs) outputs.add(run.values, run.report);
    return outputs.finish(study.answer);
}

}  // namespace

int sweepCommand(const RunOptions& options) {
    const SweptRuns swept = SweptRuns::of(options);
    TerminalRuns runs(options.output.quiet);
    runs.warnOfUnusedSettings(swept.specs, swept.keys);
    if (options.fair) return fairSweepCommand(options, swept, runs);
    SweepOutputs outputs(options, swept.keys, swept.specs);
    const Study* stored = options.sweep.empty() ? runsToRepeat(options.settings) : nullptr;
    std::vector<RunOrder> orders;
    orders.reserve(swept.specs.size());
    for (const RunSpec& spec : swept.specs) orders.push_back({spec});
    const auto addRow = [&](std::size_t run, const OrderResult& result) {
        outputs.add(swept.values[run], result.report);
        const std::string warning = stored ? changedDataWarning(stored->runs[run].report, result.report) : "";
        if (!warning.empty()) runs.warn(warning);
    };
    runs.make(
        orders, [&](std::size_t run) { return swept.nameOf(run); }, addRow);
    return outputs.finish();
}

}  // namespace rondo::cli
