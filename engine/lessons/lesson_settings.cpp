#include "engine/lessons/lesson_settings.h"

#include <algorithm>
#include <filesystem>
#include <ranges>
#include <set>

#include "engine/base/json/read_json.h"
#include "engine/base/text_file.h"
#include "engine/base/typed_input.h"
#include "engine/base/version.h"
#include "engine/lessons/lasting_answers.h"
#include "engine/lessons/lesson_blocks.h"
#include "engine/lessons/page_recording.h"
#include "engine/lessons/quoted_text.h"
#include "engine/lessons/run_metrics.h"
#include "engine/lessons/trimmed.h"
#include "engine/results/example_question.h"
#include "engine/settings/form.h"
#include "engine/settings/run_spec_json.h"
#include "engine/shared_cluster/jobs_examples.h"
#include "engine/shared_cluster/jobs_json.h"
#include "engine/stored/released_names.h"

namespace rondo {

namespace {

bool namesSettingsFile(const std::string& preset) {
    return sameName(std::filesystem::path(preset).extension().string(), ".json");
}

Result<boost::json::value> lessonPreset(const std::string& name, const std::string& presets) {
    if (namesSettingsFile(name)) return loadJson(name);
    std::error_code error;
    std::string file;
    std::vector<std::string> names;
    for (const auto& entry : std::filesystem::directory_iterator(presets, error)) {
        if (entry.path().extension() != ".json" || entry.path().stem() == "presets") continue;
        names.push_back(entry.path().stem().string());
        if (sameName(names.back(), name) || (file.empty() && names.back() == standardPresetName(name)))
            file = entry.path().string();
    }
    std::ranges::sort(names);
    if (file.empty())
        return Problem{"preset", "\"" + name + "\", expected one of " + listed(names) +
                                     ", or a .json file beside the lesson"};
    return loadJson(file);
}

Result<boost::json::value> lessonCluster(const std::string& name, const std::string& presets) {
    std::vector<std::string> names;
    for (const JobsExample& example : jobsExamples(presets + "/..")) {
        if (sameName(example.name, name)) return loadJobsJson(example.file);
        names.push_back(example.name);
    }
    return Problem{"cluster", "\"" + name + "\", expected one of " + listed(names)};
}

Result<boost::json::value> baseSettingsOf(const LessonRun& run, const std::string& presets) {
    if (!run.recordedSettings.empty()) return readJson(run.recordedSettings).value;
    return run.isCluster ? lessonCluster(run.preset, presets) : lessonPreset(run.preset, presets);
}

Result<Experiment> singleExperiment(const boost::json::value& settings) {
    auto run = resolvedRunFrom(settings);
    if (!run) return run.problems();
    return Experiment(*std::move(run));
}

/// A recording stays valid without its data files, and whatever the defaults have become since.
Result<Experiment> recordedExperiment(const boost::json::value& settings) {
    boost::json::value stored = settings;
    if (stored.is_object()) stored.get_object().emplace(kVersionKey, programVersion());
    auto spec = storedSpecFrom(stored);
    if (!spec) return spec.problems();
    return Experiment(resolveStoredRun(*std::move(spec)));
}

/// A lesson simulates its clusters while the student moves a control, so they must be small.
Result<Experiment> clusterExperiment(const boost::json::value& settings) {
    constexpr double kMaxLessonWork = 50'000;
    auto spec = jobsSpecFrom(settings);
    if (!spec) return spec.problems();
    auto plan = planJobs(*std::move(spec));
    if (!plan) return plan.problems();
    const SchedulerSpec& scheduler = plan->spec.scheduler;
    const bool takesTurns = scheduler.kind == PolicyKind::Las || scheduler.kind == PolicyKind::Gavel;
    double work = 0;
    for (const PlannedJob& job : plan->jobs) {
        const double seconds = static_cast<double>(job.work) * secondsOf(job.unit);
        work += 1 + (job.run ? static_cast<double>(job.work) * job.devices * job.devices : 0);
        if (takesTurns) work += seconds / scheduler.intervalSeconds.value_or(1);
        if (const auto interval = plan->spec.checkpoint.intervalSeconds) work += seconds / *interval;
    }
    if (work > kMaxLessonWork)
        return Problem{"cluster",
                       "a lesson's cluster may have at most 50,000 scheduling rounds, checkpoints and "
                       "messages; use fewer or shorter jobs"};
    return Experiment(*std::move(plan));
}

/// Finds the stop that leaves the settings of the control's runs as they are, and checks all the others.
void findStart(const Lesson& lesson, LessonControl& control, const std::string& presets,
               LineProblems& problems) {
    std::vector<bool> unchanged(control.stops.size(), true);
    for (const std::string& name : control.runs) {
        const boost::json::value own = experimentOf(*lesson.run(name), presets)->settings();
        for (std::size_t i = 0; i < control.stops.size(); ++i) {
            LessonRun changed = *lesson.run(name);
            std::ranges::copy(control.stops[i].changes, std::back_inserter(changed.changes));
            const auto settings = experimentOf(changed, presets);
            if (!settings)
                return problems.add(control.line, control.stops[i].label + ": " + settings.error());
            unchanged[i] = unchanged[i] && settings->settings() == own;
        }
    }
    control.start =
        static_cast<std::size_t>(std::find(unchanged.begin(), unchanged.end(), true) - unchanged.begin());
    if (std::count(unchanged.begin(), unchanged.end(), true) != 1)
        problems.add(control.line,
                     "exactly one value of the control must match the settings of " + listed(control.runs));
}

/// A control must not predict the run that a later page reveals as the answer to a question.
void withholdAnswer(Lesson& lesson, const LessonQuestion& question, const std::string& presets) {
    std::vector<RunSpec> answers;
    for (const LessonRun& run : lesson.runs)
        if (run.page == question.revealedOn && !run.isCluster)
            answers.push_back(experimentOf(run, presets)->run().spec());
    const auto predictsAnswer = [&](const LessonControl& control) {
        for (const std::string& name : control.runs)
            for (std::size_t stop = 0; stop < control.stops.size(); ++stop) {
                if (stop == control.start) continue;
                LessonRun changed = *lesson.run(name);
                std::ranges::copy(control.stops[stop].changes, std::back_inserter(changed.changes));
                changed.label.clear();
                const RunSpec spec = experimentOf(changed, presets)->run().spec();
                if (std::ranges::any_of(answers,
                                        [&](const RunSpec& answer) { return isSameRun(answer, spec); }))
                    return true;
            }
        return false;
    };
    for (LessonPage& page : lesson.pages | std::views::take(question.revealedOn.value_or(0)))
        std::erase_if(page.controls, [&](const LessonControl& control) {
            const bool predicts = predictsAnswer(control);
            if (predicts) page.withheldControls.push_back(control.label);
            return predicts;
        });
}

/// Settings may be written with their released names. `settings` has the paths that the lesson's runs have.
void useStandardPaths(LessonPage& page, const RunSpec& spec, const std::set<std::string>& settings,
                      LineProblems& problems) {
    if (!page.view || page.view->kind != "panel") return;
    for (LessonView::Option& option : page.view->options) {
        if (option.key != "setting") continue;
        option.value = standardPath(option.value, spec.privacy);
        if (!settings.contains(option.value))
            problems.add(option.line, "Show: " + option.value +
                                          ", expected a setting of this run or one of " +
                                          listed(kPanelNames));
    }
}

}  // namespace

Result<Experiment> experimentOf(const LessonRun& run, const std::string& presets) {
    if (!run.lost.empty()) return Experiment();
    auto settings = baseSettingsOf(run, presets);
    for (const std::string& change : run.changes)
        if (settings) settings = withAssignment(*std::move(settings), change);
    if (!settings) return settings.problems();
    const auto resolveRun = run.recording.empty() ? singleExperiment : recordedExperiment;
    const auto resolve = run.isCluster ? clusterExperiment : resolveRun;
    auto experiment = resolve(*settings);
    if (!experiment || run.label.empty()) return experiment;
    RunReports own;
    own.set({}, experiment->metrics());
    if (!canQuote(run.label, own))
        return Problem{"label", "a label can quote only the run's settings, as in {{spec.workers}} workers"};
    return resolve(*withValue(*settings, "name", quotedText(run.label, own).c_str()));
}

LessonRun withControls(LessonRun run, const LessonPage& page, std::span<const std::size_t> stops) {
    for (std::size_t i = 0; i < std::min(stops.size(), page.controls.size()); ++i) {
        const LessonControl& control = page.controls[i];
        if (stops[i] != control.start && std::ranges::count(control.runs, run.name) > 0)
            std::ranges::copy(control.stops.at(stops[i]).changes, std::back_inserter(run.changes));
    }
    return run;
}

Result<Lesson> readLesson(const std::string& file, const std::string& presets) {
    const auto text = readTextFile(file, kMaxLessonBytes, "a lesson");
    if (!text) return text.problems();
    return readLessonText(*text, file, presets);
}

Result<Lesson> readLessonText(std::string_view text, const std::string& file, const std::string& presets) {
    auto lesson = parseLesson(text, file);
    if (!lesson) return lesson;
    const auto besideLesson = [&](const std::string& path) {
        return (std::filesystem::absolute(file).parent_path() / path).lexically_normal().string();
    };
    lesson.value().folder = besideLesson(".");
    LineProblems problems;
    std::set<std::string> paths;
    for (LessonRun& run : lesson.value().runs) {
        if (!run.isCluster && namesSettingsFile(run.preset)) run.preset = besideLesson(run.preset);
        if (!run.recording.empty()) {
            const auto recording = std::filesystem::path(run.recording).lexically_normal();
            if (recording.is_absolute() || *recording.begin() == ".." || recording.extension() != ".rondo")
                problems.add(
                    run.line,
                    "\"" + run.recording +
                        "\", expected a .rondo file within the lesson's folder, such as runs/ring.rondo");
            run.recording = besideLesson(run.recording);
            followRecording(run, experimentOf(run, presets));
        }
        const auto settings = experimentOf(run, presets);
        if (settings)
            for (const FormRow& row : formRows(settings->run().spec())) paths.insert(row.path);
        else
            problems.add(run.line, settings.error());
    }
    if (!problems.empty()) return problems.in(file);
    for (LessonPage& page : lesson.value().pages) {
        const auto isLost = [&](const std::string& run) { return !lesson->run(run)->lost.empty(); };
        if (page.view && std::ranges::any_of(page.view->runs, isLost)) {
            page.view.reset();
            page.controls.clear();
        }
        const Experiment current = *experimentOf(*lesson->run(page.run), presets);
        useStandardPaths(page, current.run().spec(), paths, problems);
        if (current.cluster() && page.task && page.task->kind == LessonTask::Kind::Fault)
            problems.add(page.task->line,
                         "a shared cluster takes no injected faults; set failures.planned instead");
        for (LessonControl& control : page.controls) findStart(*lesson, control, presets, problems);
    }
    if (!problems.empty()) return problems.in(file);
    for (LessonPage& page : lesson.value().pages) {
        if (!page.question) continue;
        page.question->version = versionOf(*lesson, *page.question);
        if (page.question->revealedOn) withholdAnswer(*lesson, *page.question, presets);
    }
    return lesson;
}

}  // namespace rondo
