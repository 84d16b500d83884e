#pragma once

#include <span>
#include <string>
#include <utility>
#include <vector>

#include "engine/events/event.h"
#include "engine/results/example_question.h"

namespace rondo {

// A run is named by all settings that set it apart and have an effect on it: its strategy first, then where
// it ran, then the rest. Between strategies, batches are compared as global batches and lengths as samples.

/// "Ring all-reduce", "Async parameter server", "1F1B pipeline".
std::string strategyTitle(const RunSpec& spec);

/// The settings with the faults that struck the run although they were not planned.
RunSpec withLiveFaults(RunSpec spec, std::span<const FaultHappened> happened);

/// What sets `spec` apart from `other`, each to follow "with": "the ring on threads", "8 workers".
std::vector<std::string> changesFrom(const RunSpec& other, const RunSpec& spec);

/// A name for each run, made of what distinguishes it from the others: "Ring, 8 workers". Empty where nothing
/// does. The words of the question's controls take precedence.
std::vector<std::string> namesOfRuns(std::span<const RunSpec> runs, const ExampleQuestion& question = {});

/// One way in which a run differs from another.
struct RunDifference {
    std::string path;        ///< of the setting
    std::string phrase;      ///< follows "with"
    bool isAbsence = false;  ///< goes without saying, such as "no faults"
};

/// Names for runs that arrive one by one. A name begins with the run's title (`RunSpec::name`) if it has one,
/// and otherwise with its alternative of the question or its strategy. It grows only when it would describe a
/// newer run as well: "Ring" becomes "Ring, 4 workers" beside "Ring, 8 workers", but stays beside "Ring,
/// worker 1 killed".
class RunNames {
  public:
    explicit RunNames(ExampleQuestion question = {}) : question_(std::move(question)) {}
    /// Ignores settings that it knows.
    void add(const RunSpec& spec);
    /// Empty for settings that were never added.
    std::string of(const RunSpec& spec) const;

  private:
    struct Named {
        RunSpec spec;
        std::vector<RunDifference> parts;
        bool isRepresentative = false;  ///< later runs are compared with it

        std::string text() const;
    };
    /// Everything that sets a new run apart from the known ones.
    Named describe(const RunSpec& spec) const;
    Named shortened(Named run) const;
    void distinguish(Named& earlier, const Named& newcomer) const;

    ExampleQuestion question_;
    std::vector<Named> runs_;
};

/// "8 workers, learning rate 0.1". The phrases lose their articles, and a long list ends with "…".
std::string listOfChanges(std::span<const std::string> phrases);

}  // namespace rondo
