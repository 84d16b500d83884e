#pragma once

#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "engine/spec/run_spec.h"

// The settings that can keep a model from learning, and the changes that may help.

namespace rondo {

/// A change of the settings that leaves the number of training samples as it is.
struct LearningChange {
    std::string label;  ///< as a run with it is called: "Synchronous updates"
    std::string title;  ///< as advice: "Use synchronous updates"; empty if it is not the user's to choose
    std::function<void(RunSpec&)> edit;
};

struct Suspect {
    std::string_view kind;  ///< as in a report's `explanation.causes`
    std::string name;       ///< within a sentence: "stale gradients"
    bool isPlural = false;
    LearningChange removal;
    std::vector<LearningChange> remedies = {};  ///< that leave it in place
};

inline constexpr std::string_view kAttackSuspect = "attack", kDefenceSuspect = "defence";

bool isAttacked(const RunSpec& spec);
/// True if several workers add their gradients without dividing by their number.
bool sumsGradients(const RunSpec& spec);

/// Those of these settings, the likeliest first. The learning rate, which always is one, is not among them.
std::vector<Suspect> suspectsOf(const RunSpec& spec);
/// The changes that the settings alone suggest, before anything has been trained again. They may be invalid.
std::vector<LearningChange> likelyRemedies(const RunSpec& spec);

/// Multiplies the learning rate by 10 to the power of `exponent`, which is between −2 and 2 but not 0.
LearningChange rateChange(int exponent);
/// Empty unless the optimiser is SGD with momentum.
std::optional<LearningChange> momentumRemoval(const RunSpec& spec);

/// Empty if the result is invalid.
std::optional<RunSpec> withChanges(const RunSpec& spec, const std::vector<LearningChange>& changes);

}  // namespace rondo
