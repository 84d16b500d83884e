#pragma once

#include <filesystem>
#include <string>

#include "engine/base/resources.h"
#include "engine/stored/released_names.h"

namespace rondo {

/// The preset file that an argument refers to, or an empty string. An existing file is never a preset. A
/// renamed preset is also found by its released name, and by its released path in a `runs` folder.
inline std::string presetFileFor(const std::string& argument) {
    namespace fs = std::filesystem;
    std::error_code error;
    const fs::path path(argument);
    if (fs::exists(path, error)) return {};
    if (!path.has_parent_path()) {
        const std::string preset = presetNamed(argument);
        return preset.empty() ? presetNamed(standardPresetName(argument)) : preset;
    }
    if (path.parent_path().filename() != "runs" || path.extension() != ".json") return {};
    const fs::path renamed = path.parent_path() / (standardPresetName(path.stem().string()) + ".json");
    return fs::exists(renamed, error) ? renamed.string() : std::string();
}

}  // namespace rondo
