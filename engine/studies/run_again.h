#pragma once

#include <optional>
#include <string>

#include "engine/studies/study.h"

// Repeating runs from the settings that a report or a recording has stored.

namespace rondo {

/// Why its settings alone do not give this run again, as a clause; empty if they do.
std::string whyNotRepeatable(const Report& report);

/// The runs of a report, a sweep's report or a recording; empty for any other file. Throws BadInput if it is
/// damaged, or if one of its runs cannot be repeated.
std::optional<Study> runsToRepeatIn(const std::string& file);

/// A warning if the data files no longer hold what the `earlier` run was trained on; otherwise empty.
std::string changedDataWarning(const Report& earlier, const Report& again);

}  // namespace rondo
