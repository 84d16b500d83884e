#pragma once

#include <cstdint>
#include <span>
#include <string>

namespace rondo {

/// "rank 2" or "ranks 0–3, 6", for ranks in ascending order. A long list ends with "and 12 more".
inline std::string rankListText(std::span<const std::int32_t> ranks) {
    constexpr int kMaxRanges = 4;
    if (ranks.empty()) return "no rank";
    std::string text = ranks.size() == 1 ? "rank " : "ranks ";
    std::size_t next = 0;
    for (int range = 0; range < kMaxRanges && next < ranks.size(); ++range) {
        const std::size_t first = next++;
        while (next < ranks.size() && ranks[next] - 1 == ranks[next - 1]) ++next;
        text += (range > 0 ? ", " : "") + std::to_string(ranks[first]);
        if (next - first > 1) text += "–" + std::to_string(ranks[next - 1]);
    }
    return next < ranks.size() ? text + " and " + std::to_string(ranks.size() - next) + " more" : text;
}

}  // namespace rondo
