#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "engine/data/schema.h"
#include "engine/training/branch/branch.h"

namespace rondo {

/// The steps that a branch will share with its parent.
struct RunPast {
    Lineage lineage;  ///< of the run that made the last of these steps
    /// The faults that were injected while it ran, as planned faults. Kills are left out: a run either ends
    /// with one or changes its workers.
    std::vector<FaultSpec> injected = {};
    /// The recorded events that belong to these steps (isOfPast); empty for settings that have not run.
    std::vector<Event> events = {};
    std::optional<Nanoseconds> firstStepBegan = {};
    std::optional<DataSchema> schema = {};  ///< of its data, if the recording has a report
    TargetKind target = TargetKind::Auto;   ///< as the recorded run read its label
};

/// True for the events that a branch at `step` takes over: losses, evaluations and warnings of divergence.
bool isOfPast(const Event& event, std::int64_t step);

/// The first `step` steps of the last run in a recording. Refuses a step that the recording doesn't have, and
/// a past that cannot be recomputed. Time: about a second for a million events.
Result<RunPast> readPast(const std::string& file, std::int64_t step);

/// Everything that is needed to run a branch.
struct BranchPlan {
    RunPast past;
    std::vector<Fork> forks;  ///< those of the parent, then the branch's own, whose time is not known yet
    RunSpec spec;
};
/// The branch keeps the injected faults, so that it differs from its parent only by the choice.
Result<BranchPlan> planBranch(RunPast past, BranchChoice choice);

}  // namespace rondo
