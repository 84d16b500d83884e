#pragma once

#include <string>
#include <vector>

#include "engine/outside/script/launch.h"

namespace rondo {

/// Runs submissions under bubblewrap, without a network and without the grader's files or environment. They
/// see only the system, Rondo's Python package, the Python that runs them and the exercise, all read-only.
class Sandbox {
  public:
    /// Tries it once with the Python of `launch`, so that no submission can influence whether it is used.
    /// `hidden` are files and folders that must not be visible, wherever they are. Throws BadInput if there
    /// is no usable Python.
    Sandbox(const ScriptLaunch& launch, const std::string& exerciseFolder,
            const std::vector<std::string>& hidden);

    /// Why it cannot run on this computer, as a clause; empty if it can.
    const std::string& whyUnavailable() const { return whyUnavailable_; }

    /// `launch` inside the sandbox, where it can also read `ownFiles` and write to its working directory.
    /// Unchanged if the sandbox is unavailable.
    ScriptLaunch around(ScriptLaunch launch, const std::string& ownFiles) const;

  private:
    std::string python_, whyUnavailable_;
    std::vector<std::string> program_, mounts_;
};

}  // namespace rondo
