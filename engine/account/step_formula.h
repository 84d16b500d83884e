#pragma once

#include <optional>
#include <string>

#include "engine/estimate/predict.h"

namespace rondo {

/// The time of a step as a formula, with the numbers of one run.
struct StepFormula {
    std::string equation;  ///< "Step = compute + 2(N−1)(α + S/(Nβ)) = 3 ms"
    std::string values;    ///< "N = 8 workers, gradient size S = 796 kB, …"
};

/// For simulated all-reduce, parameter-server and pipeline runs whose ranks share their steps. Where the
/// formula differs from the predicted step, a further term names the difference. Empty if no closed form is
/// within 1% of the simulated communication, as with unequal links. The settings must be valid.
std::optional<StepFormula> stepFormulaOf(const ResolvedRun& run, const Prediction& prediction);

}  // namespace rondo
