#pragma once

#include <string>

// The JSON format of the LEAF benchmark: {"users": […], "user_data": {USER: {"x": […], "y": […]}}}.

namespace rondo {

/// Judged by the file's ending and its first key.
bool isLeafFile(const std::string& path);

/// A table with the columns user, x1, x2, … and label. Throws BadInput, naming the user and the sample,
/// unless all samples are equally many numbers.
std::string csvFromLeaf(const std::string& json);

}  // namespace rondo
