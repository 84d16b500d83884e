#pragma once

#include <memory>

#include "engine/outside/script/launch.h"
#include "engine/outside/script/python_process.h"

namespace rondo {

std::string normalPath(const std::string& path);
/// The executables of this name on the PATH, or the one at this path.
std::vector<std::string> executablesNamed(const std::string& name);

/// Starts rondo_launch.py with these arguments, in the first Python of the launch that has PyTorch. Throws
/// BadInput if there is none, and ScriptInterrupted.
std::unique_ptr<PythonProcess> startPython(const ScriptLaunch& launch,
                                           const std::vector<std::string>& arguments,
                                           const PythonProcess::Listener& listener, PythonProcess::Gpus gpus);

}  // namespace rondo
