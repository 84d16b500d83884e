#pragma once

#include <map>
#include <string>
#include <vector>

#include "engine/base/result.h"
#include "engine/spec/run_spec.h"

namespace rondo {

/// Warnings about settings that differ from their defaults but have no effect in this run, such as a link's
/// bandwidth on threads. There is one warning for each reason; `where` is the first setting that it names.
Problems unusedSettings(const RunSpec& spec);
/// Those of its problems that include this setting, or one in this group.
Problems unusedSettingsAt(const RunSpec& spec, const std::string& path);

/// Of `paths`, those that have no effect whatever their value, each with a sentence that says why.
std::map<std::string, std::string> reasonsForNoEffect(const RunSpec& spec,
                                                      const std::vector<std::string>& paths);

}  // namespace rondo
