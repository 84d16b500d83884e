#pragma once

#include <string>
#include <string_view>

namespace rondo::profiler {

/// Mends the invalid JSON that PyTorch writes: quotes, backslashes, control characters and bytes that are not
/// UTF-8 in strings, and values that are missing, inf or nan.
std::string repairJson(std::string_view text);

}  // namespace rondo::profiler
