#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "engine/base/clock.h"
#include "engine/model/model_plan.h"
#include "engine/results/worker_numbers.h"
#include "engine/training/checkpoint/checkpoint.h"

namespace rondo {

/// Why a run with these settings and this model can't continue from a checkpoint: each problem names a
/// setting and both values; empty: it can. Settings that may change: name, where it runs, cluster, faults,
/// stop conditions, evaluations, the learning rate, the compression and the like. The number of workers may
/// change where all have the same whole model and share the data: not in gossip, and not for a model in
/// parts.
Problems resumeProblems(const Checkpoint& checkpoint, const RunSpec& spec, const ModelPlan& model);
/// The same by the settings alone, before the data is read. The data's paths may change:
/// changedDataProblems() compares its fingerprint instead, if the checkpoint has one.
Problems resumeProblems(const Checkpoint& checkpoint, const RunSpec& spec);

/// A setting that differs from the checkpoint's.
struct SettingChange {
    std::string path;
    std::string before, now;  ///< short enough for a sentence: "0.01", "top_k" or "not set"
    std::string assignment;   ///< for --set
};
/// All differences apart from the name and the data's paths.
std::vector<SettingChange> changedSettings(const Checkpoint& checkpoint, const RunSpec& spec);
/// The same without the stop conditions and the evaluations, which have no effect on a step.
std::vector<SettingChange> changedTrainingSettings(const Checkpoint& checkpoint, const RunSpec& spec);
/// The paths of the data that now name another place.
std::vector<SettingChange> movedData(const Checkpoint& checkpoint, const RunSpec& spec);

/// The part of the checkpoint that a run with these settings may replay its timing up to: the checkpoint
/// itself, or the `moment` of an SSP run whose settings are unchanged. Null if there is none.
const Checkpoint* replayStartOf(const Checkpoint& checkpoint, const RunSpec& spec);
/// That part if there is one, and otherwise the checkpoint.
const Checkpoint& startOf(const Checkpoint& checkpoint, const RunSpec& spec);

/// False if a run with the settings `now` must begin its compression afresh, without the error feedback and
/// other state that a run with `before` has left.
bool keepsCompressionState(const RunSpec& before, const RunSpec& now);
void dropCompressionState(RankState& state);
void dropCompressionState(RankStates& states);

/// Says how the data differs from the data that the checkpoint was trained on; empty if it is the same.
Problems changedDataProblems(const Checkpoint& checkpoint, const DataSchema& now);

// What a resumed run takes from the progress in its checkpoint.

/// When the first step of any rank began and the last one ended, on the run's clock.
struct StepTimes {
    Picoseconds began{0}, ended{0};
};
StepTimes stepTimes(const RunProgress& progress);

/// The condition of `spec` on the accuracy or the time that the run had met by the checkpoint, as a clause;
/// empty if there is none.
std::string metStopCondition(const Checkpoint& checkpoint, const RunSpec& spec);
/// True if the checkpoint's run had met one of its own stop conditions.
bool hasFinished(const Checkpoint& checkpoint);

/// The workers keep their numbers, unless the run resumes with more or fewer of them.
WorkerNumbers numbersToResume(const Checkpoint& checkpoint, int workers);

/// A fault of one of the checkpoint's generations, with the ranks that its states have. None if its worker or
/// peer has left since.
std::optional<FaultHappened> withRanksOf(const Checkpoint& checkpoint, const WorldFigures& world,
                                         FaultHappened fault);
/// All such faults that struck before the checkpoint.
std::vector<FaultHappened> faultsOf(const Checkpoint& checkpoint);

/// Whether a world of so many ranks continues the checkpoint's last world, each rank in its place.
bool continuesWorld(const Checkpoint& checkpoint, int workers, int servers);

/// The figures that a rank of the new world starts with: all of its rank's where it continues the last world;
/// else, for a worker, only when the steps before began and ended.
RankFigures figuresBefore(const Checkpoint& checkpoint, int workers, int servers, Rank rank);
/// The figures of finished worlds: without the last one if the new world continues it.
std::vector<WorldFigures> worldsBefore(const Checkpoint& checkpoint, int workers, int servers);

/// The newest weights of the whole model where servers have them: their shards, joined, behind the weights of
/// frozen layers, which only workers have. Empty for modelled weights.
std::vector<float> weightsOfServers(const RankStates& states);

/// The state that a rank starts with. In a new world a worker that the last world had keeps its own, any
/// other gets the common state; with servers, the weights are theirs.
RankState stateFor(const Checkpoint& checkpoint, int workers, int servers, Rank rank);

}  // namespace rondo
