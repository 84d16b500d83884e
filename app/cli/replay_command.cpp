#include <algorithm>
#include <optional>

#include "app/cli/commands.h"
#include "app/command_line/jobs_text.h"
#include "app/command_line/program.h"
#include "app/command_line/terminal_progress.h"
#include "engine/base/json/read_json.h"
#include "engine/base/text.h"
#include "engine/events/recording.h"
#include "engine/results/verdict.h"
#include "engine/settings/run_spec_json.h"
#include "engine/shared_cluster/report/jobs_recording.h"
#include "engine/shared_cluster/report/jobs_report.h"
#include "engine/stored/runs/stored_epsilon.h"
#include "engine/stored/runs/stored_events.h"

namespace rondo::cli {

namespace {

/// The summary of a recording, made while its events are read.
struct Summary {
    std::uint64_t events = 0, steps = 0, dropped = 0;
    std::int64_t answers = 0;  ///< of a model that served
    double lastLoss = 0, lastTime = 0;
    std::optional<std::string> report;  // empty text: it was too big to be recorded
    StoredEpsilonCheck epsilon;
    RunSigns signs;

    void take(const Event& event) {
        ++events;
        lastTime = std::max(lastTime, secondsOf(stampOf(event).at));
        if (std::holds_alternative<RunStarted>(event))
            std::tie(report, signs) = std::pair(std::nullopt, RunSigns{});
        signs.take(event);
        if (const auto* ended = std::get_if<RunEnded>(&event)) report = ended->report;
        if (const auto* gap = std::get_if<EventsDropped>(&event)) dropped += gap->count;
        if (const auto* serving = std::get_if<ServingMeasured>(&event)) answers = serving->answered;
        if (const auto* step = std::get_if<StepCompleted>(&event)) {
            ++steps;
            lastLoss = step->loss;
        }
    }
    /// A recording may have none, so it is always made from the evidence.
    Verdict verdict() const {
        std::optional<Report> read = readReport(report.value_or(""));
        if (!read) {
            const std::string cause = "The recording has no report, so only the window can judge its steps.";
            return {.headline = "No report", .cause = cause, .text = cause};
        }
        read->signs.diverged |= signs.diverged;
        if (!read->signs.phones) read->signs.phones = signs.phones;
        if (!read->signs.skew) read->signs.skew = signs.skew;
        return verdictOn(*read);
    }
    boost::json::object json(const std::string& file) const {
        if (!report || report->empty())
            return {{"status", report ? "unknown" : "cut"},
                    {"events", events},
                    {"steps", steps},
                    {"seconds", lastTime},
                    {"train_loss", lastLoss},
                    {"events_dropped", dropped},
                    {"verdict", toJson(verdict())}};
        JsonText read = readJson(*report);
        if (!read)
            throw BadInput(Problem{file, "the recorded report is not valid JSON: " + read.error.message()});
        if (!read.value.is_object())
            throw BadInput(Problem{file, "the recorded report is not a JSON object"});
        boost::json::object ended = std::move(read.value.as_object());
        // The report counts what was dropped elsewhere while the run was made.
        ended["events_dropped"] = dropped;
        ended["verdict"] = toJson(verdict());
        if (!epsilon.warning().empty()) {
            boost::json::value& notices = ended["notices"];
            (notices.is_array() ? notices.get_array() : notices.emplace_array())
                .emplace_back(epsilon.warning());
        }
        return ended;
    }
    std::string text(const std::string& file) const {
        std::string line = counted(events, "event") + ", " +
                           (answers > 0 ? counted(answers, "request") + " served" : counted(steps, "step")) +
                           "; ";
        if (dropped > 0)
            line += "the recorder could not keep up and dropped " + counted(dropped, "event") + "; ";
        if (!report) return line + "the end of the run is missing\n";
        const auto ended = json(file);
        for (const char* name : {"status", "error"})
            if (const auto* word = ended.if_contains(name); word && word->is_string())
                line += (name == std::string_view("error") ? ": " : "") + std::string(word->as_string());
        return line + '\n' + withoutCommands(verdict().text) + '\n';
    }
};

int replayJobs(const ReplayOptions& options) {
    const auto jobs = readJobsRecording(options.file);
    if (!jobs) throw BadInput(jobs.problems());
    print(options.json ? prettyPrint(jobsReport(*jobs)) + "\n" : jobsText(*jobs));
    return kDone;
}

}  // namespace

int replayCommand(const ReplayOptions& options) {
    if (isJobsRecording(options.file)) return replayJobs(options);
    Summary summary;
    std::optional<TerminalProgress> progress;
    if (!options.json) progress.emplace();
    const auto end = readStoredEvents(options.file, [&](std::vector<Event>& events) {
        for (const Event& event : events) summary.take(event);
        summary.epsilon.annotate(events);
        if (progress) progress->publish(std::span<Event>(events));
        return true;
    });
    progress.reset();
    if (!end) throw BadInput(end.problems());
    print(options.json ? prettyPrint(summary.json(options.file)) + "\n" : summary.text(options.file));
    if (end->cut) throw BadInput(*end->cut);
    return kDone;
}

}  // namespace rondo::cli
