#pragma once

#include <optional>
#include <span>
#include <string>
#include <vector>

#include "engine/results/metric_words.h"
#include "engine/results/run_ending.h"

namespace rondo {

/// What a run contributes to a comparison.
struct RunOutcome {
    enum class Flaw { None, Deadlocked, Failed, Stopped, Diverged, DoesNotFit, LearntNothing, MissedTarget };

    RunSpec spec;
    MetricValues metrics;
    RunEnding ending = {};
    std::vector<RunOutcome> repeats = {};  ///< the same settings with other seeds
    MetricValues theory = {};
    std::string accuracyBasis = {};  ///< at which point its test accuracy is compared: "at equal samples"
    std::vector<HistoryEntry> history = {};  ///< thinned
    std::optional<double> tunedFrom = {};    ///< the learning rate of its settings, if a fair check tuned it
    double significance = 0.05;              ///< what is left of a fair check's error rate for these seeds
    TestJackknife jackknife = {};

    static RunOutcome of(const Report& report);
    /// Empty if the run failed. Without differential privacy, ε is infinite.
    std::optional<double> operator[](Metric metric) const;
    Metric mainScore() const { return metrics.mainScore(); }
    Metric judgedScore() const { return metrics.judgedScore(); }
    /// This run and its repeats.
    std::vector<const RunOutcome*> seeds() const;
    /// Over the seeds; empty if none has the metric. The maximum is infinite if one missed its target.
    std::optional<MetricRange> rangeOf(Metric metric) const;
    /// What a reader of these metrics has to know about the run.
    Flaw flawFor(std::span<const Metric> measure) const;
};

/// The settings of a run's repeat, counted from 1.
RunSpec repeatOf(RunSpec spec, int repeat);

/// A word or two to put beside a value: "diverged". Empty for no flaw.
std::string labelOf(RunOutcome::Flaw flaw);

struct NamedOutcome {
    std::string phrase;  ///< follows "with": "the median"
    RunOutcome outcome;
};

/// "with the median", "without compression"
std::string withPhrase(const std::string& phrase);
/// The number of seeds that every run has had.
std::size_t seedsOfAll(std::span<const NamedOutcome> runs);
/// One sentence for each flaw, with all runs that have it. Each begins with a space.
std::string flawSentences(std::span<const Metric> measure, std::span<const NamedOutcome> runs);
/// Warns of the first metric in which some ranges overlap. It begins with a space, or is empty.
std::string overlapSentence(std::span<const Metric> measure, std::span<const NamedOutcome> runs);

/// The plain results in one or two metrics, longest wording first. It compares the first of two runs with the
/// second, and only lists more runs, or runs with repeats. Empty if the runs have neither these metrics nor a
/// flaw.
std::vector<std::string> answerWordings(std::vector<Metric> measure, std::vector<NamedOutcome> runs);

}  // namespace rondo
