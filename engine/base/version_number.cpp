#include <charconv>

#include "engine/base/version.h"

namespace rondo {

std::optional<std::pair<int, int>> releaseOf(std::string_view version) {
    std::pair<int, int> release;
    const char* const end = version.data() + version.size();
    const auto [dot, error] = std::from_chars(version.data(), end, release.first);
    if (error != std::errc() || dot == end || *dot != '.') return std::nullopt;
    if (std::from_chars(dot + 1, end, release.second).ec != std::errc()) return std::nullopt;
    return release;
}

}  // namespace rondo
