#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <vector>

#include "engine/explanation/cause_search.h"

namespace rondo {

/// Why the accuracy of such a run cannot be explained by training it again; empty if it can.
std::string whyNotExplainable(const RunSpec& spec);
std::string whyNotExplainable(const Report& report);

/// Finds out what costs a run accuracy, by simulating variants of it. It searches with the run's seed, and
/// confirms the findings with two more. The caller trains what progress() asks for, in any order, until that
/// is nothing.
class Ablation {
  public:
    static constexpr int kSeeds = 3;

    /// whyNotExplainable(report) must be empty. Throws BadInput if the run's data cannot be read, or if its
    /// settings cannot be simulated.
    explicit Ablation(const Report& report);

    struct Progress {
        std::vector<Trial> next = {};
        std::size_t runsLeft = 0;  ///< an estimate, since the results decide what else is tried
        std::optional<Explanation> explanation = {};  ///< empty until the twin is tuned
    };
    /// It validates many settings, which takes some milliseconds.
    Progress progress() const;
    /// `purpose` is that of the outcome's trial.
    void add(RunPurpose purpose, const RunOutcome& outcome) { results_.add(purpose, outcome); }
    std::size_t runsDone() const { return results_.size(); }

  private:
    class Judge;
    Explanation explanationOf(const SearchState& state, int seeds) const;

    RunOutcome original_;
    std::string staleness_;
    SearchSubject subject_;
    KnownRuns results_;
};

}  // namespace rondo
