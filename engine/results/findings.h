#pragma once

#include <cstdint>
#include <stop_token>
#include <string>
#include <vector>

#include "engine/estimate/predict.h"
#include "engine/results/report.h"
#include "engine/results/run_remedy.h"

namespace rondo {

/// What a verdict leads with, and so what its remedies must address.
enum class Finding : std::uint8_t {
    None,  ///< nothing that a setting would remedy
    Speed,
    Memory,
    Learning,  ///< an attack, rejected updates, or a model that learnt nothing
    Divergence
};

/// Says so if a run ended with a test accuracy at chance level, or at that of the most frequent class. Empty
/// for any other run, and for one of only a few steps.
std::string noLearningText(const Report& report);
/// True if the run is so short that this may be why it learnt nothing, and no setting is a likelier reason.
bool isTooShortToLearn(const Report& report);

/// What the settings alone say is wrong with a run.
Finding predictedFinding(const RunSpec& spec, const Prediction& prediction);

/// The overhead that the text of `bottleneck` names, even if it is too small to limit the run.
MinorDelay namedCause(const Bottleneck& bottleneck, const Prediction& prediction);

/// The remedies for `finding`, best first. `cause` selects among those for speed. The settings must be valid.
/// Thread: any.
std::vector<RunRemedy> remediesFor(const ResolvedRun& run, Finding finding, const MinorDelay& cause,
                                   const std::stop_token& stop = {});

}  // namespace rondo
