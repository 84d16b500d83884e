#pragma once

#include <boost/json/object.hpp>
#include <optional>
#include <string>
#include <vector>

#include "engine/results/run_remedy.h"
#include "engine/studies/answer.h"

namespace rondo {

/// Why a run has its test accuracy, as training variants of it has shown.
struct Explanation {
    /// Another seed alone moves an accuracy by a point or two, so a smaller gap or gain is none.
    static constexpr double kMinGap = 0.03;
    /// How far a run's simulation may end from the run itself.
    static constexpr double kReproductionTolerance = 0.05;

    /// What a suspect costs the run.
    struct Finding {
        std::string kind, name;
        bool isPlural = false;
        double cost = 0;  ///< in accuracy, as the mean over the seeds
        std::vector<std::string> settings = {};
        bool isTooHigh = false;  ///< of the learning rate
        bool overlaps = false;   ///< it showed only after other causes had been removed together with it
        /// Set if the finding names one of a method's own numbers.
        struct Method {
            std::string name;
            bool isPlural = false;
            double cost = 0;     ///< that is left at the number's best value
            std::string phrase;  ///< of that value: "a clipping norm of 2"
        };
        std::optional<Method> method = {};
    };
    struct Variant {
        std::string label;
        RunOutcome outcome;                    ///< with its other seeds
        std::optional<RunRemedy> remedy = {};  ///< if it helps, and the user can choose it
        bool hasComparableTime = true;
        bool hasPredictedTime = false;  ///< it was trained without its network
    };
    enum class Trend : std::uint8_t { Unknown, StillLearning, Overfits, Levelled };
    /// Why nothing is blamed.
    enum class Obstacle : std::uint8_t { None, TwinFailed, NotReproduced };

    Metric score = Metric::TestAccuracy;  ///< by which the run is judged, and so all its variants
    int seeds = 0;                        ///< that every cause rests on
    bool isProvisional = true;
    Obstacle obstacle = Obstacle::None;
    std::vector<Finding> causes;     ///< each is measured without those before it
    std::vector<Finding> harmless;   ///< they cost nothing measurable, as the mean over the seeds
    std::vector<Finding> uncertain;  ///< the seeds disagree
    std::vector<std::string> untested;
    std::optional<double> remainder;  ///< the part of the gap that no change closes; empty if it is not known
    std::string strategy;             ///< set if the remainder is its price
    Trend trend = Trend::Unknown;
    double reportedScore = 0;  ///< of the run itself
    bool isReal = false;
    std::vector<std::string> notes;  ///< sentences about the causes
    std::vector<Variant> variants;   ///< the run comes first, and its plain twin second

    const Variant& twin() const { return variants.at(1); }
    /// How far the twin is ahead.
    double gap() const;
    /// The gap, its causes, and what costs nothing.
    std::string headline() const;
    /// The sentences that follow it.
    std::string details() const;
    /// False if the run's accuracy is far from that of its simulation, or for a real run, of every seed.
    bool isReproduced() const;
    /// An accuracy that the best variants reach with every seed.
    std::optional<double> target() const;
    /// A line of titles, and one for each variant: its label, its accuracy, its time, and its time to
    /// target().
    std::vector<std::vector<std::string>> table() const;
};

/// A run's score, or 0 if it has failed or is worse than that. An R² has no lower limit.
double boundedScoreOf(const RunOutcome& run, Metric score);
/// Its mean over the seeds.
double meanScoreOf(const RunOutcome& outcome, Metric score);

boost::json::object toJson(const Explanation& explanation);

}  // namespace rondo
