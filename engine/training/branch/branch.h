#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <vector>

#include "engine/base/result.h"
#include "engine/events/event.h"
#include "engine/results/worker_numbers.h"
#include "engine/spec/run_spec.h"

namespace rondo {

// A branch is a run that shares its first steps with another run, its parent, and continues with other
// settings. Nothing here reads a recording or trains; training/coordinator/branch_run.h does.

/// Where a run left its parent.
struct Fork {
    std::int64_t step = 0;         ///< the number of steps that both share
    double seconds = 0;            ///< run time at the end of these steps
    RunSpec parent;                ///< its settings, including the faults that were injected while it ran
    std::int64_t parentBegun = 0;  ///< RunStarted::unixMilliseconds of the parent; 0 if unknown
    std::vector<std::int64_t> killed = {};  ///< the parent's ranks that the branch continues without
    std::vector<std::int32_t> parentNumbers =
        {};  ///< as for WorkerNumbers; they follow from the earlier forks

    std::int32_t numberOf(std::int64_t rank) const;  ///< of a worker of the parent
    bool operator==(const Fork&) const = default;
};
RunBranched eventOf(const Fork& fork);
/// The forks that can be read, in ascending order of their steps.
std::vector<Fork> forksOf(std::span<const RunBranched> events);

/// A run and its ancestors.
struct Lineage {
    std::vector<Fork> forks;
    RunSpec spec;
    std::int64_t begun = 0;  ///< RunStarted::unixMilliseconds, which identifies the run

    /// The run that made the last of the first `steps` steps: this one, or one of its ancestors.
    Lineage upTo(std::int64_t steps) const;
    /// Those of its workers, which have kept them through all forks.
    WorkerNumbers numbers() const;
};
/// The number of steps that two different runs share; 0 if they are not related.
std::int64_t commonSteps(const Lineage& a, const Lineage& b);

/// Why no run with these settings can be branched from its recording; empty if one can.
std::string whyNoBranch(const RunSpec& spec);
/// Why a run with these settings cannot continue without one of its workers; empty if it can.
std::string whyNoKill(const RunSpec& spec);

/// The settings of the survivors, which get new ranks as in elastic training. Their overrides, faults, edges
/// and data stay with them.
RunSpec withoutWorkers(RunSpec spec, std::vector<std::int64_t> killed);

/// What sets a branch apart from its parent.
struct BranchChoice {
    std::int64_t step = 0;
    RunSpec spec;  ///< the parent's settings with the changes, in the parent's numbering of workers
    std::vector<std::int64_t> killed = {};  ///< ranks, or clients in a federated run
};
/// The validated settings of the branch. Problems name the setting, or "kill", and give the reason.
Result<RunSpec> branchSettings(const RunSpec& parent, const BranchChoice& choice);

/// BranchReport::changes of a run with these settings: "kill=2", then assignments as for --set.
std::vector<std::string> changesAt(const Fork& fork, const RunSpec& spec);

}  // namespace rondo
