#include "engine/lessons/page_recording.h"

#include <algorithm>
#include <boost/json/object.hpp>
#include <boost/json/serialize.hpp>
#include <filesystem>
#include <map>
#include <mutex>

#include "engine/base/json/read_json.h"
#include "engine/events/recording_ends.h"
#include "engine/results/report.h"
#include "engine/results/run_names.h"
#include "engine/settings/outside_settings.h"
#include "engine/settings/run_spec_json.h"
#include "engine/settings/setting_differences.h"

namespace rondo {

namespace {

/// Data files are somewhere else on another computer.
bool differOnlyInPaths(const RunSpec& a, const RunSpec& b) {
    return std::ranges::all_of(settingDifferences(a, b), [](const SettingDifference& one) {
        return one.row.editor == FormRow::Editor::File || one.row.editor == FormRow::Editor::Folder;
    });
}

Result<PageRecording> readEndsOfPage(const std::string& recording) {
    const auto ends = readEnds(recording);
    if (!ends) return ends.problems();
    if (!ends->started || !ends->ended) return Problem{recording, "this recording is incomplete"};
    auto spec = parseRecordedSpec(ends->started->spec);
    if (!spec) return Problem{recording, spec.error()};
    if (isOutside(*spec))
        return Problem{recording, "a lesson cannot show a script, a trace or a shared cluster"};
    boost::json::value json = readJson(ends->ended->report).value;
    const std::optional<Report> report = readReport(ends->ended->report);
    if (!report || !json.is_object()) return Problem{recording, "this run ended without a result"};
    RunSpec asRun = withLiveFaults(*spec, report->faults);
    const bool followed =
        report->status != RunState::Stopped && !report->branch && !report->signs.resumed && asRun == *spec;
    return PageRecording{*std::move(spec), std::move(asRun), std::move(json), followed};
}

}  // namespace

/// Every edit of a lecture asks for all of its runs again.
Result<PageRecording> readPageRecording(const std::string& recording) {
    using Stamp = std::pair<std::uintmax_t, std::filesystem::file_time_type>;
    static std::mutex mutex;
    static std::map<std::string, std::pair<Stamp, PageRecording>> known;
    if (recording.empty()) return Problem{{}, "the run has no recording"};
    std::error_code missing;
    const Stamp stamp{std::filesystem::file_size(recording, missing),
                      std::filesystem::last_write_time(recording, missing)};
    const std::scoped_lock lock(mutex);
    if (const auto found = known.find(recording); found != known.end() && found->second.first == stamp)
        return found->second.second;
    Result<PageRecording> read = readEndsOfPage(recording);
    if (known.size() > 2 * kMaxLessonRuns) known.clear();
    if (read) known.insert_or_assign(recording, std::pair(stamp, *read));
    return read;
}

void followRecording(LessonRun& run, const Result<Experiment>& declared) {
    const auto recorded = readPageRecording(run.recording);
    if (!recorded) {
        // A mistake in settings that exist is reported with its line instead.
        std::error_code unknown;
        const bool namesFile = std::filesystem::path(run.preset).is_absolute();
        if (!declared && namesFile && !std::filesystem::exists(run.preset, unknown))
            run.lost = "its settings are missing too";
        return;
    }
    run.repeats = run.repeats && recorded->followedItsSettings;
    if (declared && differOnlyInPaths(declared->run().spec(), recorded->spec)) return;
    run.recordedSettings = boost::json::serialize(toStoredJson(recorded->spec));
    run.changes.clear();
}

std::string whyNotRepeatable(const LessonRun& run, const Experiment& settings) {
    if (!run.lost.empty()) return run.lost;
    if (settings.run().spec().runOn != RunOn::Virtual) return "it ran on real workers";
    if (!run.repeats) return "it was changed or stopped by hand";
    if (!settings.run().data().shapeKnown || !runSpecFrom(settings.settings()))
        return "its data files are not on this computer";
    return {};
}

std::string missingRecordingText(const LessonRun& run, const Experiment& settings) {
    std::error_code unknown;
    const std::string missing =
        "The recording " + std::filesystem::path(run.recording).filename().string() +
        (std::filesystem::exists(run.recording, unknown) ? " is damaged." : " is missing.");
    const std::string why = whyNotRepeatable(run, settings);
    if (why.empty()) return missing + " Prepare makes it again.";
    return missing + " Rondo cannot repeat this run, because " + why +
           ". Put the file back, or update the page.";
}

}  // namespace rondo
