#pragma once

#include <optional>
#include <string>
#include <vector>

#include "app/command_line/swept_runs.h"
#include "app/trainer/terminal_runs.h"
#include "engine/studies/fair_check.h"
#include "engine/studies/study.h"

namespace rondo::cli {

/// `run --sweep --fair`. The values of the first key race each other (engine/studies/fair_check.h), once for
/// each combination of the other keys. Swept seeds are the seeds of every race.
class FairSweep {
  public:
    /// Throws BadInput if these runs cannot race.
    FairSweep(const SweptRuns& swept, std::optional<int> seeds);
    /// The swept keys, followed by the learning rate and the seed.
    std::vector<std::string> keys() const;
    /// After Ctrl-C, it has only the races that are complete.
    Study run(TerminalRuns& runs);

  private:
    struct Race {
        std::vector<std::string> others;       ///< the values of the other keys
        std::vector<std::string> values = {};  ///< of the first key, by alternative
        std::vector<RunSpec> alternatives = {};
        std::vector<RunOutcome> outcomes = {};  ///< empty until it is complete
    };
    void enter(std::vector<std::string> values, const RunSpec& spec);
    /// Updates the races, and returns the runs that they need next, with their names.
    std::pair<std::vector<RunOrder>, std::vector<std::string>> advance();
    std::string answerOf(const Race& race) const;
    void addRuns(const Race& race, Study& study) const;

    std::vector<std::string> keys_;  ///< without the seed
    std::vector<Race> races_;
    FairRules rules_;
    KnownRuns known_;
    std::vector<Report> reports_;  ///< of the runs on the test set
};

}  // namespace rondo::cli
