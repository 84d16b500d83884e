#pragma once

#include <optional>
#include <span>

#include "engine/estimate/predict.h"
#include "engine/results/time_shares.h"

namespace rondo {

/// What it takes to repeat steps that are over.
struct FinishedSteps {
    ResolvedRun run;                             ///< by the ranks of these steps
    std::span<const std::int64_t> amounts = {};  ///< the samples of each client or worker that has its own
    bool endsAsPlanned = false;                  ///< they last until every worker has made its planned steps
    std::int64_t firstStep = 0;
    std::optional<std::int64_t> samples = {};  ///< that all workers have trained on in these steps
    MeasuredClass machines = {};               ///< of a class
};

struct DiagnosisInput {
    const RunSpec& spec;
    const Prediction& prediction;
    MeasuredInterval measured;
    std::span<const TimeSplit> split = {};  ///< by rank; it tells how long the others wait for a worker
    TimeShares shares = timeSharesOf(spec, measured, split);
    /// Without it, no slow worker, slow link or fault gets a cost, unless the interval `isPredicted`.
    std::optional<FinishedSteps> finished = {};
    bool isPredicted = false;
    ServingFigures serving = {};  ///< it and `traffic` are only for a run that answers requests
    std::span<const LinkReport> traffic = {};
};

/// The cause that takes the most time, if it reaches its threshold (longest_delay.h). The overheads of a
/// strategy come from `prediction.delay`, and the measured times decide the rest, such as shared cores.
Bottleneck diagnose(const DiagnosisInput& input);
Bottleneck diagnoseServing(const DiagnosisInput& input);
/// For all steps of a report, which are repeated if there is a `run`.
Bottleneck diagnose(const Report& report, const Prediction& prediction, const ResolvedRun* run = nullptr,
                    std::span<const std::int64_t> amounts = {});

/// False if it was stopped, or may have met a condition before its last step.
bool endedAsPlanned(const Report& report);

}  // namespace rondo
