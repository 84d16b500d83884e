#pragma once

#include <string>

#include "engine/results/report.h"

namespace rondo::cli {

/// The report of a script or trace, for the terminal.
std::string outsideText(const Report& report);
/// Why a script failed if that is wanted, what each rank was doing, and what to try.
std::string failureText(const Report& report, bool withMessage);

}  // namespace rondo::cli
