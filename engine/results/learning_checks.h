#pragma once

#include <string>
#include <vector>

#include "engine/results/report.h"
#include "engine/results/run_remedy.h"

namespace rondo {

bool isAttacked(const RunSpec& spec);
/// True if several workers add their gradients without dividing by their number.
bool sumsGradients(const RunSpec& spec);
/// Changes that revert the settings known to keep a model from learning. They may be invalid.
std::vector<RunRemedy> learningCandidates(const RunSpec& spec);

/// Says so if a run ended with a test accuracy at chance level, or at that of the most frequent class. Empty
/// for any other run, and for one of only a few steps.
std::vector<std::string> noLearningSentences(const Report& report);
/// True if the run is so short that this may be why it learnt nothing, and no setting is a likelier reason.
bool isTooShortToLearn(const Report& report);

}  // namespace rondo
