#pragma once

#include <optional>
#include <string>
#include <vector>

#include "engine/studies/fair_check.h"
#include "engine/studies/study_runs.h"

namespace rondo::cli {

/// `run --sweep --fair`. The values of the first key race each other (engine/studies/fair_check.h), once for
/// each combination of the other keys. Swept seeds are the seeds of every race.
class FairSweep {
  public:
    /// Throws BadInput if these runs cannot race.
    FairSweep(const PlannedRuns& swept, std::optional<int> seeds);
    /// The swept keys, followed by the learning rate and the seed.
    std::vector<std::string> keys() const;

    /// What the races need, as far as their results so far decide it.
    struct Stage {
        std::vector<StudyRow> rows = {};    ///< the runs on the test set, whether they are known or not
        std::vector<StudyRow> tuning = {};  ///< the other runs that are needed next
        std::size_t laterRuns = 0;          ///< an estimate; 0 only if all races are complete
        std::string answer = {};            ///< of the complete races
    };
    Stage advance(const KnownRuns& known);

  private:
    struct Race {
        std::vector<std::string> others;       ///< the values of the other keys
        std::vector<std::string> values = {};  ///< of the first key, by alternative
        std::vector<RunSpec> alternatives = {};
        FairCheck check = {};
    };
    void enter(std::vector<std::string> values, const RunSpec& spec);
    static StudyRow rowOf(const Race& race, std::size_t alternative, RunOrder order);
    std::string answerOf(const Race& race) const;

    std::vector<std::string> keys_;  ///< without the seed
    std::vector<Race> races_;
    FairRules rules_;
};

}  // namespace rondo::cli
