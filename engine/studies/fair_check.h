#pragma once

#include <array>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "engine/studies/run_order.h"

// A fair comparison gives each alternative its best learning rate, and then several seeds.

namespace rondo {

/// A check looks at its results after 4, 7 and 10 seeds, and ends as soon as it has a winner. Each look may
/// err with its own probability, and together they stay below 5%.
struct FairLook {
    int seeds = 0;
    double significance = 0;
};
inline constexpr std::array<FairLook, 3> kFairLooks{{{4, 0.005}, {7, 0.01}, {10, 0.03}}};

/// The first of these metrics that says how well or how fast a model learns.
std::optional<Metric> learningMetricIn(std::span<const Metric> measure);

/// True if two of these runs differ only in their step size, so that tuning it would erase the question.
bool comparesRates(std::span<const RunSpec> alternatives);

struct FairRules {
    std::vector<Metric> measure = {};
    std::optional<int> seeds = {};  ///< their number, if the user has fixed it; there is only one look then
    std::vector<std::int64_t> givenSeeds = {};  ///< the same with these seeds instead of consecutive ones
    std::size_t races = 1;                      ///< checks that share the error rate with this one
};
struct FairCheck {
    std::vector<RunOrder> missing = {};     ///< to run next, in any order
    std::vector<RunOutcome> outcomes = {};  ///< one for each alternative, once nothing is missing
    std::size_t runsLeft = 0;               ///< an estimate, since the results decide what else is tried
    /// By alternative: its runs on the test set so far, including the missing ones.
    std::vector<std::vector<RunSpec>> raced = {};
};

/// Tunes each alternative's learning rate (rate_search.h), and then runs them all with the same seeds. If the
/// measure is not about learning, or the rate is the subject, it only repeats them with a few seeds.
FairCheck checkFairly(std::span<const RunSpec> alternatives, const FairRules& rules, const KnownRuns& known);

/// True if the runs are those of a check that has tuned their rates.
bool areTuned(std::span<const NamedOutcome> runs);
/// Names the winner of a check that has tuned the rates, or says that there is none. Otherwise empty.
std::string fairWinnerSentence(std::span<const Metric> measure, std::span<const NamedOutcome> runs);
/// The rates that a check has chosen, or else that a difference in learning rests on one seed or one rate.
/// Empty if there is nothing to say.
std::string evidenceSentence(std::span<const Metric> measure, std::span<const NamedOutcome> runs);

}  // namespace rondo
