#pragma once

#include <string>
#include <vector>

namespace rondo {

std::string capitalised(std::string text);
/// "a, b and c"
std::string joinedWithAnd(const std::vector<std::string>& parts);

}  // namespace rondo
