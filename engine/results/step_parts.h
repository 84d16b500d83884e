#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <span>

#include "engine/results/report.h"

namespace rondo {

/// How a step or round divides its time, in seconds.
struct StepParts {
    double step = 0;
    double compute = 0;
    double communication = 0;  ///< including what overlap hides

    double hidden() const { return std::clamp(compute + communication - step, 0.0, communication); }
    double waiting() const { return std::max(0.0, step - compute - communication); }
};

/// One worker's seconds in a step.
struct WorkerSeconds {
    double compute = 0;
    double transfer = 0;  ///< in which it only sends or receives
    double exchange = 0;  ///< in its collectives, pushes and pulls, with their waiting and their overlap
};

/// The compute time is that of the slowest worker that a step waits for. The communication time is that of
/// the worker that waits least for the others.
StepParts stepPartsOf(const RunSpec& spec, double stepSeconds, std::span<const WorkerSeconds> workers);
/// The parts of a federated round are the means of the clients' tasks, which took `sum` together.
StepParts roundPartsOf(double roundSeconds, const WorkerSeconds& sum, std::int64_t tasks);
/// Empty for serving, and if the run has no steps.
std::optional<StepParts> stepPartsOf(const Report& report);

}  // namespace rondo
