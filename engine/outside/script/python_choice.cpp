#include "engine/outside/script/python_choice.h"

#include <unistd.h>

#include <cstdlib>
#include <filesystem>
#include <set>
#include <sstream>

#include "engine/base/resources.h"
#include "engine/base/result.h"

namespace rondo {

namespace {

/// Empty if this Python can run scripts.
std::string whyUnusable(PythonProcess& python) {
    try {
        return python.receive().back().text;
    } catch (const std::runtime_error&) {
        return "does not work as Python 3";
    }
}

}  // namespace

std::string normalPath(const std::string& path) {
    return std::filesystem::absolute(path).lexically_normal().string();
}

std::vector<std::string> executablesNamed(const std::string& name) {
    const char* path = std::getenv("PATH");
    std::istringstream folders(name.find('/') != std::string::npos ? "." : path ? path : "/usr/bin");
    std::vector<std::string> found;
    std::set<std::filesystem::path> seen;
    std::error_code error;
    for (std::string folder; std::getline(folders, folder, ':');) {
        const std::string file = normalPath(std::filesystem::path(folder) / name);
        if (::access(file.c_str(), X_OK) == 0 && std::filesystem::is_regular_file(file, error) &&
            seen.insert(std::filesystem::canonical(folder, error)).second)
            found.push_back(file);
    }
    return found;
}

std::unique_ptr<PythonProcess> startPython(const ScriptLaunch& launch,
                                           const std::vector<std::string>& arguments,
                                           const PythonProcess::Listener& listener,
                                           PythonProcess::Gpus gpus) {
    const std::string entry = resourcesFolder() + "/python/rondo_launch.py";
    if (!std::filesystem::exists(entry))
        throw BadInput(Problem{entry, "this file is missing; reinstall Rondo"});
    const char* fromEnvironment = std::getenv("RONDO_PYTHON");
    const std::string chosen = launch.python.empty() && fromEnvironment ? fromEnvironment : launch.python;
    const std::string name = chosen.empty() ? "python3" : chosen;
    std::string reasons;
    for (const std::string& program : executablesNamed(name)) {
        std::vector<std::string> command = launch.wrapper;
        command.insert(command.end(), {program, normalPath(entry)});
        command.insert(command.end(), arguments.begin(), arguments.end());
        auto python = std::make_unique<PythonProcess>(std::move(command), launch.folder, listener, gpus,
                                                      launch.confinement);
        if (!launch.wrapper.empty()) python->markAsWrapped();
        const std::string reason = whyUnusable(*python);
        if (reason.empty()) return python;
        reasons.append(program).append(" ").append(reason).append(". ");
    }
    throw BadInput(Problem{
        "", (reasons.empty() ? name + " was not found. " : reasons) +
                "Scripts need Python with PyTorch: run `sudo apt install python3-torch` or `pip install "
                "torch`, or choose another Python with --python or the environment variable RONDO_PYTHON."});
}

}  // namespace rondo
