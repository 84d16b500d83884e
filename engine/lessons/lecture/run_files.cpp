#include "engine/lessons/lecture/run_files.h"

#include <algorithm>
#include <array>
#include <cctype>
#include <ranges>

#include "engine/base/atomic_file.h"
#include "engine/lessons/lecture/lecture_paths.h"
#include "engine/lessons/lecture/typed_text.h"
#include "engine/lessons/lesson_settings.h"
#include "engine/lessons/page_recording.h"
#include "engine/settings/run_spec_json.h"

namespace rondo {

namespace fs = std::filesystem;

NewRunFiles::NewRunFiles(const std::string& lessonFile, std::string presets)
    : folder_(fs::absolute(lessonFile).parent_path().lexically_normal()), presets_(std::move(presets)) {}

NewRunFiles::~NewRunFiles() {
    std::error_code ignored;
    for (const fs::path& file : made_ | std::views::reverse) fs::remove(file, ignored);
}

Result<DraftRun> NewRunFiles::add(const PageSubject::Run& run, const std::string& name) {
    const fs::path runs = folder_ / "runs";
    std::error_code error;
    for (const fs::path& folder : {folder_, runs})
        if (fs::create_directories(folder, error)) made_.push_back(folder);
    if (error) return Problem{runs.string(), "this folder cannot be created: " + error.message()};
    // The settings lie beside the lesson, so that paths into its folder move with it.
    std::string stem = name;
    for (int number = 2;
         fs::exists(folder_ / (stem + ".json"), error) || fs::exists(runs / (stem + ".rondo"), error);
         ++number)
        stem = name + '-' + std::to_string(number);

    LessonRun added{.name = name,
                    .label = lineSource(run.label),
                    .preset = (folder_ / (stem + ".json")).string(),
                    .recording = (runs / (stem + ".rondo")).string()};
    const std::string settings =
        prettyPrint(withoutAbsolutePaths(toStoredJson(run.spec), folder_.string())) + '\n';
    made_.emplace_back(added.preset);
    AtomicFile file(added.preset);
    file.write(std::as_bytes(std::span(settings)));
    if (Problems problems = file.finish(); !problems.empty()) return problems;
    if (!run.recording.empty())
        if (Problems problems = copy(std::array{RecordingCopy{run.recording, added.recording}});
            !problems.empty())
            return problems;
    const auto declared = experimentOf(added, presets_);
    if (!declared) return declared.problems();
    followRecording(added, declared);
    return draftRunOf(added, presets_);
}

Problems NewRunFiles::copy(std::span<const RecordingCopy> recordings) {
    for (const auto& [from, to] : recordings) {
        if (std::error_code error; fs::exists(to, error))
            return {{to, "this file is in the way; move it elsewhere"}};
        made_.emplace_back(to);
        if (const Problems problems = copyWithoutAbsolutePaths(from, to); !problems.empty())
            return {{to, "the recording cannot be copied here: " + textOf(problems)}};
    }
    return {};
}

std::string NewRunFiles::linesOf(const LessonRun& run) const {
    const auto relative = [this](const std::string& file) {
        return fs::path(file).lexically_relative(folder_).string();
    };
    return "label: " + run.label + "\npreset: " + relative(run.preset) +
           "\nrecording: " + relative(run.recording) + (run.repeats ? "\n" : "\nrepeat: no\n");
}

std::string runNameFor(const std::string& label, const std::vector<std::string>& taken) {
    constexpr std::size_t kMaxLetters = 30;
    std::string stem;
    for (const unsigned char letter : label.substr(0, kMaxLetters)) {
        if (letter < 128 && std::isalnum(letter) != 0)
            stem += static_cast<char>(std::tolower(letter));
        else if (!stem.empty() && stem.back() != '_')
            stem += '_';
    }
    if (stem.ends_with('_')) stem.pop_back();
    if (stem.empty() || stem == "previous" || std::isdigit(static_cast<unsigned char>(stem.front())) != 0)
        stem.insert(0, stem.empty() ? "run" : "run_");
    std::string name = stem;
    for (int number = 2; std::ranges::contains(taken, name); ++number)
        name = stem + '_' + std::to_string(number);
    return name;
}

DraftRun draftRunOf(const LessonRun& run, const std::string& presets) {
    const Experiment settings = *experimentOf(run, presets);
    if (const auto recorded = readPageRecording(run.recording))
        return {run, settings, settings.metrics(recorded->report)};
    return {run, settings, settings.preview().value_or(RunPreview{{}, settings.metrics()}).metrics};
}

}  // namespace rondo
