#pragma once

#include <optional>
#include <string>
#include <vector>

#include "engine/training/checkpoint/checkpoint.h"
#include "engine/training/checkpoint/test_score.h"

namespace rondo {

/// An earlier checkpoint that has a second name until a later model scores about as well.
struct HeldCheckpoint {
    std::string file;
    std::string checksum;  ///< so that no other file is ever dropped in its place
    std::optional<TestScore> best = {};
};

/// What a checkpoint's metadata says about the models that were under its name.
struct CheckpointNotes {
    /// Includes the checkpoint's own score. It is set only by a run that has evaluated its last model.
    std::optional<TestScore> best = {};
    /// The checkpoints about which the run had not decided yet. A run that resumes this one decides instead.
    std::vector<HeldCheckpoint> held = {};
};

/// Held checkpoints are stored without their folder.
CheckpointMetadata toMetadata(const CheckpointNotes& notes);

/// The notes in this checkpoint. Damaged entries are left out, and so is each held checkpoint whose name
/// newFileNameAtStep() would not give to `file`.
CheckpointNotes checkpointNotesIn(const std::string& file);

}  // namespace rondo
