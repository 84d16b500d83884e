#pragma once

#include <optional>
#include <span>
#include <string>
#include <vector>

namespace rondo {

/// For each slide of a deck, its index in the deck's next version; empty if it was deleted. Slides with equal
/// titles are matched first, also if they have moved. Between those, the others are matched in order, since
/// they are likely to be retitled.
std::vector<std::optional<std::size_t>> matchSlides(std::span<const std::string> before,
                                                    std::span<const std::string> after);

}  // namespace rondo
