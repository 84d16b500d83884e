#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <span>

#include "engine/base/random.h"

namespace rondo {

/// A point of a written digit: x to the right, y down. A digit is about 1 high and centred on (0, 0).
struct PenPoint {
    float x = 0, y = 0;
};
/// The points through which a stroke passes in a smooth curve. After a sharp corner a new stroke begins at
/// the same point.
using PenStroke = std::span<const PenPoint>;
using Glyph = std::span<const PenStroke>;

/// The ways to write a digit from 0 to 9, the most common first; never empty.
std::span<const Glyph> glyphsOf(int digit);

inline constexpr int kDigitSide = 28;
inline constexpr std::size_t kDigitPixels = std::size_t{kDigitSide} * kDigitSide;

/// How one person writes: drawn once per writer, so that the digits of a writer resemble each other.
struct Writer {
    float slant = 0;         ///< sideways per height, positive leans to the right
    float width = 1;         ///< of a digit, relative to the usual
    float height = 19;       ///< pixels
    float penRadius = 1.2f;  ///< pixels
    float unsteadiness = 0;  ///< how far points differ from sample to sample, in digit heights
    float ink = 1;           ///< blackness of the stroke's core, 0–1
    std::array<std::uint8_t, 10> favourite{};  ///< way of writing each digit that is used most
    std::uint64_t habit = 0;                   ///< seed of the writer's own deviations from the model strokes
};
Writer makeWriter(std::uint64_t seed);

/// Draws one digit in this writer's hand, a little different for every `random`. `pixels`: kDigitPixels
/// bytes, row by row, 0 for paper, 255 for ink. Cost: about 20 µs. Thread: any.
void writeDigit(int digit, const Writer& writer, Random random, std::span<std::uint8_t> pixels);

}  // namespace rondo
