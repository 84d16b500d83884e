#pragma once

#include <optional>
#include <string>

#include "engine/estimate/predict.h"

namespace rondo {

/// The time of a step as a formula, with the numbers of one run.
struct StepFormula {
    std::string equation;  ///< "Step = compute + 2(N−1)(α + S/(Nβ)) = 1.2 ms + 1.8 ms = 3 ms"
    std::string values;    ///< "N = 8, α = 50 µs, S = 796 kB, β = 10 Gbit/s"
};

/// True for simulated all-reduce, parameter-server and pipeline runs with more than one rank.
bool mayHaveStepFormula(const RunSpec& spec);
/// Where the formula differs from the predicted step, a further term states the difference. Empty if no
/// closed form is within 1% of the simulated communication, as with unequal links. The settings must be
/// valid.
std::optional<StepFormula> stepFormulaOf(const ResolvedRun& run, const Prediction& prediction);

}  // namespace rondo
