#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <utility>

namespace rondo {

/// The version of this program, such as "1.2.0".
std::string programVersion();

/// The key under which a stored file names the version that wrote it.
inline constexpr const char* kVersionKey = "rondo_version";

/// The major and minor numbers of a version such as "1.2.0"; empty for any other text.
std::optional<std::pair<int, int>> releaseOf(std::string_view version);

}  // namespace rondo
