#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>

#include "engine/results/bottleneck.h"

namespace rondo {

/// The diagnosis of a part of a run in which its members and speeds stayed the same, or of an interruption.
struct PeriodCause {
    Bottleneck found;  ///< its fraction is of `seconds`, and its rank is a worker's number
    double seconds = 0;
    std::int64_t firstStep = 0, lastStep = 0;  ///< from 1
    std::int64_t workers = 0;                  ///< 0 for an interruption, whose cause states its step
    std::optional<CausePart> leading = {};     ///< tells causes without a rank apart
};

/// Adds up what the same cause has cost in several periods, and returns the one that cost the run most, with
/// its steps. Its fraction is of `runSeconds`. A step is called `step`, and a worker `worker`. There must be
/// a period.
Bottleneck costliestCause(std::span<const PeriodCause> periods, double runSeconds, const std::string& step,
                          const std::string& worker);

}  // namespace rondo
