#pragma once

#include <optional>
#include <string>

#include "engine/explanation/explanation.h"
#include "engine/results/report.h"

namespace rondo::cli {

/// Trains the variants of a finished run, until Ctrl-C. Without an explanation, standard error says why.
std::optional<Explanation> explainRun(const Report& report, bool quiet);

std::string explanationText(const Explanation& explanation);

}  // namespace rondo::cli
