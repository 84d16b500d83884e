#pragma once

#include <array>
#include <cstdint>

namespace rondo {

/// A height and a width: of an image, or of a window, stride or padding. One number stands for both.
struct Sides {
    constexpr Sides(std::int64_t both = 0) : height(both), width(both) {}
    constexpr Sides(std::int64_t rows, std::int64_t columns) : height(rows), width(columns) {}

    std::int64_t area() const { return height * width; }
    bool isSquare() const { return height == width; }
    std::array<std::int64_t, 2> list() const { return {height, width}; }
    bool operator==(const Sides&) const = default;

    std::int64_t height, width;
};

/// The output size of a convolution or pooling.
inline Sides afterWindow(Sides image, Sides window, Sides stride, Sides padding) {
    return {(image.height + 2 * padding.height - window.height) / stride.height + 1,
            (image.width + 2 * padding.width - window.width) / stride.width + 1};
}

}  // namespace rondo
