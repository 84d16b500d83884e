#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "engine/outside/script/launch.h"

namespace rondo {

/// Runs submissions without a network and without the grader's files or environment: under bubblewrap, or
/// with Landlock where bubblewrap gets no namespaces. They see only the system, Rondo's Python package, the
/// Python that runs them and the exercise, all read-only.
class Sandbox {
  public:
    /// Protects nothing.
    Sandbox() = default;
    /// Tries it once with the Python of `launch`, so that no submission can influence which kind is used.
    /// `hidden` are files and folders that must not be readable, wherever they are. Throws BadInput if there
    /// is no usable Python or no sandbox, and ScriptInterrupted.
    Sandbox(const ScriptLaunch& launch, const std::string& exerciseFolder, std::vector<std::string> hidden);

    /// `launch` inside the sandbox, where it can also read `ownFiles` and write to its working directory.
    ScriptLaunch around(ScriptLaunch launch, const std::string& ownFiles) const;

  private:
    enum class Kind : std::uint8_t { None, Bubblewrap, Landlock };

    void findVisiblePaths(const ScriptLaunch& launch, const std::string& exerciseFolder);
    /// Returns why this kind cannot run here, as a clause; empty if it can.
    std::string tryKind(Kind kind, const ScriptLaunch& launch);

    Kind kind_ = Kind::None;
    std::string python_, bubblewrap_;
    std::vector<std::string> visible_, hidden_;
};

}  // namespace rondo
