#pragma once

#include <span>
#include <string>
#include <vector>

#include "engine/events/event.h"
#include "engine/results/example_question.h"

namespace rondo {

// A run is named by what the user changed: its strategy first, then where it ran, then other settings. A
// setting that Rondo adjusts along with one of these is a side effect, and is never part of a name.

/// "Ring all-reduce", "Async parameter server", "1F1B pipeline".
std::string strategyTitle(const RunSpec& spec);

/// The settings with the faults that struck the run although they were not planned.
RunSpec withLiveFaults(RunSpec spec, std::span<const FaultHappened> happened);

/// What sets `spec` apart from `other`, each to follow "with": "the ring on threads", "8 workers".
std::vector<std::string> changesFrom(const RunSpec& other, const RunSpec& spec);

/// "The runs also differ in model and batch size." Empty if the changes had no side effects.
std::string sideEffectSentence(const RunSpec& a, const RunSpec& b);

/// A name for each run, made of what distinguishes it from the others: "Ring, 8 workers". Empty where nothing
/// does. The words of the question's controls take precedence.
std::vector<std::string> namesOfRuns(std::span<const RunSpec> runs, const ExampleQuestion& question = {});

/// "8 workers, learning rate 0.1". The phrases lose their articles, and a long list ends with "…".
std::string listOfChanges(std::span<const std::string> phrases);

}  // namespace rondo
