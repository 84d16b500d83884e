#include "engine/training/tensors/filter_layout.h"

#include <cstring>

#include "engine/training/tensors/thread_team.h"

namespace rondo {

namespace {

using FourFloats [[gnu::vector_size(16)]] = float;

FourFloats loadFour(const float* from) {
    FourFloats four;
    std::memcpy(&four, from, sizeof four);
    return four;
}

/// Transposes a tile of 4 × 4 values of a matrix with this shape.
template <bool kAdds>
void transposeTile(const float* from, float* to, std::int64_t rows, std::int64_t columns) {
    const FourFloats a = loadFour(from), b = loadFour(from + columns), c = loadFour(from + 2 * columns),
                     d = loadFour(from + 3 * columns);
    const FourFloats abLow = __builtin_shufflevector(a, b, 0, 4, 1, 5),
                     abHigh = __builtin_shufflevector(a, b, 2, 6, 3, 7);
    const FourFloats cdLow = __builtin_shufflevector(c, d, 0, 4, 1, 5),
                     cdHigh = __builtin_shufflevector(c, d, 2, 6, 3, 7);
    const auto put = [&](std::int64_t column, FourFloats four) {
        if (kAdds) four += loadFour(to + column * rows);
        std::memcpy(to + column * rows, &four, sizeof four);
    };
    put(0, __builtin_shufflevector(abLow, cdLow, 0, 1, 4, 5));
    put(1, __builtin_shufflevector(abLow, cdLow, 2, 3, 6, 7));
    put(2, __builtin_shufflevector(abHigh, cdHigh, 0, 1, 4, 5));
    put(3, __builtin_shufflevector(abHigh, cdHigh, 2, 3, 6, 7));
}

template <bool kAdds>
[[gnu::flatten]] void transposeMatrix(const float* from, float* to, std::int64_t rows, std::int64_t columns) {
    const std::int64_t tiledRows = rows / 4 * 4, tiledColumns = columns / 4 * 4;
    const auto move = [=](std::int64_t r, std::int64_t c) {
        to[c * rows + r] = kAdds ? to[c * rows + r] + from[r * columns + c] : from[r * columns + c];
    };
    for (std::int64_t r = 0; r < tiledRows; r += 4)
        for (std::int64_t c = 0; c < tiledColumns; c += 4)
            transposeTile<kAdds>(from + r * columns + c, to + c * rows + r, rows, columns);
    for (std::int64_t c = tiledColumns; c < columns; ++c)
        for (std::int64_t r = 0; r < tiledRows; ++r) move(r, c);
    for (std::int64_t r = tiledRows; r < rows; ++r)
        for (std::int64_t c = 0; c < columns; ++c) move(r, c);
}

template <bool kAdds>
void transposeFilters(const float* from, float* to, std::int64_t filters, std::int64_t rows,
                      std::int64_t columns) {
    constexpr std::int64_t kMinValuesPerThread = 30'000;
    const std::int64_t size = rows * columns;
    splitAmongTeam(filters, kMinValuesPerThread / size, [=](std::int64_t begin, std::int64_t length) {
        for (std::int64_t i = begin; i < begin + length; ++i)
            transposeMatrix<kAdds>(from + i * size, to + i * size, rows, columns);
    });
}

}  // namespace

void copyToChannelsLast(const float* from, float* to, FilterShape shape) {
    transposeFilters<false>(from, to, shape.filters, shape.channels, shape.taps);
}

void addFromChannelsLast(const float* from, float* to, FilterShape shape) {
    transposeFilters<true>(from, to, shape.filters, shape.taps, shape.channels);
}

}  // namespace rondo
