#pragma once

#include <cstddef>
#include <span>

#include "engine/algorithms/compression/tally.h"
#include "engine/base/functions.h"

namespace rondo {

/// The number of values that a codec processes at a time. Such a block fits in the L1 cache.
inline constexpr std::size_t kCodecBlock = 2048;

/// Adds `values` to `into`, which has the same length.
void addValues(std::span<const float> values, std::span<float> into);

/// Subtracts from `values` what a receiver decodes, and measures both lengths in the same pass. For each
/// block in turn, `decode` gets the index of its first value, and zeros to which it adds the decoded values.
SquaredLengths subtractDecoded(std::span<float> values,
                               FunctionRef<void(std::size_t, std::span<float>)> decode);

}  // namespace rondo
