#pragma once

#include <functional>
#include <string>

#include "engine/results/metrics.h"
#include "engine/training/checkpoint/checkpoint_files.h"
#include "engine/training/checkpoint/checkpoint_notes.h"
#include "engine/training/checkpoint/weights_file.h"

namespace rondo {

/// Writes a run's checkpoints so that a model that may be better is never destroyed.
///
/// - The file that the run finds gets a second name before it is replaced, so it also survives a crash.
/// - A resumed or finished checkpoint of the same task is only held under that name, until whyNotAsGood()
///   lets it go. Periodic checkpoints list the held ones, so that the next run decides if this one is killed.
/// - A diverged state goes beside an existing file. Divergence shows only some steps after the damage is
///   done, so the file that the run found is then put back.
///
/// Thread: one at a time; resumesFile() on any.
class CheckpointGuard {
  public:
    struct Run {
        const ModelSpec& model;
        TrainedWith data;
        /// Evaluates a checkpoint's model on this run's test set. Only the constructor calls it.
        FunctionRef<std::optional<TestScore>(const Checkpoint&)> score;
    };
    /// `hasDiverged` says whether the run has warned of divergence so far.
    CheckpointGuard(const CheckpointRule& rule, const Run& run, std::function<bool()> hasDiverged,
                    CheckpointFiles::Tell tell);

    /// True if the rule's file is the one that the run resumes.
    bool resumesFile() const { return resumesFile_; }
    /// Returns the file that has the checkpoint.
    Result<std::string> write(const std::string& file, const Checkpoint& checkpoint);
    /// Keeps the checkpoint that the rule's file has now for good. Returns its new name; empty if that fails.
    std::string keepCurrent(std::int64_t steps);
    /// Says that the latest write to the rule's file had the model that the run ends with.
    void markLastAsFinal() { hasWrittenFinal_ = true; }
    /// Call it after the last write.
    void conclude(const Report& report);

  private:
    /// The file that the run has found under the rule's name.
    struct Found {
        std::optional<std::int64_t> steps = {};  ///< empty if it is no checkpoint
        std::string whyKept = {};                ///< a clause, if no score can make it dispensable
        std::optional<TestScore> best = {};
        std::string keptAs = {};  ///< its second name, once it has one
        bool isKeptForGood = false;
    };

    void inspectFound(const Run& run);
    void keepUnfinished(const std::string& length);
    void takeOverHeld(const std::vector<HeldCheckpoint>& held);
    Problems secureFound();
    void announce(const HeldCheckpoint& held) const;
    Result<std::string> writeDiverged(const std::string& file, const Checkpoint& checkpoint);
    void restoreFound();

    const std::string file_;  ///< of the rule; empty if there is none
    const bool resumesFile_;
    const bool isPeriodic_;  ///< if not, the run decides right after its only write
    const Metric mainScore_;
    const std::function<bool()> hasDiverged_;
    const CheckpointFiles::Tell tell_;

    std::optional<Found> found_;  ///< empty if there is nothing to lose
    std::vector<HeldCheckpoint> held_;
    std::optional<std::int64_t> ownSteps_;  ///< set while the file holds a healthy state of this run
    bool hasWrittenFinal_ = false;
    std::string divergedFile_;  ///< has the latest diverged state that was meant for the file
};

}  // namespace rondo
