#pragma once

#include <string>
#include <vector>

#include "engine/spec/run_spec.h"

namespace rondo {

struct ChangedSetting {
    std::string path;     ///< "cluster.overrides.0.speed", "algorithm.kind"
    bool applies = true;  ///< false if its own Field, or that of a group around it, says so
};

/// The settings that differ from their defaults, in the order of the file. The settings of a kind or of a
/// list item are compared with the defaults of that kind or item.
std::vector<ChangedSetting> changedSettings(const RunSpec& spec);

}  // namespace rondo
