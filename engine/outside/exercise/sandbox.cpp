#include "engine/outside/exercise/sandbox.h"

#include <algorithm>
#include <cstdlib>
#include <span>
#include <sstream>

#include "engine/base/platform/bubblewrap.h"
#include "engine/base/resources.h"
#include "engine/base/scratch_folder.h"
#include "engine/outside/script/python_choice.h"

namespace rondo {

namespace {

using platform::liesIn;

/// The interpreter, and then every file and folder that it needs. Throws BadInput if it does not start.
std::vector<std::string> pathsOfPython(const ScriptLaunch& launch, std::string& firstError) {
    const auto keepError = [&](const std::string& line, bool isError) {
        if (isError && firstError.empty()) firstError = line;
    };
    const auto python =
        startPython(launch, {"--paths"}, {keepError, [&] { return launch.stop.stop_requested(); }},
                    PythonProcess::Gpus::Hidden);
    std::istringstream lines(python->exchange({}).back().text);
    std::vector<std::string> paths;
    for (std::string line; std::getline(lines, line);) paths.push_back(line);
    return paths;
}

}  // namespace

Sandbox::Sandbox(const ScriptLaunch& launch, const std::string& exerciseFolder,
                 const std::vector<std::string>& hidden) {
    const std::vector<std::string> programs = executablesNamed("bwrap");
    if (programs.empty()) {
        whyUnavailable_ = "bubblewrap is not installed";
        return;
    }
    if (std::ranges::any_of(hidden, [&](const std::string& path) {
            return liesIn(path, exerciseFolder) && liesIn(exerciseFolder, path);
        })) {
        whyUnavailable_ = "the submissions are in the exercise's own folder";
        return;
    }
    std::vector<std::string> visible = platform::systemPaths();
    visible.insert(visible.end(), {normalPath(resourcesFolder() + "/python"), normalPath(exerciseFolder)});
    std::string error;
    try {
        const std::vector<std::string> paths = pathsOfPython(launch, error);
        python_ = paths.at(0);
        const char* home = std::getenv("HOME");
        // PYTHONPATH may name the home folder, or the one with the submissions.
        for (const std::string& path : std::span(paths).subspan(1)) {
            const auto holds = [&](const std::string& other) { return liesIn(other, path); };
            const auto covers = [&](const std::string& folder) {
                return path == folder || path.starts_with(folder + '/');
            };
            if (!(home && holds(home)) && std::ranges::none_of(hidden, holds) &&
                std::ranges::none_of(visible, covers))
                visible.push_back(path);
        }
        program_ = platform::isolatingCommand(programs.front());
        mounts_ = platform::mountsFor(visible, hidden);
        const ScratchFolder empty("sandbox");
        ScriptLaunch trial = launch;
        trial.folder = empty.path();
        error.clear();
        pathsOfPython(around(trial, empty.path()), error);
    } catch (const ScriptInterrupted&) {
        whyUnavailable_ = "the grading was stopped";
    } catch (const BadInput&) {
        if (program_.empty()) throw;
        whyUnavailable_ = error.starts_with("bwrap: ")
                              ? "bubblewrap cannot run here (" + error.substr(error.find(' ') + 1) + ')'
                              : "this Python cannot import PyTorch under bubblewrap";
    }
}

ScriptLaunch Sandbox::around(ScriptLaunch launch, const std::string& ownFiles) const {
    if (!whyUnavailable_.empty()) return launch;
    launch.python = python_;
    std::vector<std::string>& command = launch.wrapper = program_;
    command.insert(command.end(), {"--tmpfs", "/tmp"});
    command.insert(command.end(), mounts_.begin(), mounts_.end());
    command.insert(command.end(), {"--ro-bind", ownFiles, ownFiles, "--bind", launch.folder, launch.folder,
                                   "--chdir", launch.folder, "--remount-ro", "/", "--"});
    return launch;
}

}  // namespace rondo
