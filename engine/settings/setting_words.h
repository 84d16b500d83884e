#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "engine/base/phrases.h"
#include "engine/settings/form.h"

// The names of settings' values in the window and in sentences.

namespace rondo {

/// The proper name of an option of the setting at `path`: "Zero bubble H1" for "zb_h1".
std::string optionName(std::string_view path, std::string_view option);
/// "Top-k", "0.05", "off", "10 Gbit/s"
std::string valueName(const FormRow& row, const boost::json::value& value);
/// What follows "with" in a sentence about a run of `spec`: "the median", "8 workers".
std::string settingPhrase(const RunSpec& spec, const FormRow& row, const boost::json::value& value);
/// Where a run trains, and whether it is slowed: "Simulated", "Processes, slowed", "Processes, full speed".
std::string placeName(const RunSpec& spec);
/// "Real processes, slowed to 0.05 GFLOP/s and 50 Mbit/s"; empty unless the run is on slowed processes.
std::string slowdownLabel(const RunSpec& spec);
/// A label within a sentence. Acronyms and names keep their capitals.
std::string asCommonNoun(std::string label);

/// "micro-batch" for "micro-batches".
std::string singularNoun(std::string noun);
/// The path with `*` for each list index: "faults.*.kind".
std::string genericPath(std::string_view path);

}  // namespace rondo
