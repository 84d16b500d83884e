#pragma once

#include <boost/json/object.hpp>
#include <boost/json/value.hpp>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "engine/results/metrics.h"
#include "engine/results/recorded_run.h"
#include "engine/settings/setting_differences.h"

namespace rondo {

/// A figure of two runs; null where it isn't known.
struct FigurePair {
    std::string name;  ///< as in reports
    boost::json::value a, b;
    std::optional<Metric> metric = {};  ///< empty for a text or a phase
};

/// What the losses and the checksum of the final weights tell. Equal losses don't prove equal weights: a
/// difference in a weight's last digits may take some steps to reach a loss.
struct WeightsComparison {
    std::size_t equalLosses = 0;  ///< to the bit, before the first that differs
    struct Loss {
        LossKey key;
        double a = 0, b = 0;
    };
    std::optional<Loss> firstDifferent;
    std::optional<bool> equalAtEnd;  ///< to the bit; empty where that isn't known, or the runs have made
                                     ///< different numbers of steps
    std::int32_t steps = 0;          ///< at the end, where equalAtEnd is known
};

/// Only virtual time is exact, so only then single steps are compared.
struct TimesComparison {
    bool sameClock = false;  ///< both runs are in virtual time, or neither is
    bool compared = false;   ///< both have exact times of the same steps
    /// The first span that has ended in one run and not in the other, as it is in both; empty where a run has
    /// no such span.
    struct Pair {
        std::optional<Span> a, b;
        const Span& either() const { return a ? *a : *b; }
    };
    std::optional<Pair> firstDifferent;
};

/// How two runs differ.
struct RunComparison {
    std::vector<SettingDifference> settings;
    std::vector<FigurePair> figures;
    std::vector<FigurePair> phases;  ///< mean seconds of a worker in a step
    WeightsComparison weights;
    TimesComparison times;
};

/// Reads the recordings again if their times differ.
RunComparison compareRuns(const RecordedRun& a, const RecordedRun& b);

/// As `rondo-cli compare --json` prints it.
boost::json::object toJson(const RunComparison& comparison);

}  // namespace rondo
