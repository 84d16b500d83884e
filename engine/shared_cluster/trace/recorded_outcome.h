#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "engine/base/functions.h"

namespace rondo {

/// What happened to a trace's jobs on the real cluster.
struct RecordedOutcome {
    std::int64_t peakDevices = 0;
    std::optional<double> meanWaitingSeconds;  ///< empty if the trace does not say when its jobs started
    double meanCompletionSeconds = 0;

    /// A sentence, with times in the format of the simulated result beside it.
    std::string text(FunctionRef<std::string(double seconds)> timeText) const;
};

}  // namespace rondo
