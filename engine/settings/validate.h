#pragma once

#include <string>
#include <vector>

#include "engine/base/result.h"
#include "engine/model/resolved_run.h"

namespace rondo {

/// Checks the rules between settings; the limits of single settings are in engine/spec. A run
/// without problems can start, although missing files are only reported when the data is opened. Fast enough
/// for every keystroke.
Problems validate(const ResolvedRun& run);
/// Resolves the settings first, which reads the data's files.
Problems validate(const RunSpec& spec);
/// Checks that `fault` can be injected into this run at any time. Problems name it `where`.
Problems validate(const RunSpec& spec, const FaultSpec& fault, const std::string& where);

/// Why a run cannot have checkpoints; empty for every training run.
Problems savingProblems(const RunSpec& spec);

/// Settings changed so that they run on the machines of a room, whatever `run_on` was.
struct OnMachines {
    RunSpec spec;
    /// The settings that were removed: modelled devices and times, which real machines can't have.
    std::vector<std::string> leftOut;
};

/// Throws BadInput for settings that real machines can't run.
OnMachines onMachines(RunSpec spec);
/// For a class in which machines bring their own data. If the number of clients is the default, each worker
/// becomes one client. All of them then train in every round, unless `algorithm.fraction` was changed.
RunSpec withMachinesAsClients(RunSpec spec);
/// Removes the links and speeds of a cluster that only the simulator can provide, such as a simulated class.
/// Returns false if it is not such a cluster.
bool dropSharedNetwork(ClusterSpec& cluster);
/// For real machines, whose passes and codecs have costs of their own.
void resetSimulatedCosts(ClusterSpec& cluster);

/// The settings that need classes, if samples of this shape have none. validate() includes them.
Problems regressionProblems(const RunSpec& spec, const SampleShape& shape);

}  // namespace rondo
