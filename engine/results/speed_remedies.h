#pragma once

#include <stop_token>
#include <string>
#include <vector>

#include "engine/model/resolved_run.h"

namespace rondo {

/// A change of the settings that shortens a run's steps.
struct SpeedRemedy {
    enum class Price { None, ChangesTraining, NeedsHardware };
    std::string title;             ///< "Split the batch by speed"
    std::vector<std::string> set;  ///< "path=value", as --set takes them
    Price price = Price::None;
    double speedup = 1;
    RunSpec spec = {};  ///< valid

    /// "Split the batch by speed: 2.1× faster", followed by its price if it has one.
    std::string text() const;
};

/// The changes that are predicted to gain at least 5% and still fit in memory, best first. Empty unless the
/// run trains in simulated time without faults, which predictions ignore. The settings must be valid. Cost:
/// about ten predictions. Thread: any.
std::vector<SpeedRemedy> speedRemedies(const ResolvedRun& run, const std::stop_token& stop = {});

}  // namespace rondo
