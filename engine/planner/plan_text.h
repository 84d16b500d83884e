#pragma once

#include <string>

#include "engine/planner/planner.h"

namespace rondo {

// The sentences that the terminal and the window share.

/// "t = 8, p = 16, d = 64, b = 1, v = 2, ZeRO 1, selective recomputation"
std::string describePlan(const ParallelPlan& plan);
/// "8-way tensor × 16-way pipeline × 64-way data parallelism, ZeRO-1, selective recomputation"
std::string planInWords(const ParallelPlan& plan);
/// "Needs 112 GB per GPU, 32 GB more than the 80 GB it has. Activations take 70 GB." Empty if the plan fits.
std::string whyItDoesNotFit(const RankedPlan& plan);
/// "The pipeline bubble takes 23% of each step.", for the largest cost besides forward and backward passes.
std::string largestOverhead(const StepBreakdown& time);

/// Rewrites a count such as "15T", "300 B" or "1.4 trillion" with an exponent, and returns other text
/// unchanged.
std::string withoutCountSuffix(std::string text);

}  // namespace rondo
