#pragma once

#include <string>

#include "engine/base/result.h"

namespace rondo {

/// A page of resources/web as one HTML document.
struct WebPage {
    std::string html;
    /// A Content-Security-Policy that allows the page's own scripts and styles by their hashes, embedded
    /// images, and nothing else.
    std::string policy;
};

/// Replaces each line of the file that links a script or style sheet with that file's contents.
Result<WebPage> readWebPage(const std::string& folder, const std::string& name);

}  // namespace rondo
