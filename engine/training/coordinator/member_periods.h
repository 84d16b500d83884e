#pragma once

#include <cstdint>
#include <optional>
#include <span>

#include "engine/model/resolved_run.h"
#include "engine/results/report.h"
#include "engine/training/checkpoint/checkpoint.h"

namespace rondo {

/// The part of a run in which its workers stayed the same.
struct MemberPeriod {
    RunSpec spec;  ///< by the ranks of its world
    std::int64_t firstStep = 0, endStep = 0;
    WorldFigures figures = {};
};

/// Diagnoses the longest periods of a run on this computer, each as a cluster of its own, and returns the
/// cause that cost the run most. Its rank is the worker's number. Empty if all periods are too short.
std::optional<Bottleneck> diagnosePeriods(std::span<const MemberPeriod> periods, const DataFacts& data,
                                          const Report& report);

}  // namespace rondo
