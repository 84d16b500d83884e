#pragma once

#include "engine/results/report.h"

namespace rondo {

/// What limits the speed of a script. `latencyFraction` is the part of its messages' time that is latency.
Bottleneck diagnoseScript(const Report& report, double latencyFraction, bool pointToPoint);

}  // namespace rondo
