#pragma once

#include <algorithm>
#include <optional>

#include "engine/estimate/step_account.h"
#include "engine/results/report.h"

namespace rondo {

/// How a step or round divides its time, in seconds.
struct StepParts {
    double step = 0;
    double compute = 0;
    double communication = 0;  ///< a measured one includes what overlap hides

    double hidden() const { return std::clamp(compute + communication - step, 0.0, communication); }
    double waiting() const { return std::max(0.0, step - compute - communication); }
};

/// The sums of an account. Its compute includes every optimiser step and the codecs.
StepParts stepPartsOf(const StepAccount& account);
/// The parts of the run's mean step: those of its account if it is a simulation that went as predicted, and
/// otherwise the measured ones. Empty for serving, and if the run has no steps.
std::optional<StepParts> stepPartsOf(const Report& report);

}  // namespace rondo
