#pragma once

#include <optional>
#include <span>
#include <string>
#include <vector>

#include "engine/results/metrics.h"

namespace rondo {

/// How a run ended, as far as that qualifies its metrics.
struct RunEnding {
    RunState state = RunState::Finished;
    bool deadlocked = false, diverged = false, learntNothing = false, exceedsMemory = false;

    static RunEnding of(const Report& report);
};

/// What a run contributes to a comparison.
struct RunOutcome {
    enum class Flaw { None, Deadlocked, Failed, Stopped, Diverged, DoesNotFit, LearntNothing, MissedTarget };

    RunSpec spec;
    MetricValues metrics;
    RunEnding ending = {};

    static RunOutcome of(const Report& report);
    /// Empty if the run failed. Without differential privacy, ε is infinite.
    std::optional<double> operator[](Metric metric) const;
    /// What a reader of these metrics has to know about the run.
    Flaw flawFor(std::span<const Metric> measure) const;
};

/// A word or two to put beside a value: "diverged". Empty for no flaw.
std::string labelOf(RunOutcome::Flaw flaw);
/// The metric above a column of values: "Test accuracy", "Rounds to 90%".
std::string measureTitle(Metric metric, const RunSpec& spec);
/// A value as an answer quotes it: "88%", "6.8 ms".
std::string measureText(Metric metric, double value);
/// False if the two values are about the same.
bool differsNotably(Metric metric, double a, double b);

struct NamedOutcome {
    std::string phrase;  ///< follows "with": "the median"
    RunOutcome outcome;
};

/// The answer in terms of one or two metrics, longest wording first. It describes a single run, compares the
/// first of two runs with the second, or contrasts the best and the worst of more. Empty if the runs have
/// neither these metrics nor a flaw.
std::vector<std::string> answerWordings(std::vector<Metric> measure, std::vector<NamedOutcome> runs);

}  // namespace rondo
