#pragma once

#include <optional>
#include <string>

#include "engine/studies/study.h"

// Repeating runs from the settings that a report or a recording has stored.

namespace rondo {

/// Why its settings alone do not give this run again, as a clause; empty if they do.
std::string whyNotRepeatable(const Report& report);

/// The runs of a report, a sweep's report or a recording; empty for any other file. Throws BadInput if it is
/// damaged, or has a single run that cannot be repeated.
std::optional<Study> runsToRepeatIn(const std::string& file);
/// Throws BadInput if one of its runs cannot be repeated.
void requireRepeatable(const Study& study, const std::string& file);

/// True if a run with these settings must find the samples that the `earlier` one has read from files.
bool repeatsData(const Report& earlier, const RunSpec& again);

}  // namespace rondo
