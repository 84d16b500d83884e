#include "engine/lessons/lecture/slide_matching.h"

#include <algorithm>

namespace rondo {

namespace {

using SlideMatches = std::vector<std::optional<std::size_t>>;

/// The longest common subsequence.
SlideMatches matchInOrder(std::span<const std::string> before, std::span<const std::string> after) {
    std::vector common(before.size() + 1, std::vector<int>(after.size() + 1));
    for (std::size_t i = before.size(); i-- > 0;)
        for (std::size_t j = after.size(); j-- > 0;)
            common[i][j] = before[i] == after[j] ? common[i + 1][j + 1] + 1
                                                 : std::max(common[i + 1][j], common[i][j + 1]);
    SlideMatches matches(before.size());
    for (std::size_t i = 0, j = 0; i < before.size() && j < after.size();) {
        if (before[i] == after[j])
            matches[i++] = j++;
        else
            ++(common[i + 1][j] >= common[i][j + 1] ? i : j);
    }
    return matches;
}

}  // namespace

SlideMatches matchSlides(std::span<const std::string> before, std::span<const std::string> after) {
    const SlideMatches inOrder = matchInOrder(before, after);
    SlideMatches matches = inOrder;
    const auto isFree = [&](std::size_t slide) { return !std::ranges::contains(matches, slide); };
    for (std::size_t i = 0; i < before.size(); ++i)
        for (std::size_t j = 0; j < after.size() && !matches[i]; ++j)
            if (before[i] == after[j] && isFree(j)) matches[i] = j;
    for (std::size_t i = 0, next = 0; i < before.size(); ++i) {
        if (inOrder[i]) next = *inOrder[i] + 1;
        if (matches[i]) continue;
        while (next < after.size() && !isFree(next) && !std::ranges::contains(inOrder, next)) ++next;
        if (next < after.size() && isFree(next)) matches[i] = next++;
    }
    return matches;
}

}  // namespace rondo
