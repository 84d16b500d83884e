#pragma once

#include <string>

namespace rondo {

/// The version of this program, such as "1.2.0".
std::string programVersion();

}  // namespace rondo
