#pragma once

#include <string>

#include "engine/outside/script/launch.h"

namespace rondo {

struct GlooVerdict {
    bool failed = false;
    /// A clause without a full stop: the mistake, or else why Gloo could not decide. Empty if the solution
    /// passed.
    std::string reason;
};

/// Runs the check of a built-in exercise on real Gloo, on loopback. A run that takes too long is undecided.
GlooVerdict checkOnGloo(const ScriptLaunch& launch, std::int64_t ranks);

}  // namespace rondo
