#include "engine/data/generated/centred_digits.h"

#include <algorithm>
#include <array>
#include <cmath>

#include "engine/data/generated/digits.h"

namespace rondo {

namespace {

using DigitImage = std::array<std::uint8_t, kDigitPixels>;

/// Bilinear, and black outside the image.
double brightnessAt(const DigitImage& image, double x, double y) {
    const int left = static_cast<int>(std::floor(x)), top = static_cast<int>(std::floor(y));
    double sum = 0;
    for (int row = std::max(top, 0); row <= std::min(top + 1, kDigitSide - 1); ++row)
        for (int column = std::max(left, 0); column <= std::min(left + 1, kDigitSide - 1); ++column)
            sum += image[static_cast<std::size_t>(row) * kDigitSide + static_cast<std::size_t>(column)] *
                   (1 - std::abs(x - column)) * (1 - std::abs(y - row));
    return sum;
}

DigitImage croppedAndCentred(const DigitImage& image) {
    constexpr int kMinInk = 64;  // Anything darker is the paper's noise.
    constexpr double kFittedSide = 20, kMiddle = (kDigitSide - 1) / 2.0;
    int left = kDigitSide, right = 0, top = kDigitSide, bottom = 0;
    double mass = 0, xSum = 0, ySum = 0;
    for (int at = 0; const std::uint8_t ink : image) {
        const int x = at % kDigitSide, y = at / kDigitSide;
        ++at;
        if (ink <= kMinInk) continue;
        left = std::min(left, x);
        right = std::max(right, x);
        top = std::min(top, y);
        bottom = std::max(bottom, y);
        mass += ink;
        xSum += ink * x;
        ySum += ink * y;
    }
    if (mass == 0) return image;
    const double step = (std::max(right - left, bottom - top) + 1) / kFittedSide;
    DigitImage fitted{};
    for (int at = 0; std::uint8_t & pixel : fitted) {
        const int x = at % kDigitSide, y = at / kDigitSide;
        ++at;
        pixel = static_cast<std::uint8_t>(std::lround(
            brightnessAt(image, xSum / mass + (x - kMiddle) * step, ySum / mass + (y - kMiddle) * step)));
    }
    return fitted;
}

}  // namespace

void cropAndCentre(Samples& digits) {
    for (auto pixels = digits.pixels.begin(); pixels != digits.pixels.end(); pixels += kDigitPixels) {
        DigitImage image{};
        std::copy_n(pixels, kDigitPixels, image.begin());
        std::ranges::copy(croppedAndCentred(image), pixels);
    }
}

}  // namespace rondo
