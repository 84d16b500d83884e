#pragma once

#include <optional>
#include <string>
#include <vector>

#include "engine/data/schema.h"
#include "engine/events/event.h"
#include "engine/spec/run_spec.h"

namespace rondo {

/// The data schema in a recorded report; empty if the report has none.
DataSchema recordedSchema(const RunEnded& ended);

/// Finds recordings in which an earlier release reported an ε that is not known to hold.
class StoredEpsilonCheck {
  public:
    /// Takes a recording's events in order, and inserts a warning into each such run.
    void annotate(std::vector<Event>& events);
    /// The warning about the last run; empty if it needs none.
    const std::string& warning() const { return warning_; }

  private:
    std::string flawShownBy(const Event& event);

    std::optional<RunSpec> spec_;  ///< empty once the run needs no more checks
    bool hasEpsilon_ = false, hadContention_ = false;
    std::vector<FaultHappened> faults_;
    std::string warning_;
};

}  // namespace rondo
