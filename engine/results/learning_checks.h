#pragma once

#include <optional>
#include <string>
#include <vector>

#include "engine/results/metrics.h"
#include "engine/results/report.h"
#include "engine/results/suspects/learning_suspects.h"

namespace rondo {

/// The judged score (metrics.h) of a model that has not learnt.
double scoreOfGuessing(const Report& report);
/// True unless the parts of the data are known to differ by more than chance.
bool looksIid(const RunSpec& spec, const std::optional<DataSkew>& skew);

/// Says so if a run ended with a test accuracy at chance level, or at that of the most frequent class. Empty
/// for any other run, and for one of only a few steps.
std::vector<std::string> noLearningSentences(const Report& report);
/// True if the run is so short that this may be why it learnt nothing, and no setting is a likelier reason.
bool isTooShortToLearn(const Report& report);

/// What went wrong in the course of a run that learnt something.
struct PoorLearning {
    std::string headline, sentence;
};
/// Set if the accuracy fell while the loss rose, if it swung widely, or if a run with suspects learnt little.
std::optional<PoorLearning> poorLearningOf(const Report& report);

/// True if the training loss stayed low and the test loss far above it, and no setting is suspect.
bool failsToGeneralise(const Report& report);

/// A difference of two scores: "12 points" of accuracy, or "0.12" of R² or AUC.
std::string pointsText(double difference, Metric mainScore);
/// "A gradient was 7 updates old on average."; empty if none was stale.
std::string stalenessSentence(const Report& report);
/// "The suspects are stale gradients and the learning rate."
std::string suspectsSentence(const RunSpec& spec, const std::optional<DataSkew>& skew, bool hidesAttack);

}  // namespace rondo
