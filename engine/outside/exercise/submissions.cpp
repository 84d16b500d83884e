#include "engine/outside/exercise/submissions.h"

#include <algorithm>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <map>
#include <tuple>

#include "engine/base/scope_exit.h"
#include "engine/base/typed_input.h"
#include "engine/data/file_tree.h"
#include "engine/outside/exercise/exercise_check.h"
#include "engine/outside/script/script_file.h"

namespace rondo {

namespace {

namespace fs = std::filesystem;

bool isZipArchive(const fs::path& path) {
    return sameName(path.extension().string(), ".zip");
}

bool isHiddenEntry(const std::string& name) {
    return name.starts_with('.') || name.starts_with("__");
}

bool isSystemEntry(const std::string& name) {
    return name.starts_with("._") || (name.starts_with('.') && scriptStem(name).empty()) ||
           name == "__MACOSX" || name == "__pycache__" || name == "__init__.py" || name == "Thumbs.db" ||
           name == "desktop.ini";
}

/// The file that is named like the starter, or else the only script or archive, at any depth. A .py file is
/// preferred to a notebook.
std::string solutionWithin(const Exercise& exercise, const fs::path& folder) {
    enum Preference : std::uint8_t { NamedScript, NamedOther, Script, Other, Archive };
    std::map<Preference, std::vector<std::string>> candidates;
    std::error_code error;
    for (fs::recursive_directory_iterator entry(folder, error); entry != fs::end(entry);
         entry.increment(error)) {
        const fs::path& path = entry->path();
        const std::string stem = scriptStem(path.filename());
        const bool isScript = sameName(path.extension().string(), ".py");
        if (isHiddenEntry(path.filename()))
            entry.disable_recursion_pending();
        else if (isZipArchive(path))
            candidates[Archive].push_back(path);
        else if (path.filename() == solutionFileOf(exercise, {}))
            candidates[NamedScript].push_back(path);
        else if (!stem.empty())
            candidates[sameName(stem, exercise.name) ? NamedOther
                       : isScript                    ? Script
                                                     : Other]
                .push_back(path);
    }
    return !candidates.empty() && candidates.begin()->second.size() == 1 ? candidates.begin()->second.front()
                                                                         : "";
}

/// Writes an archive's scripts and notebooks into `folder`. Throws BadInput.
void unpackScripts(const std::string& archive, const fs::path& folder) {
    constexpr std::size_t kMaxEntries = 2000, kMaxBytes = 50'000'000;
    const auto files = filesInZip(archive);
    std::size_t entries = 0, bytes = 0;
    std::vector<std::pair<std::string, fs::path>> waiting{{archive, folder}};
    while (!waiting.empty()) {
        const auto [from, to] = waiting.back();
        waiting.pop_back();
        std::error_code error;
        fs::create_directory(to, error);
        for (const FileTree::Entry& entry : valueOrThrow(files->list(from))) {
            if (entry.name.starts_with('.') || isSystemEntry(entry.name)) continue;  // ".." too
            if (entry.isFolder) waiting.emplace_back(entry.path, to / entry.name);
            if (!entry.isFolder && !scriptStem(entry.name).empty()) {
                const std::string content = valueOrThrow(files->read(entry.path, kMaxBytes - bytes + 1));
                bytes += content.size();
                std::ofstream(to / entry.name, std::ios::binary) << content;
            }
            if (++entries > kMaxEntries || bytes > kMaxBytes)
                throw BadInput(Problem{archive,
                                       "has more than 2,000 entries or 50 MB of code; unpack it and "
                                       "keep only the solution"});
        }
    }
}

/// The script to check. Throws BadInput, whose text is the feedback.
std::string scriptToGrade(const Exercise& exercise, std::string file, const fs::path& scratch) {
    if (isZipArchive(file)) {
        unpackScripts(file, scratch);
        file = solutionWithin(exercise, scratch);
    }
    if (file.empty())
        throw BadInput(
            Problem{"", "The folder or archive needs exactly one Python file or notebook, or one named " +
                            solutionFileOf(exercise, {}) + '.'});
    if (scriptStem(fs::path(file).filename()).empty())
        throw BadInput(
            Problem{"", fs::path(file).filename().string() +
                            " was not checked, because it is not a Python file, notebook or zip archive."});
    valueOrThrow(readScript(file));
    return file;
}

}  // namespace

Result<std::vector<Submission>> submissionsIn(const Exercise& exercise, const std::string& folder,
                                              const std::string& ignored) {
    std::vector<Submission> all;
    std::map<std::string, int> namesakes;
    bool anyIsCheckable = false;
    std::error_code error, unknown;
    for (const auto& entry : fs::directory_iterator(folder, error)) {
        const fs::path& path = entry.path();
        if (isSystemEntry(path.filename()) || fs::equivalent(path, ignored, unknown)) continue;
        const bool isFolder = entry.is_directory(unknown);
        const std::string stem = isFolder             ? path.filename().string()
                                 : isZipArchive(path) ? path.stem().string()
                                                      : scriptStem(path.filename());
        anyIsCheckable = anyIsCheckable || !stem.empty();
        all.push_back({stem.empty() ? path.filename().string() : stem,
                       isFolder ? solutionWithin(exercise, path) : path.string()});
        ++namesakes[all.back().student];
    }
    if (error) return Problem{folder, error.message()};
    if (!anyIsCheckable)
        return Problem{
            folder,
            "no submissions; expected a Python file, notebook, zip archive or subfolder for each student"};
    for (Submission& submission : all) {
        const fs::path file = submission.file;
        const bool isOwnEntry = fs::equivalent(file.parent_path(), folder, unknown);
        if (namesakes[submission.student] > 1 && isOwnEntry && file.extension() != ".py")
            submission.student = file.filename();
    }
    std::ranges::sort(all, {}, [](const Submission& one) { return std::tie(one.student, one.file); });
    return all;
}

ExerciseCheck gradeSubmission(const Exercise& exercise, ScriptLaunch launch) {
    std::string scratch = fs::temp_directory_path() / "rondo-grade-XXXXXX";
    if (!::mkdtemp(scratch.data())) throw std::system_error(errno, std::generic_category(), scratch);
    const ScopeExit removeFolder([&] {
        std::error_code ignored;
        fs::remove_all(scratch, ignored);
    });
    try {
        launch.script = scriptToGrade(exercise, launch.script, fs::path(scratch) / "unpacked");
    } catch (const BadInput& bad) {
        return {.exercise = exercise.name, .feedback = bad.what(), .graded = true};
    }
    launch.folder = scratch;
    launch.onOutput = {};
    launch.onProgress = {};
    return checkSolution(exercise, launch).check;
}

}  // namespace rondo
