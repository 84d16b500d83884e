#pragma once

#include <optional>
#include <string>
#include <vector>

#include "engine/explanation/explanation.h"
#include "engine/results/suspects/learning_suspects.h"
#include "engine/studies/run_order.h"

// The search for what costs a run accuracy, with the run's own seed. README.md describes its course.

namespace rondo {

/// Settings to train.
struct Trial {
    std::string label;
    RunSpec spec;
    std::vector<LearningChange> changes = {};  ///< that lead to it from SearchSubject::base
    RunPurpose purpose = RunPurpose::Learning;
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
    /// A suspect that costs nothing beside the causes. If the user can remove it, `removal` is the run itself
    /// without it, which has yet to show that it does not help there either.
    struct Acquittal {
        Explanation::Finding finding;
        Trial without, withIt;  ///< they differ only in the suspect
        std::optional<Trial> removal = {};
    };
    std::vector<Acquittal> acquittals;
    std::vector<std::string> untested;
    std::vector<Trial> offers;  ///< changes that the user can choose
};

/// The smallest gain that makes a cause, if the twin is `gap` ahead.
double minGainOfCause(double gap, bool isTuning);

/// Retraces the search through the known results, up to the first trial that has none.
SearchState searchCauses(const SearchSubject& subject, const KnownRuns& results);

}  // namespace rondo
