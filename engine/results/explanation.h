#pragma once

#include <boost/json/object.hpp>
#include <optional>
#include <string>
#include <vector>

#include "engine/results/answer.h"
#include "engine/results/run_remedy.h"

namespace rondo {

/// Why a run has its test accuracy, as training variants of it has shown.
struct Explanation {
    /// What a suspect costs the run.
    struct Finding {
        std::string kind, name;
        bool isPlural = false;
        double cost = 0;  ///< in accuracy, as the mean over the seeds
    };
    struct Variant {
        std::string label;
        RunOutcome outcome;                    ///< with its other seeds
        std::optional<RunRemedy> remedy = {};  ///< if it helps, and the user can choose it
    };
    enum class Trend : std::uint8_t { Unknown, StillFalling, Overfits, Levelled };

    int seeds = 0;  ///< that every finding rests on
    bool isProvisional = true;
    std::vector<Finding> causes;     ///< the costliest first
    std::vector<Finding> harmless;   ///< they cost nothing measurable
    std::vector<Finding> uncertain;  ///< the seeds disagree
    std::vector<std::string> untested;
    int rateExponent = 0;  ///< the power of ten that improves the learning rate, if that is a cause
    double jointCost = 0;  ///< of all suspects and the rate together, if no single one is a cause
    Trend trend = Trend::Unknown;
    std::optional<double> realScore;  ///< of a run that was not simulated
    std::string staleness;            ///< a sentence
    std::vector<Variant> variants;    ///< the run itself comes first

    Metric mainScore() const {
        return variants.empty() ? Metric::TestAccuracy : variants.front().outcome.mainScore();
    }
    /// The causes, and what costs nothing.
    std::string headline() const;
    /// The sentences that follow it.
    std::string details() const;
    /// False if the real run's accuracy is far from that of every simulated seed.
    bool isReproduced() const;
    /// An accuracy that the best variants reach with every seed.
    std::optional<double> target() const;
    /// A line of titles, and one for each variant: its label, its accuracy, its time, and its time to
    /// target().
    std::vector<std::vector<std::string>> table() const;
};

/// A run's main score, or 0 if it has failed or is worse than that. An R² has no lower limit.
double boundedScoreOf(const RunOutcome& run);
/// Its mean over the seeds.
double meanScoreOf(const RunOutcome& outcome);

boost::json::object toJson(const Explanation& explanation);

}  // namespace rondo
