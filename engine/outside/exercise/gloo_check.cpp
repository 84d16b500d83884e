#include "engine/outside/exercise/gloo_check.h"

#include <algorithm>

#include "engine/base/plain_number.h"
#include "engine/base/scratch_folder.h"
#include "engine/outside/script/python_choice.h"
#include "engine/outside/script/script_file.h"

namespace rondo {

GlooVerdict checkOnGloo(const ScriptLaunch& launch, std::int64_t ranks) {
    const double maxSeconds = std::max(60.0, launch.maxSeconds.value_or(0));
    const auto shouldStop = [&, began = steadyNow()] {
        return launch.stop.stop_requested() || secondsOf(steadyNow() - began) > maxSeconds;
    };
    if (launch.onProgress) launch.onProgress("Checking on real Gloo");
    try {
        // A sandbox lets the ranks write only to their working directory.
        const bool isSandboxed = !launch.wrapper.empty() || launch.confinement;
        const ScratchFolder stores("gloo", isSandboxed ? std::filesystem::path(launch.folder)
                                                       : std::filesystem::temp_directory_path());
        ScriptLaunch withTcp = launch;
        if (withTcp.confinement) withTcp.confinement->allowsTcp = true;
        std::vector<std::string> arguments{"--gloo", stores.path(), std::to_string(ranks),
                                           std::to_string(launch.maxBytes), launch.script};
        arguments.insert(arguments.end(), launch.arguments.begin(), launch.arguments.end());
        boost::json::object notebooks;
        if (const ScriptText solution = valueOrThrow(readScript(launch.shownSource)); solution.isNotebook)
            notebooks[launch.shownSource] = solution.code;
        // The simulated runs have already shown what the solution prints.
        const auto python = startPython(withTcp, arguments, {[](const std::string&, bool) {}, shouldStop},
                                        PythonProcess::Gpus::Hidden);
        RankRequest answer = python->exchange({{"notebooks", notebooks}}).back();
        if (answer.text.ends_with('.')) answer.text.pop_back();
        return {answer.action == RankRequest::Action::Fail, std::move(answer.text)};
    } catch (const ScriptInterrupted&) {
        return {false, "it did not finish within " + plainNumber(maxSeconds) + " s"};
    } catch (const std::exception& error) {
        return {false, error.what()};
    }
}

}  // namespace rondo
