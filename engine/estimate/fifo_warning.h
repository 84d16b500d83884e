#pragma once

#include <string>

#include "engine/model/resolved_run.h"

namespace rondo {

/// A warning if the workers' links differ and fifo link sharing decides the result; otherwise empty. It may
/// cost two predictions.
std::string fifoWarning(const ResolvedRun& run);

}  // namespace rondo
