#pragma once

#include <boost/json/object.hpp>
#include <boost/json/value.hpp>
#include <cstdint>
#include <limits>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "engine/comm/links.h"
#include "engine/data/schema.h"
#include "engine/events/event.h"
#include "engine/model/rank_memory.h"
#include "engine/results/bottleneck.h"
#include "engine/results/measured_class.h"
#include "engine/results/rank_figures.h"
#include "engine/results/run_signs.h"
#include "engine/serving/serving_figures.h"
#include "engine/spec/run_spec.h"

namespace rondo {

struct OutsideReport;
struct Prediction;

/// The final scores, each time without another part of the test set. Their scatter gives the error that comes
/// from the choice of the test samples (Tukey's jackknife). A list is empty if the run lacks that score.
struct TestJackknife {
    std::vector<double> score = {};  ///< the accuracy, or R²
    std::vector<double> loss = {}, macroF1 = {}, auc = {};
    bool operator==(const TestJackknife&) const = default;
};

struct HistoryEntry {
    std::int64_t step = 0, round = 0, payloadBytes = 0;
    double seconds = 0;
    std::optional<double> trainLoss, testAccuracy, testLoss;
    std::optional<double> consensusDistance;  ///< set if the workers' weights differ
    std::optional<double> backdoorAccuracy, epsilon;
    std::optional<double> learningRate = {};           ///< of the last step; set if the rate has a schedule
    std::optional<double> testRmse = {}, testR2 = {};  ///< in regression, instead of the accuracy
    std::optional<double> macroF1 = {};
    std::optional<double> auc = {};  ///< for two classes

    /// The value of the run's main score (metrics.h).
    std::optional<double> score() const { return testR2 ? testR2 : testAccuracy; }
};
/// The event for an entry of a run with such samples.
Evaluated evaluationOf(const HistoryEntry& entry, const Stamp& stamp, const SampleShape& shape);

struct LinkReport {
    Rank from, to;
    LinkTraffic traffic;
};

/// The payload bytes of one rank.
struct RankTraffic {
    std::int64_t sent = 0, received = 0;
};

/// The payload bytes that have crossed a site's uplink.
struct SiteTraffic {
    std::string name;
    std::int64_t sent = 0, received = 0;
};

/// Totals over the gradients of all ranks and steps.
struct CompressionReport {
    std::int64_t denseBytes = 0, encodedBytes = 0;
    std::optional<double> error;  ///< mean relative L2 norm of the compression error

