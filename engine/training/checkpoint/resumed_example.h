#pragma once

#include <optional>
#include <string>
#include <vector>

#include "engine/training/checkpoint/checkpoint.h"

namespace rondo {

struct ResumedExample {
    RunSpec spec;
    std::string note;  ///< tells the user how the settings differ from the example's
};

/// The settings with which the built-in example in `file` resumes its checkpoint: the checkpoint's own, after
/// the user's `assignments` (as for --set). The example decides where it runs, and when a finished run stops
/// next. Empty for any other file or checkpoint, and if the example has those settings anyway.
std::optional<ResumedExample> resumedExample(const Checkpoint& checkpoint, const std::string& file,
                                             const std::vector<std::string>& assignments);
/// The same for the built-in example whose settings have this `name`, and which the user has `edited`.
std::optional<ResumedExample> resumedEditedExample(const Checkpoint& checkpoint, const std::string& name,
                                                   const RunSpec& edited);

}  // namespace rondo
