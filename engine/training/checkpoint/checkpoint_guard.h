#pragma once

#include <fstream>
#include <functional>
#include <string>

#include "engine/training/checkpoint/checkpoint_files.h"
#include "engine/training/checkpoint/weights_file.h"

namespace rondo {

/// Writes a run's checkpoints so that a bad run never destroys a good one.
///
/// - A diverged state goes beside an existing file.
/// - Divergence shows only some steps after the damage is done. The checkpoint from before the run therefore
///   stays open, and is put back if the run diverges.
/// - That checkpoint is given up only for a healthy run that has resumed it, or that has finished with the
///   same model and data. Otherwise it is kept under another name.
///
/// Thread: one at a time; resumesFile() on any.
class CheckpointGuard {
  public:
    /// `hasDiverged` says whether the run has warned of divergence so far.
    CheckpointGuard(const CheckpointRule& rule, const ModelSpec& model, const TrainedWith& data,
                    std::function<bool()> hasDiverged, CheckpointFiles::Tell tell);

    /// True if the rule's file is the one that the run resumes.
    bool resumesFile() const { return resumesFile_; }
    /// Returns the file that has the checkpoint.
    Result<std::string> write(const std::string& file, const Checkpoint& checkpoint);
    /// Call it after the last write. `resumedSteps` are those of the checkpoint that the run began with.
    void conclude(const Report& report, std::int64_t resumedSteps);

  private:
    void inspectEarlier(const ModelSpec& model, const TrainedWith& data);
    Result<std::string> writeDiverged(const std::string& file, const Checkpoint& checkpoint);
    Problems copyEarlierTo(const std::string& file);
    void restoreEarlier();

    const std::string file_;  ///< of the rule; empty if there is none
    const bool resumesFile_;
    const std::function<bool()> hasDiverged_;
    const CheckpointFiles::Tell tell_;

    std::ifstream earlier_;  ///< the file from before the run; closed if there is none to lose
    std::optional<std::int64_t> earlierSteps_;  ///< empty if it is no checkpoint, or the resumed one
    bool isSameTask_ = false;
    bool isKeptForGood_ = false;            ///< the user already knows its second name
    std::string keptAs_;                    ///< its second name
    std::optional<std::int64_t> ownSteps_;  ///< set while the file holds a healthy state of this run
    std::string divergedFile_;              ///< has the latest diverged state that was meant for the file
};

}  // namespace rondo
