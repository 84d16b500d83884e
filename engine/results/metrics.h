#pragma once

#include <array>
#include <boost/json/value.hpp>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "engine/results/report.h"

namespace rondo {

/// The numbers by which runs are judged and compared, in the order of every list of them.
enum class Metric {
    TestAccuracy,
    Auc,
    TestR2,
    TestRmse,
    MajorityAccuracy,
    MacroPrecision,
    MacroRecall,
    MacroF1,
    LowestF1,
    WorstClientAccuracy,
    AloneAccuracy,
    FederatedAccuracy,
    PersonalisedAccuracy,
    PooledAccuracy,
    WorstClientRmse,
    AloneRmse,
    FederatedRmse,
    PersonalisedRmse,
    PooledRmse,
    ClientsThatGain,
    BestAccuracy,
    BestR2,
    BackdoorAccuracy,
    Epsilon,
    MachineEpsilon,
    TestLoss,
    ExactTestLoss,
    TrainLoss,
    ConsensusDistance,
    ReconstructionError,
    Seconds,
    SecondsToTarget,
    StepsToTarget,
    StepSeconds,
    ComputeSeconds,
    CommunicationSeconds,
    SlowestStep,
    FinalStep,
    RequestsPerSecond,
    MeanLatency,
    LatencyP50,
    LatencyP95,
    LatencyP99,
    QueueDelay,
    Utilisation,
    QueueLength,
    BatchSize,
    MachineSeconds,
    RequestsServed,
    RequestsRetried,
    Mfu,
    TokensPerSecond,
    Bubble,
    LongestStageIdle,
    Activations,
    ActivationMemory,
    PeakMemory,
    SamplesPerSecond,
    Steps,
    BranchStep,
    Parameters,
    Traffic,
    StepTraffic,
    UplinkTraffic,
    Messages,
    ClientDownload,
    ClientUpload,
    ClientEnergy,
    CountedUpdates,
    FirstStageWork,
    kCount
};
inline constexpr auto kMetrics = static_cast<std::size_t>(Metric::kCount);

/// The unit of a metric, which also decides how it is written. Target is the unit of a regression's label.
enum class MetricUnit {
    Count,
    Number,
    Fraction,
    Seconds,
    Milliseconds,
    Bytes,
    Joules,
    Loss,
    Epsilon,
    R2,  ///< also of an AUC, which is written in the same way
    Target
};

/// The lists that show a metric whenever a run has it.
enum MetricLists : unsigned {
    kInResults = 1,      ///< the Results tab
    kInKeptRuns = 2,     ///< the Compare tab, and its export
    kInCompare = 4,      ///< rondo-cli compare
    kInSweepCharts = 8,  ///< the charts of a sweep that trains
    kInTerminal = 16,    ///< rondo-cli run, besides the rows that it words itself
    kInSweepTable = 32,  ///< rondo-cli run --sweep, after its fixed columns
    kEverywhere = 63
};

struct MetricInfo {
    enum class Better { Neither, Lower, Higher };
    using Value = std::optional<double>;

    Metric metric;
    const char* key;  ///< as lessons quote it
    const char* label;
    MetricUnit unit;
    Better better;
    Value (*measured)(const Report&);
    Value (*predicted)(const Prediction&) = nullptr;  ///< for all planned steps
    unsigned lists = kEverywhere;
    const char* meaning = "";
    const char* column = key;  ///< its key in tables, which is never a path

    /// The meaning, and which direction is better.
    std::string help() const;
    /// The label within a sentence or a terminal's table: "test accuracy", "estimated MFU".
    std::string lowerLabel() const;
};
const MetricInfo& infoOf(Metric metric);
std::optional<Metric> metricWithKey(std::string_view key);
/// The metrics of any of these lists, in order.
std::vector<Metric> metricsIn(unsigned lists);

// A run is judged by its main score: the test accuracy, or the test R² in regression. Both are better if they
// are higher, and reach 1 at best.
Metric mainScoreFor(bool isRegression);
Metric mainScoreOf(const Report& report);
Metric mainScoreOf(const Evaluated& evaluation);
/// The score by which learning is judged: the AUC if one of two classes is rare, and otherwise the main
/// score.
Metric judgedScoreOf(const Report& report);
/// The metric that takes the place of `metric` in a run with this main or judged score, such as BestR2 for
/// BestAccuracy.
Metric counterpartOf(Metric metric, Metric mainScore);
/// "accuracy", "R²" or "AUC"
std::string scoreNoun(Metric mainScore);
/// What an evaluation has measured besides the losses, with the main score first.
std::vector<std::pair<Metric, double>> scoresIn(const Evaluated& evaluation);

/// A value for each metric; empty where it is unknown or does not apply.
class MetricValues {
  public:
    static MetricValues measuredIn(const Report& report);
    static MetricValues predictedBy(const Prediction& prediction);

    std::optional<double>& operator[](Metric metric) { return values_[static_cast<std::size_t>(metric)]; }
    const std::optional<double>& operator[](Metric metric) const {
        return values_[static_cast<std::size_t>(metric)];
    }
    Metric mainScore() const { return mainScoreFor((*this)[Metric::TestR2].has_value()); }
    Metric judgedScore() const;
    /// Takes the values that `other` has.
    void update(const MetricValues& other);

  private:
    std::array<std::optional<double>, kMetrics> values_;
};

/// With enough digits to compare two runs in a terminal: "1.25031 s", "92.40%".
std::string preciseText(double value, MetricUnit unit);
/// Null unless the value is finite. Whole counts and bytes are integers.
boost::json::value metricJson(Metric metric, std::optional<double> value);

}  // namespace rondo
