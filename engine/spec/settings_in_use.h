#pragma once

#include <string>
#include <vector>

#include "engine/spec/run_spec.h"

namespace rondo {

struct SettingInUse {
    std::string path;      ///< "faults.2.factor", or for a kind "data.kind=csv"
    std::string name;      ///< the path without list indices
    std::size_t item = 0;  ///< its index, if it is in a list
    double number = 0;     ///< the value of a numeric setting
    std::string choice;    ///< the value of a choice
};

/// The settings that have a value and may affect the run, in the order of the file.
std::vector<SettingInUse> settingsInUse(RunSpec spec);

}  // namespace rondo
