#pragma once

#include <boost/json/value.hpp>
#include <string>

#include "engine/base/result.h"

// A lecture's folder is handed to others, so its files contain no absolute path.

namespace rondo {

/// Each absolute path becomes relative to `folder` if it leads into it, and otherwise begins with "~" or
/// "..". If it has nothing in common with either, only its last part stays.
boost::json::value withoutAbsolutePaths(boost::json::value settings, const std::string& folder);

/// Copies a recording, and treats the paths in its settings, notices and report like that.
Problems copyWithoutAbsolutePaths(const std::string& recording, const std::string& copy);

}  // namespace rondo
