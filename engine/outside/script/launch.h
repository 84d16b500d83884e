#pragma once

#include <functional>
#include <map>
#include <optional>
#include <span>
#include <stop_token>
#include <string>
#include <vector>

#include "engine/base/platform/landlock.h"
#include "engine/outside/outside_run.h"
#include "engine/outside/script/rank_request.h"
#include "engine/results/report.h"

namespace rondo {

/// A script to run on the simulated cluster. It runs with the user's rights, unless it is sandboxed.
struct ScriptLaunch {
    std::string script;
    std::vector<std::string> arguments = {};
    RunSpec spec = {};  ///< from scriptSpecFrom()
    /// If empty, $RONDO_PYTHON, or else the first python3 on the PATH that has PyTorch.
    std::string python = {};
    std::string folder = {};       ///< the working directory; if empty, this process's
    std::string shownSource = {};  ///< the file that a recording shows first, if it is not the script
    std::optional<double> maxSeconds = {};  ///< of wall-clock time, once PyTorch is imported
    std::int64_t maxBytes = 0;              ///< that each rank may allocate; 0 for no limit
    bool records = false;
    std::vector<std::string> wrapper =
        {};  ///< a command that starts Python as its child (exercise/sandbox.h)
    std::optional<platform::Confinement> confinement = {};  ///< instead of a wrapper

    std::stop_token stop = {};
    std::function<void(const std::string& line, bool isError)> onOutput = {};
    /// Gets a phrase a few times a second.
    std::function<void(const std::string& text)> onProgress = {};
};

struct ScriptOutcome {
    OutsideRun run;
    Report report;
    std::vector<RankRequest> targets;        ///< that the check of an exercise has set
    std::vector<RankRequest> exits;          ///< the last request of each rank that has exited
    double flops = 0;                        ///< of all ranks
    std::map<Rank, RankRequest> cases = {};  ///< the latest that a check has announced on each rank
};

/// Runs a script to its end, its first mistake or a stop. No process outlives the
/// call. Throws BadInput if the script cannot be read or there is no usable Python.
ScriptOutcome launchScript(const ScriptLaunch& launch);
/// Runs a script with each of `specs` instead of the launch's own, and imports PyTorch only once. It stops
/// after a run that did not finish, or when `onOutcome` returns false.
void launchScript(const ScriptLaunch& launch, std::span<const RunSpec> specs,
                  const std::function<bool(ScriptOutcome)>& onOutcome);

}  // namespace rondo
