#pragma once

#include <functional>
#include <optional>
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
    /// False if it was first compared with an estimate after the model and its constants were fixed.
    bool fitted = true;
    /// Its software used the network or computed attention far less efficiently than today's. It is not
    /// fitted.
    bool outdated = false;
    /// It recomputed parts of its layers that no choice of the planner matches, so it may seem not to fit.
    bool partialRecomputation = false;
    std::optional<double> peakGib;  ///< of each GPU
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
ErrorSummary summariseErrors(const std::function<bool(const MeasuredRun&)>& includes);

/// Kinds of runs whose estimates have errors of their own size. A run is of the first kind that describes it.
enum class PlannedRunKind { Lora, Experts, LongContext, SmallDense, Dense };
PlannedRunKind runKindOf(const PlanRequest& request);
/// "runs with experts"
std::string runKindText(PlannedRunKind kind);
/// The sentences that state how far the step times of this request may be off.
std::string accuracyText(const PlanRequest& request);

/// One of the members of GpuEfficiency.
using EfficiencyConstant = double GpuEfficiency::*;
/// Changes these constants of `start` to minimise the squared relative error of the runs that are `fitted`.
/// Unless `tunedMatmul` is among them, it follows `matmul`.
GpuEfficiency fitEfficiency(std::span<const MeasuredRun> runs, GpuEfficiency start,
                            std::span<const EfficiencyConstant> constants);

}  // namespace rondo
