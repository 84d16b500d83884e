#pragma once

#include <span>
#include <string>
#include <vector>

#include "engine/events/event.h"
#include "engine/results/example_question.h"

namespace rondo {

// A run is named by all settings that set it apart and have an effect on it: its strategy first, then where
// it ran, then the rest. Between strategies, batches are compared as global batches and lengths as samples.

/// "Ring all-reduce", "Async parameter server", "1F1B pipeline".
std::string strategyTitle(const RunSpec& spec);

/// The settings with the faults that struck the run although they were not planned.
RunSpec withLiveFaults(RunSpec spec, std::span<const FaultHappened> happened);

/// What sets `spec` apart from `other`, each to follow "with": "the ring on threads", "8 workers".
std::vector<std::string> changesFrom(const RunSpec& other, const RunSpec& spec);

/// A name for each run, made of what distinguishes it from the others: "Ring, 8 workers". Empty where nothing
/// does. The words of the question's controls take precedence.
std::vector<std::string> namesOfRuns(std::span<const RunSpec> runs, const ExampleQuestion& question = {});

/// "8 workers, learning rate 0.1". The phrases lose their articles, and a long list ends with "…".
std::string listOfChanges(std::span<const std::string> phrases);

}  // namespace rondo
