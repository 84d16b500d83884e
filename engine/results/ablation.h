#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <vector>

#include "engine/results/answer.h"
#include "engine/results/explanation.h"
#include "engine/results/learning_suspects.h"

namespace rondo {

/// Why the accuracy of such a run cannot be explained by training it again; empty if it can.
std::string whyNotExplainable(const RunSpec& spec);
std::string whyNotExplainable(const Report& report);

/// Finds out what costs a run accuracy, by simulating it without each suspect. A control has none of them.
/// Each suspect is both removed from the run and added alone to the control, because one cause can hide
/// another. The caller trains what nextRuns() asks for, in any order, until that is empty.
class Ablation {
  public:
    static constexpr int kSeeds = 3;

    /// whyNotExplainable(report) must be empty. Throws BadInput if the run's data cannot be read, or if its
    /// settings cannot be simulated.
    explicit Ablation(const Report& report);

    struct Run {
        std::string label;
        RunSpec spec;
    };
    /// These depend on the results so far. The first seed of every variant comes before any other seed.
    std::vector<Run> nextRuns() const;
    void add(const RunOutcome& outcome);
    std::size_t runsDone() const { return results_.size() - knownAtStart_; }
    /// An estimate, since the results decide what else is tried.
    std::size_t runsLeft() const;

    /// Empty until the first seed has tested every suspect.
    std::optional<Explanation> explanation() const;

  private:
    struct Variant {
        std::string label;
        RunSpec spec;
    };
    /// A change of the run itself.
    struct Remedy {
        LearningChange change;
        Variant variant;
    };
    struct Test {
        Suspect suspect;
        Variant removed;
    };
    /// What has to be trained, as far as the first seed has decided it.
    struct Plan {
        std::vector<Variant> tests;   ///< with every seed
        std::vector<int> rates;       ///< the exponents that are tried on the control
        std::optional<int> bestRate;  ///< if it beats the control
        Variant reference;            ///< the control, at a lower rate if its own is much too high
        std::vector<std::optional<Variant>> added;  ///< to the reference, by suspect
        std::vector<Remedy> remedies;
        bool isComplete = false;  ///< the first seed has no more to decide
    };
    class Judge;

    Plan plan() const;
    void planRemedies(Plan& plan) const;
    /// The control at another rate, and with one of the suspects left in. Empty if it is invalid.
    std::optional<Variant> controlWith(int exponent, const Test* kept = nullptr) const;
    const RunOutcome* resultOf(const RunSpec& spec, int seed = 0) const;
    /// See boundedScoreOf(). It is 0 for a run that is unknown.
    double scoreOf(const RunSpec& spec, int seed = 0) const;
    /// Those that the first seed has not ruled out.
    std::vector<Variant> repeatedIn(const Plan& plan) const;

    RunSpec original_;  ///< as the user has set it
    Variant run_;       ///< simulated, and as long as the original was
    Variant control_;
    std::optional<double> realScore_;  ///< of a run that was not simulated
    std::string staleness_;
    std::vector<Test> tests_;
    std::vector<std::string> untested_;  ///< the names of suspects without which the settings are invalid
    std::vector<RunOutcome> results_;
    std::size_t knownAtStart_ = 0;
};

}  // namespace rondo
