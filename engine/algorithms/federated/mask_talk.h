#pragma once

#include <cstdint>

#include "engine/spec/run_spec.h"

namespace rondo {

/// The short messages with which a client of a round with masks agrees with others, and helps to take the
/// masks off (masked_round.h).
struct MaskTalk {
    std::int64_t bytesDown = 0, bytesUp = 0;
    std::int64_t twoWays = 0;  ///< messages there, and as many back
    double bytes() const { return static_cast<double>(bytesDown + bytesUp); }
};
/// Before the client trains, and after its answer, in a round of so many clients. Nothing without masks.
MaskTalk talkBefore(const RunSpec& spec, std::int64_t clients);
MaskTalk talkAfter(const RunSpec& spec, std::int64_t clients);

}  // namespace rondo
