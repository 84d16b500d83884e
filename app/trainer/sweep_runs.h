#pragma once

#include <span>
#include <string>

#include "engine/base/functions.h"
#include "engine/results/report.h"

namespace rondo::cli {

/// Trains these runs, side by side where that does not change their results, until Ctrl-C. `onReport` gets
/// them one at a time and in order. Unless it is `quiet`, standard error has a line for each under its name.
/// It warns of settings that have no effect in any run, and of the `varied` ones that have none in some.
void runSweep(std::span<const RunSpec> specs, std::span<const std::string> varied,
              FunctionRef<std::string(std::size_t)> nameOf, bool quiet,
              FunctionRef<void(std::size_t, const Report&)> onReport);

}  // namespace rondo::cli
