#pragma once

#include "engine/config/run_spec.h"
#include "engine/core/result.h"

namespace rondo {

/// Warnings about settings that differ from their defaults but have no effect in this run, such as a link's
/// bandwidth on threads. There is one warning for each reason; `where` is the first setting that it names.
Problems unusedSettings(const RunSpec& spec);

}  // namespace rondo
