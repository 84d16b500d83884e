#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "engine/results/suspects/learning_change.h"

// The settings that may keep a model from learning, and the changes that may help.

namespace rondo {

struct Suspect {
    std::string kind;  ///< as in a report's `explanation.causes`
    std::string name;  ///< within a sentence: "stale gradients"
    bool isPlural = false;
    LearningChange removal;
    std::vector<std::string> settings = {};     ///< their paths
    std::vector<LearningChange> remedies = {};  ///< that leave it in place
    std::vector<LearningChange> longShots =
        {};                             ///< remedies that are worth a trial, but not a recommendation
    std::vector<FormRow> numbers = {};  ///< its own numbers and switches, which the user may tune
    /// Most runs have it, and it acts much like another learning rate: momentum, or a moderate batch.
    bool isOrdinary = false;
};

inline constexpr std::string_view kAttackSuspect = "attack", kDefenceSuspect = "defence",
                                  kDataSuspect = "data", kBatchSuspect = "batch";

/// True for a phrase such as "40 warm-up steps", which takes a verb in the plural.
bool countsSeveral(std::string_view phrase);

bool isAttacked(const RunSpec& spec);
/// True if several workers add their gradients without dividing by their number.
bool sumsGradients(const RunSpec& spec);

/// The settings in which a run departs from its plain twin (plain_twin.h), the likeliest first. The learning
/// rate, which always is a suspect, is not among them.
std::vector<Suspect> suspectsOf(const RunSpec& spec);
/// The changes that the settings alone suggest, before anything has been trained again. They may be invalid.
std::vector<LearningChange> likelyRemedies(const RunSpec& spec);

}  // namespace rondo
