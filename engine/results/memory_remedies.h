#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "engine/model/rank_memory.h"
#include "engine/model/resolved_run.h"

namespace rondo {

/// A change of the settings that lowers the memory of a run that does not fit.
struct MemoryRemedy {
    std::string title;  ///< "ZeRO stage 2"
    RunSpec spec;       ///< valid
    std::int64_t peak = 0;
    bool fits = false;

    /// "ZeRO stage 2 would make it fit, with a peak of 1.52 MB."
    std::string sentence() const;
};

/// For each way of saving memory, the first change with which the run fits, such as the lowest ZeRO stage
/// or the first doubling of the workers. If no single change is enough, the first remedy combines several.
/// Changes that help but are not enough come after those that are, and the last remedy is always a larger
/// device. Each peak is that of the ledger for the changed settings. Empty if the run fits.
///
/// The settings must be valid. Cost: up to a few hundred ledgers.
std::vector<MemoryRemedy> memoryRemedies(const ResolvedRun& run);

/// Fills in `report.remedies` if the run does not fit.
void addRemedies(MemoryReport& report, const ResolvedRun& run);

/// A warning with the shortfall and the best remedy; empty if the run fits.
std::string memoryWarning(const MemoryReport& report);

}  // namespace rondo
