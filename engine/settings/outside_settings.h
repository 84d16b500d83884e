#pragma once

#include <boost/json/value.hpp>
#include <string_view>

#include "engine/base/result.h"
#include "engine/spec/run_spec.h"

// parseRunSpec() and validate() refuse the settings of scripts and traces, so nothing can train, predict or
// share them by accident. Code that handles such runs uses these functions.
namespace rondo {

/// Each rank of a script is a process on this computer.
inline constexpr std::int64_t kMaxScriptRanks = 256;

/// Reads and validates the workers and the cluster of a script. `origin` may be missing.
Result<RunSpec> scriptSpecFrom(boost::json::value settings);

/// The settings in a recording of any origin.
Result<RunSpec> parseRecordedSpec(std::string_view text);
/// Only their origin, for which no data files are read.
RunOrigin recordedOrigin(std::string_view text);

}  // namespace rondo
