#include "engine/model/large/divisors.h"

#include <algorithm>
#include <array>

namespace rondo {

std::vector<std::int64_t> divisorsOf(std::int64_t number) {
    std::vector<std::int64_t> divisors;
    for (std::int64_t small = 1; small * small <= number; ++small) {
        if (number % small != 0) continue;
        divisors.push_back(small);
        if (small * small != number) divisors.push_back(number / small);
    }
    std::ranges::sort(divisors);
    return divisors;
}

std::string nearestValidText(std::int64_t value, std::span<const std::int64_t> valid) {
    if (valid.empty()) return {};
    const auto above = std::ranges::upper_bound(valid, value);
    if (above == valid.begin() || above == valid.end())
        return "; the nearest valid value is " + std::to_string(above == valid.end() ? valid.back() : *above);
    return "; the nearest valid values are " + std::to_string(*(above - 1)) + " and " +
           std::to_string(*above);
}

std::string nearestMultiplesText(std::int64_t value, std::int64_t factor) {
    const std::int64_t below = value / factor * factor;
    const std::array multiples{below, below + factor};
    return nearestValidText(value, std::span(multiples).subspan(below > 0 ? 0 : 1));
}

Problem doesNotDivide(std::string_view where, std::int64_t value, const std::string& what,
                      std::span<const std::int64_t> valid) {
    return {std::string(where),
            std::to_string(value) + " does not divide " + what + nearestValidText(value, valid)};
}

}  // namespace rondo
