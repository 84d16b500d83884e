#pragma once

#include <optional>
#include <span>
#include <string>
#include <vector>

#include "engine/studies/answer.h"

// How runs learnt over their course: their curves, and what they needed to reach an accuracy.

namespace rondo {

enum class CurveAxis : std::uint8_t { Steps, Samples, Seconds };

struct LearningPoint {
    double x = 0, y = 0;
};

/// Empty for a metric that a run's history does not have.
std::optional<double> valueIn(const HistoryEntry& entry, Metric metric);
/// Its values at each evaluation.
std::vector<LearningPoint> learningCurve(const RunOutcome& run, Metric metric, CurveAxis axis);

/// The metric whose curves answer a question with this measure; empty if the question is not about learning.
/// The time to an accuracy is about learning only if the runs need different numbers of steps.
std::optional<Metric> curveMetricFor(std::span<const Metric> measure, std::span<const NamedOutcome> runs);

/// Where the test accuracy first reaches `target`, between two evaluations, as the mean over the seeds. Empty
/// if one of them never does.
std::optional<double> neededToReach(const RunOutcome& run, double target, CurveAxis axis);

/// The accuracy at which these runs stop, or else a round one that every seed of each reaches with a margin.
/// Empty if there is none above 20%.
std::optional<double> commonTarget(std::span<const RunOutcome* const> runs);

/// If one run is faster per step and another needs fewer steps, says both, and which reaches their common
/// target first. Otherwise empty.
std::string tradeOffSentence(std::span<const NamedOutcome> runs);

}  // namespace rondo
