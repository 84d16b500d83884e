#pragma once

#include <span>
#include <string>
#include <vector>

#include "engine/planner/planner.h"

namespace rondo {

/// The measured step time of a published training run.
struct MeasuredRun {
    std::string source;   ///< "Narayanan et al. 2021, table 1"
    std::string title;    ///< "GPT 39B"
    PlanRequest request;  ///< with every choice fixed
    double seconds = 0;
    bool megatron = false;  ///< a row of the two Megatron-LM papers, without ZeRO
    bool fitted = true;     ///< false if it is only compared, and has no influence on the constants
    /// Its software used the network far less efficiently than today's, so the estimate is much too fast.
    bool outdated = false;
    /// It recomputed parts of its layers that no choice of the planner matches, so it may seem not to fit.
    bool partialRecomputation = false;
};
std::span<const MeasuredRun> measuredRuns();

/// The plan of a measured run, on a GPU with the shipped constants.
LargeRun largeRunOf(const MeasuredRun& measured);
/// The estimated step time divided by the measured one, minus 1.
double relativeError(const MeasuredRun& measured, const GpuEfficiency& efficiency);

/// The relative errors of some runs with the shipped constants.
struct ErrorSummary {
    std::int64_t runs = 0;
    double mean = 0;  ///< of their absolute values
    double lowest = 0, highest = 0;
};
ErrorSummary summariseErrors(bool (*includes)(const MeasuredRun&));
/// The sentences that state how far an estimate may be off.
std::string accuracyText();

/// One of the members of GpuEfficiency.
using EfficiencyConstant = double GpuEfficiency::*;
/// Changes these constants of `start` to minimise the squared relative error of the runs that are `fitted`.
/// Unless the constants of Megatron-Core are among them, these follow the plain ones.
GpuEfficiency fitEfficiency(std::span<const MeasuredRun> runs, GpuEfficiency start,
                            std::span<const EfficiencyConstant> constants);

}  // namespace rondo
