#include "engine/data/arrays/array_values.h"

#include <algorithm>
#include <array>
#include <cmath>
#include <limits>

#include "engine/base/plain_number.h"

namespace rondo {

namespace {

struct ValueBounds {
    double min = std::numeric_limits<double>::infinity(), max = -min;

    void add(double value) {
        min = std::min(min, value);
        max = std::max(max, value);
    }
    double range() const { return max - min; }
};

void forEachValue(const NpyArray& array, const auto& use) {
    std::array<double, 4096> some{};
    for (std::size_t from = 0, size = array.size(); from < size; from += some.size()) {
        const auto part = std::span(some).first(std::min(some.size(), size - from));
        array.read(from, part);
        for (const double value : part) use(value);
    }
}

bool hasOnly256Levels(const NpyArray& array, const PixelLevels& levels) {
    const double white = levels.schema.white;
    // Dividing by 255 rounds, and half floats have ten bits.
    const double tolerance = white == 255 ? 0 : array.width == 2 ? 1e-3 : 1e-6;
    bool exact = true;
    forEachValue(array, [&](double value) {
        const double rounded = levels.byteOf(value) * white / 255;
        exact = exact && value >= 0 && value <= white && std::abs(value - rounded) <= tolerance * rounded;
    });
    return exact;
}

}  // namespace

std::uint8_t PixelLevels::byteOf(double value) const {
    const double above = std::clamp(value, schema.black, schema.white) - schema.black;
    return static_cast<std::uint8_t>(static_cast<int>(above * 510 / (schema.white - schema.black) + 1) / 2);
}

std::string PixelLevels::note() const {
    if (schema.keepsValues)
        return "The pixels are read as stored. Set data.keep_values to false to rescale them to 256 "
               "levels from 0 to 1";
    if (exact) return {};
    return "Pixel values from " + plainNumber(schema.black) + " to " + plainNumber(schema.white) +
           " are rescaled to 256 levels from black to white. Set data.keep_values to true to keep them";
}

PixelLevels guessLevels(std::span<const NpyArray> arrays, std::span<const NpyArray> heldOut,
                        std::optional<double> white, std::optional<bool> keep) {
    constexpr double kLargest = 1e30, kMaxSmallValue = 32;
    PixelLevels levels;
    const auto boundsOf = [&](std::span<const NpyArray> some) {
        ValueBounds bounds;
        for (const NpyArray& array : some)
            forEachValue(array, [&](double value) {
                if (!(std::abs(value) <= kLargest)) levels.broken = levels.broken.value_or(value);
                bounds.add(value);
            });
        return bounds;
    };
    const ValueBounds all = boundsOf(arrays), others = boundsOf(heldOut);
    ImageSchema& image = levels.schema;
    image.white = white.value_or(all.max <= 1 ? 1 : 255);
    image.keepsValues = keep.value_or(false);
    if (white) return levels;
    levels.exact = !levels.broken && std::ranges::all_of(arrays, [&](const NpyArray& array) {
        return hasOnly256Levels(array, levels);
    });
    if (all.min < 0 || all.max > image.white) {
        image.black = all.min;
        image.white = all.range() > 0 ? all.max : all.min + std::max(1.0, std::abs(all.min));
    }
    const bool isSmall = std::max(-all.min, all.max) <= kMaxSmallValue;
    image.keepsValues = keep.value_or(arrays.front().kind == 'f' && isSmall && !levels.exact);
    if (isSmall && all.min >= 0 && all.max > 1) {
        image.white = all.max;
        levels.dim = !image.keepsValues;
    }
    const double range = image.white - image.black;
    if (others.min < image.black - range) levels.outlier = others.min;
    if (others.max > image.white + range) levels.outlier = others.max;
    return levels;
}

bool isTooNarrowForImages(const NpyArray& array) {
    constexpr std::int64_t kMaxNarrowSide = 12;
    const auto [narrow, wide] = std::minmax(array.dims.at(1), array.dims.at(2));
    return narrow <= std::min(kMaxNarrowSide, wide / 3);
}

bool hasUnequalSensors(const NpyArray& array) {
    constexpr double kMaxRangeRatio = 32;
    const auto height = static_cast<std::size_t>(array.dims.at(1)),
               width = static_cast<std::size_t>(array.dims.at(2));
    std::vector<ValueBounds> rows(height), columns(width);
    ValueBounds all;
    std::size_t index = 0;
    forEachValue(array, [&](double value) {
        all.add(value);
        rows[index / width % height].add(value);
        columns[index++ % width].add(value);
    });
    const auto hasFaintLines = [&](const std::vector<ValueBounds>& lines) {
        const auto isFaint = [&](const ValueBounds& line) {
            return line.range() > 0 && kMaxRangeRatio * line.range() < all.range();
        };
        return 4 * std::ranges::count_if(lines, isFaint) >= std::ssize(lines);
    };
    return hasFaintLines(rows) != hasFaintLines(columns);  // an image's dark border has both
}

}  // namespace rondo
