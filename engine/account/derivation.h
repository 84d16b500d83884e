#pragma once

#include <boost/json/array.hpp>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "engine/account/step_work.h"

namespace rondo {

/// One step of the arithmetic behind a predicted time.
struct DerivationLine {
    std::string label;       ///< "At its bandwidth, that takes"
    std::string arithmetic;  ///< "4.71 MB ÷ 100 Mbit/s = 376 ms"
    double value = 0;
    std::string unit;  ///< "s", "bytes" or "FLOP"
    bool isSymbolic = false;

    std::string text() const { return label + ": " + arithmetic; }
    bool operator==(const DerivationLine&) const = default;
};

inline constexpr std::size_t kMaxDerivationLines = 4;

/// What to derive. Without any of these, it is the largest part of the step.
struct DerivationSubject {
    std::optional<int> rank = {};                        ///< a worker's compute time, or a server's link
    std::optional<std::pair<int, int>> connection = {};  ///< the busiest link on its way
    std::optional<int> site = {};                        ///< its uplink
    bool operator==(const DerivationSubject&) const = default;
};

/// Derives the largest pieces of the account, or a subject's time, from the run's own numbers. The lines in
/// seconds add up to at most the step, and to at least four fifths of it; the symbolic form comes last and
/// repeats the whole. Empty if the subject has no part in the step. `work` is that of predictedWork().
std::vector<DerivationLine> deriveStep(const ResolvedRun& run, const Prediction& prediction,
                                       const StepWork& work, const DerivationSubject& subject = {});

/// "Why a step takes 408 ms"
std::string derivationTitle(const RunSpec& spec, double stepSeconds);
boost::json::array toJson(std::span<const DerivationLine> lines);

}  // namespace rondo
