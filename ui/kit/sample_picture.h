#pragma once

#include <QImage>
#include <cstdint>
#include <span>

#include "engine/spec/data_spec.h"
#include "ui/kit/theme.h"

namespace rondo::ui {

/// How the pixels of samples lie in memory: channel by channel, 1 or 3 of them.
struct PixelLayout {
    int width = 0, height = 0, channels = 1;
    bool isInk = true;  ///< grey pixels are handwriting, 255 the ink, and no photograph

    std::size_t bytes() const {
        return static_cast<std::size_t>(width) * static_cast<std::size_t>(height) *
               static_cast<std::size_t>(channels);
    }
    bool operator==(const PixelLayout&) const = default;
};

/// The layout of `samples` pictures that take so many bytes together.
PixelLayout layoutOf(int width, int height, std::size_t bytes, std::size_t samples, const DataSpec& data);

/// A sample as people see it: ink is dark on light, as on paper, and light on dark in the dark theme.
QImage samplePicture(std::span<const std::uint8_t> pixels, const PixelLayout& layout, const Theme& theme);

}  // namespace rondo::ui
