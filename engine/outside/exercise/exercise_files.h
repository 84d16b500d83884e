#pragma once

#include <map>
#include <string>
#include <vector>

#include "engine/outside/exercise/exercise.h"

namespace rondo {

/// Contents by relative path.
using FileContents = std::map<std::string, std::string>;

/// The part of an exercise's folder that an export carries.
struct ExerciseFiles {
    FileContents contents;
    std::vector<std::string> included, leftOut;  ///< the folder's own entries, by name
};

/// The exercise's four files, and whatever its Python code imports or names in a string. The rest may be a
/// model solution or students' work, which must not be handed out. Throws BadInput.
ExerciseFiles filesNeededBy(const Exercise& exercise);

/// A zip archive, which is the same for the same files. Those that begin with "#!" are executable.
std::string zipArchiveOf(const FileContents& files);

}  // namespace rondo
