#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace rondo {

/// Converts Weka's ARFF format to CSV with a header, keeping every row on its line. Empty if the text is not
/// ARFF. Throws BadInput, naming the line, for sparse rows.
std::optional<std::string> csvFromArff(std::string_view text);

}  // namespace rondo
