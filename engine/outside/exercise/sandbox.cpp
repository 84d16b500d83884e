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

[[noreturn]] void refuseGrading(const std::string& reason, const std::string& remedy) {
    throw BadInput(Problem{"", "The submissions cannot run in a sandbox, because " + reason + ". " + remedy +
                                   ", or pass --no-sandbox to let them read and change your files."});
}

}  // namespace

Sandbox::Sandbox(const ScriptLaunch& launch, const std::string& exerciseFolder,
                 std::vector<std::string> hidden)
    : hidden_(std::move(hidden)) {
    if (std::ranges::any_of(hidden_, [&](const std::string& path) {
            return liesIn(path, exerciseFolder) && liesIn(exerciseFolder, path);
        }))
        refuseGrading("they are in the exercise's own folder", "Move them to another folder");
    findVisiblePaths(launch, exerciseFolder);
    if (const std::vector<std::string> programs = executablesNamed("bwrap"); !programs.empty())
        bubblewrap_ = programs.front();
    const std::string whyNoBubblewrap =
        bubblewrap_.empty() ? "bubblewrap is not installed" : tryKind(Kind::Bubblewrap, launch);
    if (whyNoBubblewrap.empty()) return;
    const std::string whyNoLandlock =
        platform::hasLandlock() ? tryKind(Kind::Landlock, launch) : "this kernel has no Landlock";
    if (!whyNoLandlock.empty())
        refuseGrading(whyNoBubblewrap + ", and " + whyNoLandlock, "Grade them on another computer");
}

void Sandbox::findVisiblePaths(const ScriptLaunch& launch, const std::string& exerciseFolder) {
    visible_ = platform::systemPaths();
    visible_.insert(visible_.end(), {normalPath(resourcesFolder() + "/python"), normalPath(exerciseFolder)});
    std::string error;
    const std::vector<std::string> paths = pathsOfPython(launch, error);
    python_ = paths.at(0);
    const char* home = std::getenv("HOME");
    // PYTHONPATH may name the home folder, or the one with the submissions.
    for (const std::string& path : std::span(paths).subspan(1)) {
        const auto holds = [&](const std::string& other) { return liesIn(other, path); };
        const auto covers = [&](const std::string& folder) {
            return path == folder || path.starts_with(folder + '/');
        };
        if (!(home && holds(home)) && std::ranges::none_of(hidden_, holds) &&
            std::ranges::none_of(visible_, covers))
            visible_.push_back(path);
    }
}

std::string Sandbox::tryKind(Kind kind, const ScriptLaunch& launch) {
    kind_ = kind;
    const ScratchFolder empty("sandbox");
    ScriptLaunch trial = launch;
    trial.folder = empty.path();
    std::string error;
    try {
        pathsOfPython(around(trial, empty.path()), error);
        return {};
    } catch (const BadInput&) {
        if (kind == Kind::Landlock) return "this Python cannot import PyTorch under Landlock";
        if (!error.starts_with("bwrap: ")) return "this Python cannot import PyTorch under bubblewrap";
        return "bubblewrap cannot run here (" + error.substr(error.find(' ') + 1) + ')';
    }
}

ScriptLaunch Sandbox::around(ScriptLaunch launch, const std::string& ownFiles) const {
    if (kind_ == Kind::None) return launch;
    launch.python = python_;
    if (kind_ == Kind::Landlock) {
        launch.confinement = {visible_, hidden_, launch.folder};
        launch.confinement->readable.push_back(ownFiles);
        return launch;
    }
    std::vector<std::string>& command = launch.wrapper = platform::isolatingCommand(bubblewrap_);
    command.insert(command.end(), {"--tmpfs", "/tmp"});
    command.append_range(platform::mountsFor(visible_, hidden_));
    command.insert(command.end(), {"--ro-bind", ownFiles, ownFiles, "--bind", launch.folder, launch.folder,
                                   "--chdir", launch.folder, "--remount-ro", "/", "--"});
    return launch;
}

}  // namespace rondo
