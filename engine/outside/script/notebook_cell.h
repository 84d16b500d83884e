#pragma once

#include <cstddef>
#include <string>

namespace rondo {

/// A notebook's cell as plain Python, with the same number of lines.
struct PlainCell {
    std::string code;
    std::size_t skippedCommands = 0;
};

/// Removes what only IPython understands: "!ls", "%timeit f()", "files = !ls", "dist.send?" and "pip install
/// x". The code after "%time" stays.
PlainCell withoutIpythonCommands(const std::string& source);

}  // namespace rondo
