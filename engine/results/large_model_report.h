#pragma once

#include <string>

#include "engine/model/large/parallel_plan.h"
#include "engine/results/report.h"

namespace rondo {

/// `samplesPerSecond` counts the sequences of all replicas, and may be 0.
LargeModelReport throughputOf(const LargeRun& run, double samplesPerSecond);

}  // namespace rondo
