#pragma once

#include <string_view>

#include "engine/events/event.h"

namespace rondo {

/// A span's name in exported files. It is that of its phase, except "backward" for both backward passes in
/// one, "local_training" for a client's local steps, and "transfer" for a transfer that includes no waiting.
inline std::string_view exportedName(Phase phase, bool fused, bool transferOnly) {
    if (phase == Phase::BackwardInput && fused) return "backward";
    if (phase == Phase::Forward && fused) return "local_training";
    return phase == Phase::Synchronise && transferOnly ? "transfer" : nameOf(phase);
}

}  // namespace rondo
