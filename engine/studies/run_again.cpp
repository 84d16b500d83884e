#include "engine/studies/run_again.h"

#include <filesystem>

#include "engine/algorithms/federated/privacy_guarantee.h"
#include "engine/base/json/read_json.h"
#include "engine/base/text_file.h"
#include "engine/events/recording.h"
#include "engine/events/recording_ends.h"
#include "engine/results/run_names.h"
#include "engine/settings/run_spec_json.h"
#include "engine/stored/stored_settings.h"

namespace rondo {

namespace {

bool isRecordingOfRun(const std::string& file) {
    using namespace std::string_view_literals;
    constexpr std::string_view kMagic = "RONDO\0"sv;
    if (std::error_code unknown; !std::filesystem::is_regular_file(file, unknown)) return false;
    const auto beginning = beginningOf(file, kMagic.size());
    return beginning && *beginning == kMagic;
}

/// Of the last run in a recording.
Study::Run recordedRunToRepeat(const std::string& file) {
    const RecordingEnds ends = valueOrThrow(readEnds(file));
    if (const JsonText json = readJson(ends.ended ? ends.ended->report : ""); json.value.is_object())
        if (boost::json::value settings = settingsOfReport(json.value.get_object()); settings.is_object())
            return {{}, readReport(ends.ended->report).value_or(Report{}), std::move(settings)};
    // Without a report, the events have to tell what happened to the run.
    Study::Run run;
    const auto take = Overloaded{
        [&](const RunStarted& started) { run = {.settings = readJson(started.spec).value}; },
        [&](const FaultHappened& fault) { run.report.faults.push_back(fault); },
        [&](const RunBranched& fork) { run.report.branch = {.step = fork.step}; }, [](const auto&) {}};
    valueOrThrow(readEvents(file, [&](const std::vector<Event>& events) {
        for (const Event& event : events) {
            std::visit(take, event);
            run.report.signs.take(event);
        }
        return true;
    }));
    if (!run.settings.is_object()) throw BadInput(Problem{file, "this recording has no settings"});
    run.settings.get_object().erase("demo");
    Problems checkedLater;
    readStored(run.report.spec, run.settings.get_object(), checkedLater);
    run.settings = withDefaultsOfTheirTime(std::move(run.settings));
    return run;
}

bool hasUnplannedFaults(const Report& report) {
    std::vector<FaultHappened> faults = report.faults;
    // The seed decides which map tasks fail, and such a worker restarts at once.
    if (traitsOf(report.spec).taskFailure > 0)
        std::erase_if(faults, [](const FaultHappened& one) {
            return one.kind == FaultKind::Restart && one.seconds == 0;
        });
    return withLiveFaults(report.spec, faults).faults.size() > report.spec.faults.size();
}

}  // namespace

std::string whyNotRepeatable(const Report& report) {
    const RunSpec& spec = report.spec;
    if (isOutside(spec)) return "it is a script or a trace, whose code is not stored with its settings";
    if (report.branch)
        return "it is a branch, which had other settings until step " + std::to_string(report.branch->step) +
               ". Repeat its parent, and use rondo-cli branch";
    if (report.signs.resumed || report.signs.resumedWithChanges)
        return "it was resumed from a checkpoint, which its settings do not contain";
    if (hasUnplannedFaults(report))
        return "it had faults that its settings do not contain, such as those injected by hand";
    if (std::string why = whyNoiseIsUnrepeatable(spec); !why.empty()) return why;
    if (report.signs.phones || report.machinePrivacy)
        return "its clients trained on their own data, which this computer does not have";
    return {};
}

std::optional<Study> runsToRepeatIn(const std::string& file) {
    std::optional<Study> study =
        isRecordingOfRun(file) ? Study{.runs = {recordedRunToRepeat(file)}} : readStudy(file);
    if (study && !study->isSweep()) requireRepeatable(*study, file);
    return study;
}

void requireRepeatable(const Study& study, const std::string& file) {
    for (std::size_t i = 0; i < study.runs.size(); ++i) {
        const std::string why = whyNotRepeatable(study.runs[i].report);
        const std::string run =
            study.isSweep() ? "run " + std::to_string(i + 1) + " of this sweep" : "this run";
        if (!why.empty())
            throw BadInput(Problem{file, std::string(run).append(" cannot be repeated: ") + why});
    }
}

bool repeatsData(const Report& earlier, const RunSpec& again) {
    const RunSpec& before = earlier.spec;
    return isFromFiles(again.data) && !earlier.data.fingerprint.empty() && dataOf(before) == dataOf(again) &&
           before.seed == again.seed && before.weights == again.weights && before.distill == again.distill;
}

}  // namespace rondo
