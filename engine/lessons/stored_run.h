#pragma once

#include <boost/json/value.hpp>
#include <optional>
#include <string>

#include "engine/spec/run_spec.h"

namespace rondo {

// A finished run of a lesson is stored as two files: NAME.json, its report with the result of its probe, and
// NAME.rondo, its recording.

std::string reportFileOf(const std::string& folder, const std::string& run);
std::string recordingFileOf(const std::string& folder, const std::string& run);

/// Empty if there is no readable report.
std::optional<boost::json::value> storedReport(const std::string& folder, const std::string& run);
/// The settings in a report, if they are valid.
std::optional<RunSpec> settingsInReport(const boost::json::value& report);
/// True if the report is from a run with these settings, whatever its name, and has the probe's result.
bool isReportOf(const boost::json::value& report, const RunSpec& spec, const std::string& probe);

}  // namespace rondo
