#pragma once

#include <span>
#include <vector>

#include "engine/studies/answer.h"

namespace rondo {

/// Compares runs seed by seed. Their repeats are paired in order, as far as all runs have them.
class PairedRace {
  public:
    PairedRace(Metric metric, std::span<const RunOutcome* const> runs);
    /// From the values of each run by seed, which are empty where a seed has none.
    PairedRace(Metric metric, const std::vector<std::vector<std::optional<double>>>& values);

    /// The run with the best mean, and then those that it does not beat. It beats a run if the difference is
    /// notable and passes a paired t-test, and also one over the test samples if all seeds share them. The
    /// chance that any run beats an equally good one is at most `significance`, which is divided among all
    /// ordered pairs (Bonferroni).
    std::vector<std::size_t> leaders(double significance) const;
    /// True if the best two runs are about equal with every seed, so that more seeds would not part them.
    bool isDeadHeat() const;

  private:
    bool beats(std::size_t first, std::size_t other, double significance) const;
    bool beatsOnOtherSamples(std::size_t first, std::size_t other, double significance) const;
    bool isNotable(double merit, double other) const;

    Metric metric_;
    bool isRatio_;                             ///< lower is better, and merits are negative logarithms
    std::vector<std::vector<double>> merits_;  ///< by run and seed; higher is better
    std::vector<double> means_;
    /// By run: the merit without each part of the test set, as the mean over the seeds; empty if unknown.
    std::vector<std::vector<double>> jackknives_;
    std::vector<std::size_t> order_;  ///< of the runs, the best first
};

}  // namespace rondo
