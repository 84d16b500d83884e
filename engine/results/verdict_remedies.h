#pragma once

#include <stop_token>
#include <string>
#include <vector>

#include "engine/estimate/predict.h"
#include "engine/results/run_remedy.h"
#include "engine/results/verdict.h"

namespace rondo {

/// The overhead that the text of `bottleneck` names, even if it is too small to limit the run.
MinorDelay namedCause(const Bottleneck& bottleneck, const Prediction& prediction);

/// The remedies for a kind of verdict, best first. `cause` selects among those for speed, which take dry runs
/// to find. The settings must be valid. Thread: any.
std::vector<RunRemedy> remediesFor(const ResolvedRun& run, VerdictKind kind, const MinorDelay& cause,
                                   const std::stop_token& stop = {});
/// In words, those that need no dry run.
std::vector<std::string> knownRemedies(const Report& report, VerdictKind kind);

}  // namespace rondo
