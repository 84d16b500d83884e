#include "app/trainer/sweep_runs.h"

#include <unistd.h>

#include <algorithm>
#include <cstdio>
#include <map>
#include <mutex>
#include <set>

#include "app/command_line/interrupt.h"
#include "app/room/room.h"
#include "app/trainer/data_cache.h"
#include "engine/algorithms/unused_settings.h"
#include "engine/base/format_text.h"
#include "engine/base/plain_number.h"
#include "engine/base/shared_work.h"
#include "engine/base/terminal.h"
#include "engine/events/event_sink.h"
#include "engine/results/runs_at_once.h"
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

/// "finished, 91.20% test accuracy, test loss 0.3120, 1.23 s"
std::string outcomeOf(const Report& report) {
    std::string text(nameOf(report.status));
    if (!report.error.empty()) return text + ": " + report.error;
    if (report.testAccuracy) text += formatText(", %.2f%% test accuracy", 100 * *report.testAccuracy);
    if (report.testR2) text += ", test R² " + preciseText(*report.testR2, MetricUnit::R2);
    if (report.testLoss) text += formatText(", test loss %.4f", *report.testLoss);
    return text + ", " + roundedNumber(report.seconds, 6) + " s";
}

/// Prints each different warning once.
class SweepWarnings {
  public:
    void print(const std::string& warning) {
        constexpr int kMaxPrinted = 20;  // a warning with numbers may differ in every run
        if (seen_.insert(warning).second && ++printed_ <= kMaxPrinted)
            std::fprintf(stderr, "warning: %s\n", warning.c_str());
    }
    /// A setting that only some alternatives need is no mistake.
    void printUnusedSettings(std::span<const RunSpec> specs, std::span<const std::string> varied) {
        std::map<std::string, std::size_t> runsByWarning;
        std::set<std::string> ofVaried;
        for (const RunSpec& spec : specs) {
            for (const Problem& unused : unusedSettings(spec)) ++runsByWarning[unused.what];
            for (const std::string& path : varied)
                for (const Problem& unused : unusedSettingsAt(spec, path)) ofVaried.insert(unused.what);
        }
        for (const auto& entry : runsByWarning) {
            if (entry.second == specs.size() || ofVaried.contains(entry.first)) print(entry.first);
            seen_.insert(entry.first);
        }
    }

  private:
    std::set<std::string> seen_;
    int printed_ = 0;
};

}  // namespace

void runSweep(std::span<const RunSpec> specs, std::span<const std::string> varied,
              FunctionRef<std::string(std::size_t)> nameOf, bool quiet,
              FunctionRef<void(std::size_t, const Report&)> onReport) {
    // Even a quiet sweep must not pass off a setting without effect as one that does not matter.
    SweepWarnings warnings;
    warnings.printUnusedSettings(specs, varied);
    SweepStop stop;
    const Interrupt interrupt([&] {
        std::fputs("\nStopping the sweep after the current step (press Ctrl-C again to quit now) …\n",
                   stderr);
        stop.request();
    });
    const auto placeOfRun = [&](std::size_t run) {
        return std::to_string(run + 1) + "/" + std::to_string(specs.size()) + "  " + nameOf(run);
    };
    // The outcome then overwrites the status line, which only a terminal allows.
    const bool status = !quiet && isatty(STDERR_FILENO) != 0;
    const auto addRow = [&](std::size_t run, const Report& report) {
        if (status) showStatusLine("");
        if (!quiet) {
            std::fprintf(stderr, "%s  %s\n", placeOfRun(run).c_str(), outcomeOf(report).c_str());
            for (const std::string& notice : report.notices) warnings.print(notice);
        }
        onReport(run, report);
        if (status && run + 1 < specs.size()) showStatusLine(placeOfRun(run + 1) + " …");
    };

    DataCache data;
    std::mutex mutex;                       // guards `onReport` and the next two
    std::map<std::size_t, Report> waiting;  // for the rows before them
    std::size_t rows = 0;
    if (status) showStatusLine(placeOfRun(0) + " …");
    shareWork(specs.size(), runsAtOnce(specs), [&](std::size_t run) {
        if (stop.requested()) return;
        Report report = runOne(specs[run], stop, data);
        const std::lock_guard lock(mutex);
        waiting.emplace(run, std::move(report));
        for (; waiting.contains(rows); ++rows) addRow(rows, waiting.extract(rows).mapped());
    });
    if (status) showStatusLine("");
}

}  // namespace rondo::cli