    /// Empty if nothing was sent.
    std::optional<double> ratio() const;
};

/// The metrics of a model-parallel run. The lists have an entry for each pipeline stage.
struct StagesReport {
    std::vector<double> peakActivations;  ///< in micro-batches
    std::vector<std::int64_t> weightVersions, weightDelay;
    std::optional<double> bubbleFraction;
};

/// How one rank spent the run, in seconds. A transfer that overlaps with computation counts as compute.
struct TimeSplit {
    double compute = 0, transfer = 0, waiting = 0;
    double idle = 0;  ///< of a script or trace: the part of `waiting` in which no other rank held it up
    bool operator==(const TimeSplit&) const = default;
};

/// Where a branch left the run that it continues.
struct BranchReport {
    std::int64_t step = 0;
    double seconds = 0;
    std::vector<std::string> changes;  ///< as for --set: "optimizer.learning_rate=0.01"
};

/// The estimated throughput of a large model on the GPUs that its ranks represent.
struct LargeModelReport {
    std::int64_t gpus = 0;
    double mfu = 0, tokensPerSecond = 0;
};

/// How well the final model does for one client: its test accuracy, or its RMSE in regression.
struct ClientScore {
    std::string name;
    std::int64_t testSamples = 0;
    std::optional<double> federated;                ///< empty if no test sample stands for the client's data
    std::optional<double> alone = {}, pooled = {};  ///< of the baselines, if they were trained
    std::optional<double> personalised = {};        ///< of the final model, fine-tuned on the client's data
};

/// How many test samples have a class, how many are predicted as it, and how many are both.
struct ClassCounts {
    std::int64_t testSamples = 0, predicted = 0, correct = 0;
    bool operator==(const ClassCounts&) const = default;
};

/// The result of a run. Scripts read it as JSON, so its keys and their meaning never change.
/// resources/manual/reference-report.md describes each of them. Its `verdict` is derived from them
/// (verdict.h).
struct Report {
    RunState status = RunState::Finished;
    std::string error;
    RunSpec spec;
    DataSchema data;
    std::int64_t steps = 0, rounds = 0, parameters = 0;
    std::optional<double> testAccuracy, testLoss, trainLoss;
    std::optional<double> testRmse, testR2;  ///< in regression, instead of the accuracy
    std::optional<double> auc;               ///< the area under the ROC curve, for two classes
    std::optional<double> exactTestLoss;     ///< of the least-squares solution, beside a linear regression
    TestJackknife jackknife;                 ///< only if every seed has the same test samples
    std::vector<ClassCounts> classes;        ///< at the last evaluation; see class_scores.h
    double seconds = 0, wallSeconds = 0, samplesPerSecond = 0;
    std::optional<double> slowestStepSeconds;  ///< only in simulated time
    std::optional<double> coreWait;            ///< for diagnose(), as in MeasuredInterval; not stored in JSON
    ComputeDevice device = ComputeDevice::Cpu;  ///< never Auto
    std::string libTorch;                       ///< the version that trained; a stored report may lack it
    std::string gpu;                            ///< its product name; empty if this computer did not use one
    std::string weightsSha256;
    std::optional<double> weightsL2, updateL2;
    std::vector<HistoryEntry> history;
    /// Ordered by sender and receiver. In a federated run they connect the clients and their server.
    std::vector<LinkReport> links;
    LinkTraffic traffic;                                 ///< the sum over all links
    std::vector<RankTraffic> rankTraffic;                ///< by rank
    std::vector<SiteTraffic> siteTraffic;                ///< in the order of `cluster.sites`
    std::vector<std::map<Phase, double>> phases;         ///< seconds, by rank
    std::vector<TimeSplit> timeSplit;                    ///< by rank; a stored report may lack it
    std::optional<std::vector<std::int64_t>> staleness;  ///< a histogram; parameter servers only
    std::int64_t clockSpreadMax = 0;
    std::optional<StagesReport> stages;
    std::vector<std::int64_t> batchSizes;  ///< by replica, at the end; empty if the split is equal
    std::optional<BranchReport> branch;
    std::optional<MemoryReport> memory;  ///< a stored report may lack it
    std::optional<LargeModelReport> largeModel;
    std::shared_ptr<const OutsideReport> outside;  ///< set for a script or trace
    std::vector<ClientFigures> clients;
    std::vector<ClientScore> clientScores;  ///< by client; in JSON they are part of `clients`
    std::optional<double> worstClientAccuracy;
    /// True if the scores weight a shared test set by each client's labels.
    bool clientScoresAreEstimates = false;
    std::optional<CompressionReport> compression;
    std::optional<ServingFigures> serving;
    std::vector<FaultHappened> faults;
    std::optional<double> secondEigenvalue, backdoorAccuracy, epsilon;
    std::int64_t secureRounds = 0;                     ///< for summarisePrivacy(); not stored in JSON
    std::optional<MachinePrivacy> machinePrivacy;      ///< if a machine trained on its own data
    std::vector<std::int64_t> liars;                   ///< the Byzantine clients or workers
    std::optional<std::vector<std::int64_t>> leftOut;  ///< those whose updates were mostly rejected
    Bottleneck bottleneck;
    RunSigns signs;
    MeasuredClass measuredClass;
    bool deadlocked = false;        ///< it failed because all ranks waited for each other
    boost::json::object predicted;  ///< see readPrediction()
    std::uint64_t eventsDropped = 0;
    std::vector<std::string> notices;  ///< see NoticeLog
};

/// Limits the size of a report's JSON.
struct ReportLimits {
    static constexpr std::size_t kAll = std::numeric_limits<std::size_t>::max();
    std::size_t history = kAll;  ///< a longer history is thinned evenly, and keeps its last entry
    std::size_t links = kAll;    ///< longer lists of links or clients are omitted; the totals stay
};
boost::json::object toJson(const Report& report, const ReportLimits& limits = {});

/// Reads a report that any version of Rondo wrote. Unknown keys are skipped, and a key that is missing or
/// invalid leaves its field at the default. Empty only if the text is not a JSON object.
std::optional<Report> readReport(std::string_view json);

/// Overwrites the fields of `prediction` that `json` (a report's `predicted`) has. The traffic is replaced
/// only if `json` has exact totals for the whole run.
void readPrediction(const boost::json::object& json, Prediction& prediction);
/// The serving metrics in a report or prediction; empty if it has none.
std::optional<ServingFigures> readServing(const boost::json::object& json);

/// The predicted seconds for the steps that the run completed, which may be fewer than planned.
std::optional<double> predictedSeconds(const Prediction& prediction, const Report& report);
/// The mean of a staleness histogram; empty if it counts no gradients.
std::optional<double> meanStaleness(const std::vector<std::int64_t>& histogram);

/// A number in JSON; null if it is missing, NaN or infinite, for which JSON has no notation.
boost::json::value jsonNumber(const std::optional<double>& value);

}  // namespace rondo
