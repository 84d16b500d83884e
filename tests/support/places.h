#pragma once

/// Absolute paths for tests. Only places.cpp is compiled with them, so ccache can reuse the other objects in
/// another checkout. The results stay valid, and convert to both QString and std::string.
namespace rondo::test {

/// A path in the checkout, such as "resources/runs", or the checkout itself.
const char* sourcePath(const char* relative = "");

/// A path in the build folder, such as "app/rondo-cli", or that folder itself.
const char* buildPath(const char* relative = "");

}  // namespace rondo::test
