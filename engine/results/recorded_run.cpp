#include "engine/results/recorded_run.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "engine/base/json/read_json.h"
#include "engine/base/random.h"
#include "engine/base/text.h"
#include "engine/base/text_file.h"
#include "engine/events/recording.h"
#include "engine/results/run_ending.h"
#include "engine/results/time_shares.h"
#include "engine/settings/run_spec_json.h"
#include "engine/stored/stored_settings.h"

namespace rondo {

namespace json = boost::json;

namespace {

constexpr std::size_t kMostReport = 1u << 30;

/// Settings of a later program are read as far as they are known.
RunSpec recordedSpec(const json::value* settings, std::vector<std::string>& notes) {
    RunSpec spec;
    Problems problems;
    if (settings && settings->is_object())
        readStored(spec, settings->get_object(), problems);
    else
        problems.push_back({"", "they are missing"});
    if (!problems.empty()) notes.push_back("some settings could not be read: " + problems.front().text());
    return spec;
}

std::uint64_t checksumOf(const Span& span) {
    std::uint64_t sum = static_cast<std::uint64_t>(span.phase) << 40 ^
                        static_cast<std::uint64_t>(span.lane) << 32 ^ static_cast<std::uint32_t>(span.bucket);
    for (const Nanoseconds time : {span.begin, span.stamp.at})
        sum = Random(sum ^ static_cast<std::uint64_t>(time.count())).bits();
    return sum;
}

bool takesTime(const Span& span) {
    return span.step != kNone && span.begin != span.stamp.at;
}

class RunReader {
  public:
    explicit RunReader(std::string file) { run_.file = std::move(file); }

    void take(const Event& event) {
        std::visit(Overloaded{
                       [this](const RunStarted& e) { begin(e); },
                       [this](const RunEnded& e) { ended_ = e; },
                       [this](const Evaluated& e) {
                           run_.report.testLoss = e.testLoss;
                           if (e.regression) {
                               run_.report.testRmse = e.regression->rmse;
                               run_.report.testR2 = e.regression->r2;
                           } else {
                               run_.report.testAccuracy = e.testAccuracy;
                               run_.report.auc = e.auc;
                           }
                           run_.losses[{e.step, LossKey::Of::Test}] = e.testLoss;
                       },
                       [this](const StepCompleted& e) {
                           run_.report.steps = std::int64_t{e.step} + 1;
                           run_.report.trainLoss = e.loss;
                           run_.report.traffic.payloadBytes = e.payloadBytes;
                           run_.losses[{e.step, LossKey::Of::Train}] = e.loss;
                       },
                       [this](const Span& e) {
                           // A sum, since the lanes of a rank publish in no particular order.
                           if (!virtual_ || !takesTime(e)) return;
                           auto& spans = run_.spans[{e.step, e.stamp.rank.value}];
                           spans.checksum += checksumOf(e);
                           if (computesIn(e.phase)) spans.ofComputation += checksumOf(e);
                           run_.separatesWaiting = run_.separatesWaiting || e.transferOnly;
                           spans.end = std::max(spans.end, e.stamp.at);
                       },
                       [this](const WorldChanged& e) { worlds_.push_back(e); },
                       [this](const EventsDropped& e) { dropped_ += e.count; },
                       [](const auto&) {},
                   },
                   event);
    }

    Result<RecordedRun> finish(const std::optional<Problem>& cut) {
        if (runs_ == 0) return Problem{run_.file, cut ? cut->what : "the recording contains no run"};
        run_.cut = !ended_;
        if (cut) run_.notes.push_back(cut->what);
        if (runs_ > 1) run_.notes.push_back("only the last of its " + counted(runs_, "run") + " is compared");
        if (dropped_ > 0)
            run_.notes.push_back("the recorder could not keep up and dropped " + counted(dropped_, "event"));
        run_.exactTimes = virtual_ && dropped_ == 0;
        if (run_.cut) leaveOutLastSteps();
        if (ended_) {
            run_.report.status = ended_->state;
            auto report = readReport(ended_->report);  // empty if it was too large to be recorded
            run_.hasReport = report.has_value();
            if (report) run_.report = *std::move(report);
        }
        if (run_.hasReport && RunEnding::of(run_.report).overloaded)
            run_.notes.emplace_back(
                "this PC could not keep up with the chosen speeds, so the times are not those of the "
                "cluster");
        if (const int joined = workersThatJoined(worlds_); joined > 0)
            run_.notes.push_back(counted(joined, "worker") + " joined during the run");
        return std::move(run_);
    }

  private:
    void begin(const RunStarted& event) {
        *this = RunReader(std::move(run_.file), runs_ + 1);
        virtual_ = event.virtualTime;
        run_.report.parameters = event.parameters;
        const JsonText settings = readJson(event.spec);
        run_.report.spec = run_.spec = recordedSpec(settings ? &settings.value : nullptr, run_.notes);
    }
    RunReader(std::string file, int runs) : runs_(runs) { run_.file = std::move(file); }

    /// Some of their spans may be missing.
    void leaveOutLastSteps() {
        std::map<std::int32_t, std::int32_t> last;
        for (const auto& [place, spans] : run_.spans) last[place.rank] = place.step;
        for (const auto& [rank, step] : last) run_.spans.erase({step, rank});
    }

    RecordedRun run_;
    std::vector<WorldChanged> worlds_;
    int runs_ = 0;
    bool virtual_ = false;
    std::uint64_t dropped_ = 0;
    std::optional<RunEnded> ended_;
};

Result<RecordedRun> readReportFile(const std::string& file) {
    const auto text = readBytes(file, kMostReport, "a report");
    if (!text) return text.problems();
    const JsonText read = readJson(*text);
    const json::object* report = read.value.if_object();
    if (!report || !report->contains("spec") || !report->contains("status"))
        return Problem{file, "the file is neither a recording (run --record) nor a report (run --report)"};
    RecordedRun run;
    run.file = file;
    const json::value settings = settingsOfReport(*report);
    run.spec = recordedSpec(&settings, run.notes);
    run.report = readReport(*text).value_or(Report{});
    run.hasReport = true;
    for (const HistoryEntry& entry : run.report.history) {
        const auto step = static_cast<std::int32_t>(entry.step);
        if (entry.testLoss) run.losses[{step, LossKey::Of::Test}] = *entry.testLoss;
        // The training loss is that of the last step, before its update.
        if (entry.trainLoss) run.losses[{step - 1, LossKey::Of::Train}] = *entry.trainLoss;
    }
    run.notes.push_back("this is a report, so it has losses only at evaluations and no per-step times");
    return run;
}

}  // namespace

Result<RecordedRun> readRecordedRun(const std::string& file) {
    const auto beginning = beginningOf(file, 1);
    if (!beginning) return beginning.problems();
    if (*beginning == "{") return readReportFile(file);
    RunReader reader(file);
    const auto end = readEvents(file, [&](const std::vector<Event>& events) {
        for (const Event& event : events) reader.take(event);
        return true;
    });
    if (!end) return end.problems();
    return reader.finish(end->cut);
}

std::vector<Span> spansIn(const std::string& file, FunctionRef<bool(const Span&)> wanted) {
    std::vector<Span> spans;
    const auto end = readEvents(file, [&](const std::vector<Event>& events) {
        for (const Event& event : events) {
            if (std::holds_alternative<RunStarted>(event)) spans.clear();
            const Span* span = std::get_if<Span>(&event);
            if (span && takesTime(*span) && wanted(*span)) spans.push_back(*span);
        }
        return true;
    });
    return end ? spans : std::vector<Span>();
}

}  // namespace rondo
