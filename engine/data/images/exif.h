#pragma once

#include <string_view>

namespace rondo {

/// The EXIF orientation, 1 to 8, of a JPEG, PNG or WebP file; 1 (upright) if the tag is absent or damaged.
int exifOrientation(std::string_view file);

}  // namespace rondo
