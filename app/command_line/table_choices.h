#pragma once

#include <string>

#include "app/command_line/options.h"
#include "engine/spec/run_spec.h"

namespace rondo::cli {

/// The four choices for a table that was opened by its path, each with the --set that changes it. Empty for
/// anything else, and for a table that cannot be read.
std::string tableChoicesText(const SettingsOptions& options, const RunSpec& spec);

}  // namespace rondo::cli
