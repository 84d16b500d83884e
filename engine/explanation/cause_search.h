#pragma once

#include <optional>
#include <string>
#include <vector>

#include "engine/explanation/explanation.h"
#include "engine/results/suspects/learning_suspects.h"

// The search for what costs a run accuracy, with the run's own seed. README.md describes its course.

namespace rondo {

/// Settings to train.
struct Trial {
    std::string label;
    RunSpec spec;
    std::vector<LearningChange> changes = {};  ///< that lead to it from SearchSubject::base
};

class TrialResults {
  public:
    void add(const RunOutcome& outcome);
    std::size_t size() const { return outcomes_.size(); }
    /// Null until it has been trained. Repeat 0 has the trial's own seed.
    const RunOutcome* of(const Trial& trial, int repeat = 0) const;

  private:
    std::vector<RunOutcome> outcomes_;
};

struct SearchSubject {
    Trial run;   ///< the simulation that has to reproduce the run
    Trial base;  ///< the same without its kills; every variant starts from it
    RunSpec twin;
    std::vector<Suspect> suspects;
    std::optional<double> simulatedScore;  ///< of the run itself, unless it was real
    double guessScore = 0;                 ///< of a model that has not learnt
    Metric score = Metric::TestAccuracy;
};

/// A change that has closed a part of the gap with the first seed.
struct Lead {
    Explanation::Finding finding;
    Trial before, after;
    bool isTuning = false;  ///< of the learning rate, or of a setting that acts like it
    /// The suspect stays, but one of its own numbers has a better value.
    struct Tuned {
        Trial trial;
        FormRow row;
    };
    std::optional<Tuned> tuned = {};
};

/// What the results so far have decided.
struct SearchState {
    std::vector<Trial> missing;  ///< to train next; empty once the search is over
    std::optional<Trial> twin;   ///< at its best learning rate
    Explanation::Obstacle obstacle = Explanation::Obstacle::None;
    std::vector<Lead> leads;
    std::optional<Trial> last;  ///< with the changes of all leads
    std::vector<Explanation::Finding> harmless;
    std::vector<std::string> untested;
    std::vector<Trial> offers;  ///< changes that the user can choose
};

/// The smallest gain that makes a cause, if the twin is `gap` ahead.
double minGainOfCause(double gap, bool isTuning);

/// Retraces the search through the known results, up to the first trial that has none.
SearchState searchCauses(const SearchSubject& subject, const TrialResults& results);

}  // namespace rondo
