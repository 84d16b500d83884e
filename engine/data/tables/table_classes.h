#pragma once

#include <cstddef>
#include <string>
#include <vector>

namespace rondo {

/// The names of the classes of a numeric label: each different value, or with `ranges` > 0 that many quantile
/// bins such as "10 to 15". Equal values stay in one bin. Without `ranges`, at most kMaxClasses + 1 are
/// returned.
std::vector<std::string> numericClasses(std::vector<double> values, std::size_t ranges, bool areDates);

}  // namespace rondo
