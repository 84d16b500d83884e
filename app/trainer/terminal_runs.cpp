#include "app/trainer/terminal_runs.h"

#include <unistd.h>

#include <cstdio>
#include <utility>

#include "engine/algorithms/unused_settings.h"
#include "engine/base/format_text.h"
#include "engine/base/plain_number.h"
#include "engine/base/terminal.h"

namespace rondo::cli {

namespace {

/// "finished, 91.20% test accuracy, test loss 0.3120, 1.23 s"
std::string resultLine(const OrderResult& result, RunPurpose purpose) {
    const Report& report = result.report;
    std::string text(nameOf(report.status));
    if (!report.error.empty()) return text + ": " + report.error;
    if (result.inversion) return text + ", mean squared error " + roundedNumber(result.inversion->distance);
    if (report.spec.weights.modelled) return text + ", " + roundedNumber(report.seconds, 6) + " s";
    const std::string set = purpose == RunPurpose::Tuning ? "validation" : "test";
    if (report.testAccuracy) text += formatText(", {:.2f}% ", 100 * *report.testAccuracy) + set + " accuracy";
    if (report.testR2) text += ", " + set + " R² " + preciseText(*report.testR2, MetricUnit::R2);
    if (report.testLoss) text += ", " + set + formatText(" loss {:.4f}", *report.testLoss);
    return purpose == RunPurpose::Tuning ? text : text + ", " + roundedNumber(report.seconds, 6) + " s";
}

}  // namespace

TerminalRuns::TerminalRuns(bool quiet)
    : quiet_(quiet),
      pool_({[](std::int64_t /*id*/) {},
             [this](std::int64_t id, std::optional<OrderResult> result) {
                 const std::lock_guard lock(mutex_);
                 results_.emplace(id, std::move(result));
                 ended_.notify_all();
             }},
            false),
      interrupt_([this] {
          std::fputs("\nStopping the sweep after the current step (press Ctrl-C again to quit now) …\n",
                     stderr);
          isStopped_ = true;
          pool_.cancelAll();
      }) {}

void TerminalRuns::warn(const std::string& warning) {
    constexpr int kMaxPrinted = 20;  // a warning with numbers may differ in every run
    if (warned_.insert(warning).second && ++warnings_ <= kMaxPrinted)
        std::fprintf(stderr, "warning: %s\n", warning.c_str());
}

void TerminalRuns::warnOfUnusedSettings(std::span<const RunSpec> specs, std::span<const std::string> varied) {
    std::map<std::string, std::size_t> runsByWarning;
    std::set<std::string> ofVaried;
    for (const RunSpec& spec : specs) {
        for (const Problem& unused : unusedSettings(spec)) ++runsByWarning[unused.what];
        for (const std::string& path : varied)
            for (const Problem& unused : unusedSettingsAt(spec, path)) ofVaried.insert(unused.what);
    }
    // A setting that only some alternatives need is no mistake.
    for (const auto& [warning, runs] : runsByWarning) {
        if (runs == specs.size() || ofVaried.contains(warning)) warn(warning);
        warned_.insert(warning);
    }
}

TerminalRuns::Results TerminalRuns::takeEnded() {
    std::unique_lock lock(mutex_);
    ended_.wait_for(lock, std::chrono::milliseconds(100), [this] { return !results_.empty(); });
    return std::exchange(results_, {});
}

bool TerminalRuns::make(std::span<const RunOrder> orders, FunctionRef<std::string(std::size_t)> nameOf,
                        FunctionRef<void(std::size_t, const OrderResult&)> onResult,
                        const RunArrivals& arrivals) {
    const std::int64_t first = nextId_;
    const bool mayTakeGpu = mayShareGpu(orders);
    for (const RunOrder& order : orders) pool_.add(nextId_++, order, mayTakeGpu);
    Results arrived;
    bool isDropped = false;
    const auto awaitResult = [&](std::int64_t wanted) {
        while (!arrived.contains(wanted) ||
               (arrivals.isSaved && !arrivals.isSaved(static_cast<std::size_t>(wanted - first)))) {
            for (auto& [id, result] : takeEnded()) {
                if (result && !isDropped && arrivals.onEnd &&
                    !arrivals.onEnd(static_cast<std::size_t>(id - first), *result)) {
                    isDropped = true;
                    for (std::int64_t other = nextId_; other-- > first;) pool_.cancel(other);
                }
                arrived.emplace(id, isDropped ? std::nullopt : std::move(result));
            }
            if (arrivals.onTick) arrivals.onTick();
        }
        return std::move(arrived.extract(wanted).mapped());
    };
    // The outcome then overwrites the status line, which only a terminal allows.
    const bool status = !quiet_ && isatty(STDERR_FILENO) != 0;
    for (std::size_t run = 0; run < orders.size(); ++run) {
        const std::string place =
            std::to_string(run + 1) + "/" + std::to_string(orders.size()) + "  " + nameOf(run);
        if (status) showStatusLine(place + " …");
        const std::optional<OrderResult> result = awaitResult(first + static_cast<std::int64_t>(run));
        if (status) showStatusLine("");
        if (!result) continue;
        if (!quiet_)
            std::fprintf(stderr, "%s  %s\n", place.c_str(), resultLine(*result, orders[run].purpose).c_str());
        // The search for a rate makes runs diverge on purpose.
        if (!quiet_ && orders[run].purpose != RunPurpose::Tuning)
            for (const std::string& notice : result->report.notices) warn(notice);
        onResult(run, *result);
    }
    return !isStopped_;
}

}  // namespace rondo::cli
