#pragma once

#include <string>

#include "engine/training/coordinator/training_run.h"

// Saving the model that a run has ended with.

namespace rondo::cli {

/// Writes it as weights, or in the form that the file's name asks for (model_file.h).
Problems writeModel(const std::string& file, const TrainingResult& result);

/// The same, but a good model in `file` survives. The model of a run that failed or diverged goes beside it.
/// The earlier file gets another name unless this run's model is known to score about as well on the same
/// task. Returns a sentence that tells the user so; it is empty if nothing needs telling.
Result<std::string> writeModelSafely(const std::string& file, const TrainingResult& result);

/// Makes the run save its last weights in `file` before it ends, unless it has none or they are not finite.
/// They lack the activation ranges, which can take seconds to measure. Does nothing if `file` is empty.
void keepLastWeights(TrainingOptions& options, const std::string& file);

}  // namespace rondo::cli
