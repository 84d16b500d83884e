#pragma once

#include <functional>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "engine/results/answer.h"

// A fair comparison gives each alternative its best learning rate, and then several seeds.

namespace rondo {

inline constexpr int kFairSeeds = 3;

/// The first of these metrics that says how well or how fast a model learns.
std::optional<Metric> learningMetricIn(std::span<const Metric> measure);

/// True if two of these runs differ only in their step size, so that tuning it would erase the question.
bool comparesRates(std::span<const RunSpec> alternatives);

struct FairCheck {
    std::vector<RunSpec> missing = {};      ///< to run next, in any order
    std::vector<RunOutcome> outcomes = {};  ///< one for each alternative, once nothing is missing
    std::size_t runsLeft = 0;               ///< an estimate, since the results decide which rates are tried
};
/// Null if these settings have not run.
using KnownOutcomes = std::function<const RunOutcome*(const RunSpec&)>;

/// Doubles or halves each alternative's rate for as long as that helps with its own seed, and repeats the
/// best one. It repeats only the seeds if the measure is not about learning, or the rate is the subject.
FairCheck checkFairly(std::span<const RunSpec> alternatives, std::span<const Metric> measure,
                      const KnownOutcomes& known, int seeds = kFairSeeds);

/// Names the winner of a check that has tuned the rates, or says that there is none. Otherwise empty.
std::string fairWinnerSentence(std::span<const Metric> measure, std::span<const NamedOutcome> runs);
/// The rates that a check has chosen, or else that a difference in learning rests on one seed or one rate.
/// Empty if there is nothing to say.
std::string evidenceSentence(std::span<const Metric> measure, std::span<const NamedOutcome> runs);

}  // namespace rondo
