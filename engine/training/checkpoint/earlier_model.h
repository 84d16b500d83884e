#pragma once

#include <span>
#include <string>

#include "engine/training/checkpoint/weights_file.h"

// Whether a run may replace the model or checkpoint that its output file already holds.

namespace rondo {

bool areFinite(std::span<const float> weights);

/// True for a regular file that is not empty. Replacing anything else loses nothing.
bool holdsWork(const std::string& file);

/// Gives a file a second name, under which it survives being replaced. Returns that name, or nothing if this
/// fails. On a file system without hard links, the file loses its first name.
std::string keepAs(const std::string& file, const std::string& name);

/// A free name for what `file` holds now: "model-earlier.safetensors".
std::string newNameForEarlier(const std::string& file);
/// Tells the user where the earlier file is. `why` is one of the clauses below.
std::string keptSentence(const std::string& file, const std::string& keptAs, const std::string& why);

/// True if a run of `model` on `data` trains the same architecture on the same data as the earlier one did.
/// The seeds may differ, in which case data from files is read again, with the earlier seed.
bool isSameTask(const ModelSpec& earlierModel, const TrainedWith& earlier, const ModelSpec& model,
                const TrainedWith& data);

/// Why the model of this run is a poor replacement for an earlier one, as a clause: "this run was stopped
/// early". Empty for a healthy run that finished. Divergence is left to the caller.
std::string whyPoorReplacement(const Report& report);

inline constexpr const char* kOtherTaskClause = "this run has another model or other data";

}  // namespace rondo
