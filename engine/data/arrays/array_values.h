#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>

#include "engine/data/arrays/npy.h"
#include "engine/data/schema.h"

// What the values of an array of images mean.

namespace rondo {

/// How stored values become pixels.
struct PixelLevels {
    ImageSchema schema;
    bool exact = true;  ///< whole numbers from 0 to 255, or these divided by 255
    bool dim = false;   ///< the values are so small, such as 0 to 16, that the largest one was taken as white
    std::optional<double> broken = {};   ///< a value that is not finite or far too large
    std::optional<double> outlier = {};  ///< a held-out value that lies far beyond black or white

    std::uint8_t byteOf(double value) const;
    /// Empty if the values are the usual ones.
    std::string note() const;
};

/// Looks at all values. Floats of about unit size keep their values, and other ranges are cut into 256
/// levels. A given `white` level or `keep` overrides the guess. The `heldOut` arrays do not affect it.
PixelLevels guessLevels(std::span<const NpyArray> arrays, std::span<const NpyArray> heldOut,
                        std::optional<double> white, std::optional<bool> keep);

// Signs that an array with three axes is (samples, time, sensors) or (samples, sensors, time).
bool isTooNarrowForImages(const NpyArray& array);
/// True if its rows, or else its columns, have very different ranges.
bool hasUnequalSensors(const NpyArray& array);

}  // namespace rondo
