#pragma once

#include "engine/spec/run_spec.h"

namespace rondo {

/// What has been done to the times of a run that isSlowed(). A slow motion below 1 makes them shorter.
inline const char* paceWord(const RunSpec& spec) {
    return slowMotionOf(spec) < 1 ? "sped up" : "slowed";
}

}  // namespace rondo
