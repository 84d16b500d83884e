#pragma once

#include "engine/base/result.h"
#include "engine/results/outside_report.h"

namespace rondo::profiler {

/// A change to a traced job. The default changes nothing.
struct WhatIf {
    bool noStraggler = false;  ///< in each step, no rank needs longer for its own work than the median rank
    double bandwidth = 1, speed = 1, loading = 1;
    bool overlap = false;  ///< a rank waits for a transfer only if its link has had no time for it
    bool noLoading = false, noTransfers = false, noCpuOverhead = false;
    std::vector<std::size_t> stragglers =
        {};  ///< if there are any, noStraggler changes only these; ascending indices

    /// Combines the values of --what-if.
    static Result<WhatIf> parse(const std::vector<std::string>& changes);
    WhatIfEstimate estimateOf(double stepSeconds) const;
    bool operator==(const WhatIf&) const = default;
};

}  // namespace rondo::profiler
