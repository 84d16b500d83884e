#include "engine/results/metrics.h"

#include <algorithm>
#include <cmath>

#include "engine/base/format_text.h"
#include "engine/base/plain_number.h"
#include "engine/base/quantity.h"
#include "engine/estimate/memory/memory_ledger.h"
#include "engine/estimate/predict.h"
#include "engine/results/class_scores.h"
#include "engine/results/outside_report.h"
#include "engine/results/step_parts.h"
#include "engine/results/time_shares.h"
#include "engine/spec/origin_traits.h"

namespace rondo {

namespace {

// How the table reads a Report or a Prediction.
namespace metric_table {

using Value = MetricInfo::Value;
using Better = MetricInfo::Better;
using Unit = MetricUnit;

template <auto Member, class Run>
Value field(const Run& run) {
    return Value(run.*Member);
}

template <auto Part, auto Member, class Run>
Value part(const Run& run) {
    return run.*Part ? Value(*(run.*Part).*Member) : Value();
}

template <auto Member, class Run>
Value serving(const Run& run) {
    return part<&Run::serving, Member>(run);
}

template <auto Times, auto Member, class Run>
Value requestTime(const Run& run) {
    return run.serving ? *run.serving.*Times.*Member : Value();
}

template <class Run>
Value peakMemory(const Run& run) {
    if (!run.memory || run.memory->perRank.empty()) return {};
    return Value(run.memory->perRank[fullestRank(run.memory->perRank).index()].peak);
}

template <auto Member>
Value traffic(const Report& report) {
    return hasTraffic(report.spec.origin) ? Value(report.traffic.*Member) : Value();
}

template <auto Member>
Value perClient(const Report& report) {
    if (report.clients.empty()) return {};
    double sum = 0;
    for (const ClientFigures& client : report.clients) sum += static_cast<double>(client.*Member);
    return sum / static_cast<double>(report.clients.size());
}

/// The mean over the clients that have baselines.
Value meanOfCompared(const Report& report, const auto& valueOf) {
    double sum = 0, count = 0;
    for (const ClientScore& score : report.clientScores) {
        if (!score.alone) continue;
        sum += valueOf(score);
        ++count;
    }
    return count > 0 ? sum / count : Value();
}

template <auto Member, TargetKind kTarget>
Value meanScore(const Report& report) {
    const auto hasIt = [](const ClientScore& score) { return (score.*Member).has_value(); };
    if (report.data.targetKind() != kTarget || std::ranges::none_of(report.clientScores, hasIt)) return {};
    return meanOfCompared(report, [](const ClientScore& score) { return (score.*Member).value_or(0); });
}

Value clientsThatGain(const Report& report) {
    return meanOfCompared(report, [&](const ClientScore& score) {
        return report.data.target ? score.federated < score.alone : score.federated > score.alone;
    });
}

Value worstClientRmse(const Report& report) {
    if (!report.data.target || report.clientScores.empty()) return {};
    return std::ranges::max(report.clientScores, {}, &ClientScore::federated).federated;
}

/// JSON has lost the NaN of a run that diverged.
Value testR2(const Report& report) {
    const bool isLost =
        !report.testR2 && report.data.target && !report.history.empty() && !report.spec.weights.modelled;
    return isLost ? Value(NAN) : report.testR2;
}

template <auto Member>
Value macro(const Report& report) {
    const auto scores = macroAverage(report.classes);
    return scores ? Value(*scores.*Member) : Value();
}

Value lowestF1(const Report& report) {
    const auto weakest = weakestClass(report.classes);
    return weakest ? Value(scoresOf(report.classes[*weakest]).value_or(ClassScores()).f1) : Value();
}

Value perStep(const Report& report, Value total) {
    return total && report.steps > 0 && !report.serving ? *total / static_cast<double>(report.steps)
                                                        : Value();
}

Value stepSeconds(const Report& report) {
    return report.outside ? report.outside->stepSeconds : perStep(report, report.seconds);
}

Value stepSeconds(const Prediction& prediction) {
    if (prediction.stepSeconds || !prediction.seconds || !(prediction.steps > 0))
        return prediction.stepSeconds;
    return *prediction.seconds / static_cast<double>(*prediction.steps);
}

template <auto Member>
Value partOfStep(const Report& report) {
    const auto parts = stepPartsOf(report);
    return parts ? Value(*parts.*Member) : Value();
}

template <auto Member>
Value bestOf(const Report& report) {
    Value best;
    for (const HistoryEntry& entry : report.history) best = std::max(best, entry.*Member);
    return best;
}

/// At the first evaluation with the score at which the run was to stop.
template <auto Member>
Value atTarget(const Report& report) {
    for (const HistoryEntry& entry : report.history)
        if (report.spec.stop.accuracy && entry.score() >= report.spec.stop.accuracy)
            return Value(entry.*Member);
    return {};
}

Value finalStepSeconds(const Report& report) {
    if (report.history.size() < 2) return stepSeconds(report);
    const HistoryEntry &last = report.history.back(), &before = *(report.history.end() - 2);
    return (last.seconds - before.seconds) / static_cast<double>(last.step - before.step);
}

Value countedUpdates(const Report& report) {
    std::int64_t counted = 0;
    for (const ClientFigures& client : report.clients) counted += client.counted;
    return report.clients.empty() ? Value() : Value(counted);
}

Value firstStageWork(const Report& report) {
    if (!report.stages || report.timeSplit.empty()) return {};
    return perStep(report, report.timeSplit.front().compute);
}

Value maxActivations(const Report& report) {
    if (!report.stages || report.stages->peakActivations.empty()) return {};
    return std::ranges::max(report.stages->peakActivations);
}

Value activationMemory(const Report& report) {
    if (!report.memory || report.memory->perRank.empty() || report.serving) return {};
    return std::ranges::max(report.memory->perRank, {}, &RankMemory::activations).activations;
}

constexpr std::array<MetricInfo, kMetrics> kRows{{
    {Metric::TestAccuracy, "test_accuracy", "Test accuracy", Unit::Fraction, Better::Higher,
     field<&Report::testAccuracy>, nullptr, kInResults | kInKeptRuns | kInCompare | kInSweepCharts},
    {Metric::Auc, "auc", "Test AUC", Unit::R2, Better::Higher, field<&Report::auc>, nullptr,
     kInResults | kInKeptRuns | kInCompare | kInSweepCharts,
     "The area under the ROC curve: the probability that the model ranks a sample of one class above a "
     "sample of the other. "
     "Guessing gives 0.5, however rare a class is."},
    {Metric::TestR2, "test_r2", "Test R²", Unit::R2, Better::Higher, testR2, nullptr,
     kInResults | kInKeptRuns | kInCompare | kInSweepCharts,
     "The fraction of the label's variance that the model explains. Always predicting the mean gives 0, and "
     "a perfect model 1."},
    {Metric::TestRmse, "test_rmse", "Test RMSE", Unit::Target, Better::Lower, field<&Report::testRmse>,
     nullptr, kInResults | kInKeptRuns | kInCompare | kInSweepCharts,
     "The root mean squared error of the predictions, in the label's own units."},
    {Metric::MajorityAccuracy, "majority_accuracy", "Majority baseline", Unit::Fraction, Better::Neither,
     [](const Report& r) -> Value {
         return r.data.majority && r.testAccuracy ? Value(r.data.majority->accuracy) : Value();
     },
     nullptr, kInResults, "The test accuracy of always predicting the most frequent class."},
    {Metric::MacroPrecision, "macro_precision", "Macro precision", Unit::Fraction, Better::Higher,
     macro<&ClassScores::precision>, nullptr, kInResults | kInCompare,
     "The fraction of a class's predictions that are correct, averaged over the classes."},
    {Metric::MacroRecall, "macro_recall", "Macro recall", Unit::Fraction, Better::Higher,
     macro<&ClassScores::recall>, nullptr, kInResults | kInCompare,
     "The fraction of a class's test samples that the model finds, averaged over the classes."},
    {Metric::MacroF1, "macro_f1", "Macro F1", Unit::Fraction, Better::Higher, macro<&ClassScores::f1>,
     nullptr, kEverywhere,
     "The harmonic mean of precision and recall, averaged over the classes. A rare class counts as much as a "
     "frequent one."},
    {Metric::LowestF1, "lowest_f1", "Lowest class F1", Unit::Fraction, Better::Higher, lowestF1, nullptr,
     kInResults, "The F1 score of the class that the model handles worst."},
    {Metric::WorstClientAccuracy, "worst_client_accuracy", "Worst client accuracy", Unit::Fraction,
     Better::Higher, field<&Report::worstClientAccuracy>, nullptr, kInResults | kInCompare | kInTerminal,
     "The final model's lowest test accuracy on any client's data."},
    {Metric::AloneAccuracy, "alone_accuracy", "Clients alone", Unit::Fraction, Better::Higher,
     meanScore<&ClientScore::alone, TargetKind::Class>, nullptr, kInResults | kInTerminal,
     "The clients' mean accuracy if each trains only on its own data."},
    {Metric::FederatedAccuracy, "federated_accuracy", "Clients federated", Unit::Fraction, Better::Higher,
     meanScore<&ClientScore::federated, TargetKind::Class>, nullptr, kInResults | kInTerminal,
     "The same clients' mean accuracy with the federated model."},
    {Metric::PersonalisedAccuracy, "personalised_accuracy", "Clients personalised", Unit::Fraction,
     Better::Higher, meanScore<&ClientScore::personalised, TargetKind::Class>, nullptr,
     kInResults | kInTerminal,
     "The same clients' mean accuracy after each has fine-tuned the federated model on its own data."},
    {Metric::PooledAccuracy, "pooled_accuracy", "Data pooled", Unit::Fraction, Better::Higher,
     meanScore<&ClientScore::pooled, TargetKind::Class>, nullptr, kInResults | kInTerminal,
     "The same clients' mean accuracy with one model trained on all their data."},
    {Metric::WorstClientRmse, "worst_client_rmse", "Worst client RMSE", Unit::Target, Better::Lower,
     worstClientRmse, nullptr, kInResults | kInCompare | kInTerminal,
     "The final model's highest test RMSE on any client's data."},
    {Metric::AloneRmse, "alone_rmse", "Alone RMSE", Unit::Target, Better::Lower,
     meanScore<&ClientScore::alone, TargetKind::Number>, nullptr, kInResults | kInTerminal,
     "The clients' mean RMSE if each trains only on its own data."},
    {Metric::FederatedRmse, "federated_rmse", "Federated RMSE", Unit::Target, Better::Lower,
     meanScore<&ClientScore::federated, TargetKind::Number>, nullptr, kInResults | kInTerminal,
     "The same clients' mean RMSE with the federated model."},
    {Metric::PersonalisedRmse, "personalised_rmse", "Personalised RMSE", Unit::Target, Better::Lower,
     meanScore<&ClientScore::personalised, TargetKind::Number>, nullptr, kInResults | kInTerminal,
     "The same clients' mean RMSE after each has fine-tuned the federated model on its own data."},
    {Metric::PooledRmse, "pooled_rmse", "Pooled RMSE", Unit::Target, Better::Lower,
     meanScore<&ClientScore::pooled, TargetKind::Number>, nullptr, kInResults | kInTerminal,
     "The same clients' mean RMSE with one model trained on all their data."},
    {Metric::ClientsThatGain, "clients_that_gain", "Clients that gain", Unit::Fraction, Better::Higher,
     clientsThatGain, nullptr, kInResults | kInTerminal,
     "The fraction of these clients for which the federated model beats their own."},
    {Metric::BestAccuracy, "best_accuracy", "Best accuracy", Unit::Fraction, Better::Higher,
     bestOf<&HistoryEntry::testAccuracy>, nullptr, 0},
    {Metric::BestR2, "best_r2", "Best R²", Unit::R2, Better::Higher, bestOf<&HistoryEntry::testR2>, nullptr,
     0},
    {Metric::BackdoorAccuracy, "backdoor_accuracy", "Backdoor success", Unit::Fraction, Better::Lower,
     field<&Report::backdoorAccuracy>, nullptr, kInResults | kInKeptRuns | kInCompare,
     "The fraction of test images of other classes that get the target label once the trigger is added."},
    {Metric::Epsilon, "epsilon", "ε spent", Unit::Epsilon, Better::Lower, field<&Report::epsilon>,
     field<&Prediction::epsilon>, kInResults | kInKeptRuns | kInCompare | kInSweepCharts,
     "The privacy loss under differential privacy. It limits what the model reveals about any one client."},
    {Metric::MachineEpsilon, "machine_epsilon", "ε for a machine", Unit::Epsilon, Better::Lower,
     [](const Report& r) -> Value {
         return r.machinePrivacy && r.machinePrivacy->clients > 1 ? Value(r.machinePrivacy->epsilon)
                                                                  : Value();
     },
     nullptr, kInResults,
     "The privacy loss for all private data of one machine, which is split among several clients."},
    {Metric::TestLoss, "test_loss", "Test loss", Unit::Loss, Better::Lower, field<&Report::testLoss>, nullptr,
     kInResults | kInKeptRuns | kInCompare | kInSweepCharts | kInSweepTable},
    {Metric::ExactTestLoss, "exact_test_loss", "Exact fit's loss", Unit::Loss, Better::Neither,
     field<&Report::exactTestLoss>, nullptr, kInResults,
     "The test loss of the exact least-squares solution, which gradient descent approaches."},
    {Metric::TrainLoss, "train_loss", "Training loss", Unit::Loss, Better::Lower, field<&Report::trainLoss>,
     nullptr, kInResults | kInKeptRuns | kInCompare},
    {Metric::ConsensusDistance, "history.last.consensus_distance", "Consensus distance", Unit::Number,
     Better::Lower,
     [](const Report& r) -> Value {
         return r.history.empty() ? Value() : r.history.back().consensusDistance;
     },
     nullptr, kInCompare, "How far the workers' weights are from their mean.", "consensus_distance"},
    {Metric::ReconstructionError, "reconstruction_error", "Reconstruction error", Unit::Number,
     Better::Higher, [](const Report&) { return Value(); }, nullptr, 0,
     "The mean squared pixel error of gradient inversion on the initial weights, which takes no training."},
    {Metric::Seconds, "seconds", "Time", Unit::Seconds, Better::Lower, field<&Report::seconds>,
     field<&Prediction::seconds>, kInResults | kInKeptRuns | kInCompare},
    {Metric::SecondsToTarget, "seconds_to_target", "Time to target", Unit::Seconds, Better::Lower,
     atTarget<&HistoryEntry::seconds>, nullptr, 0, "The time until the score at which the run stops."},
    {Metric::StepsToTarget, "steps_to_target", "Steps to target", Unit::Count, Better::Lower,
     atTarget<&HistoryEntry::step>, nullptr, 0,
     "The steps or rounds until the score at which the run stops."},
    {Metric::StepSeconds, "step_seconds", "Step time", Unit::Seconds, Better::Lower, stepSeconds, stepSeconds,
     kInKeptRuns | kInCompare, "The mean duration of a step or round, without evaluations."},
    {Metric::ComputeSeconds, "compute_seconds", "Compute time", Unit::Seconds, Better::Lower,
     partOfStep<&StepParts::compute>, nullptr, kInCompare | kInSweepCharts | kInSweepTable,
     "The part of a step or round that is computation, including optimiser steps and compression."},
    {Metric::CommunicationSeconds, "communication_seconds", "Communication time", Unit::Seconds,
     Better::Lower, partOfStep<&StepParts::communication>, nullptr,
     kInCompare | kInSweepCharts | kInSweepTable,
     "The part of a step or round that goes to bandwidth and latency. In a simulation, overlapped transfers "
     "do not count."},
    {Metric::SlowestStep, "slowest_step_seconds", "Slowest step", Unit::Seconds, Better::Lower,
     field<&Report::slowestStepSeconds>, nullptr, 0, "It shows a passing fault, which the mean would hide."},
    {Metric::FinalStep, "final_step_seconds", "Final step time", Unit::Seconds, Better::Lower,
     finalStepSeconds, nullptr, 0, "The mean duration of a step between the last two evaluations."},
    {Metric::RequestsPerSecond, "answers_per_second", "Requests/s", Unit::Number, Better::Higher,
     serving<&ServingFigures::answersPerSecond>, serving<&ServingFigures::answersPerSecond>,
     kInResults | kInKeptRuns | kInCompare},
    {Metric::MeanLatency, "latency_ms.mean", "Mean latency", Unit::Milliseconds, Better::Lower,
     requestTime<&ServingFigures::latencyMs, &RequestTimes::mean>,
     requestTime<&ServingFigures::latencyMs, &RequestTimes::mean>, kInResults | kInCompare,
     "The mean time from a request to its response.", "latency_ms"},
    {Metric::LatencyP50, "latency_ms.p50", "p50 latency", Unit::Milliseconds, Better::Lower,
     requestTime<&ServingFigures::latencyMs, &RequestTimes::p50>,
     requestTime<&ServingFigures::latencyMs, &RequestTimes::p50>, kInResults,
     "Half of the requests get their response within this time.", "latency_p50_ms"},
    {Metric::LatencyP95, "latency_ms.p95", "p95 latency", Unit::Milliseconds, Better::Lower,
     requestTime<&ServingFigures::latencyMs, &RequestTimes::p95>,
     requestTime<&ServingFigures::latencyMs, &RequestTimes::p95>, kInResults | kInKeptRuns | kInCompare,
     "95% of the requests get their response within this time.", "latency_p95_ms"},
    {Metric::LatencyP99, "latency_ms.p99", "p99 latency", Unit::Milliseconds, Better::Lower,
     requestTime<&ServingFigures::latencyMs, &RequestTimes::p99>,
     requestTime<&ServingFigures::latencyMs, &RequestTimes::p99>, kInResults,
     "99% of the requests get their response within this time.", "latency_p99_ms"},
    {Metric::QueueDelay, "wait_ms.mean", "Mean queue delay", Unit::Milliseconds, Better::Lower,
     requestTime<&ServingFigures::waitMs, &RequestTimes::mean>,
     requestTime<&ServingFigures::waitMs, &RequestTimes::mean>, kInResults | kInCompare, "", "wait_ms"},
    {Metric::Utilisation, "utilisation", "Utilisation", Unit::Fraction, Better::Neither,
     serving<&ServingFigures::utilisation>, serving<&ServingFigures::utilisation>, kInResults | kInCompare,
     "The fraction of time in which the replicas compute."},
    {Metric::QueueLength, "mean_queue", "Mean queue length", Unit::Number, Better::Lower,
     serving<&ServingFigures::meanQueue>, serving<&ServingFigures::meanQueue>, kInResults},
    {Metric::BatchSize, "mean_batch", "Mean batch size", Unit::Number, Better::Neither,
     serving<&ServingFigures::meanBatch>, serving<&ServingFigures::meanBatch>, kInResults | kInCompare},
    {Metric::MachineSeconds, "machine_seconds", "Machine time", Unit::Seconds, Better::Lower,
     serving<&ServingFigures::machineSeconds>, serving<&ServingFigures::machineSeconds>,
     kInResults | kInKeptRuns | kInCompare,
     "The total running time of all replicas, which determines the cost."},
    {Metric::RequestsServed, "answered", "Requests served", Unit::Count, Better::Neither,
     serving<&ServingFigures::answered>, serving<&ServingFigures::answered>, kInResults},
    {Metric::RequestsRetried, "asked_again", "Requests retried", Unit::Count, Better::Lower,
     [](const Report& r) -> Value {
         return r.serving && r.serving->askedAgain > 0 ? Value(r.serving->askedAgain) : Value();
     },
     nullptr, kInResults},
    {Metric::Mfu, "large_model.mfu", "Estimated MFU", Unit::Fraction, Better::Higher,
     part<&Report::largeModel, &LargeModelReport::mfu>, nullptr, kInResults | kInCompare, "", "mfu"},
    {Metric::TokensPerSecond, "large_model.tokens_per_second", "Estimated tokens/s", Unit::Count,
     Better::Higher, part<&Report::largeModel, &LargeModelReport::tokensPerSecond>, nullptr, kInResults, "",
     "tokens_per_second"},
    {Metric::Bubble, "mean_bubble", "Bubble", Unit::Fraction, Better::Lower,
     [](const Report& r) -> Value { return r.stages ? timeSharesOf(r).bubble : Value(); }, nullptr,
     kInResults | kInKeptRuns | kInCompare | kInTerminal,
     "The fraction of a step in which a stage is idle, averaged over the stages."},
    {Metric::LongestStageIdle, "bubble_fraction", "Longest-span bubble", Unit::Fraction, Better::Lower,
     part<&Report::stages, &StagesReport::bubbleFraction>,
     part<&Prediction::parts, &Prediction::Parts::bubbleFraction>, kInResults | kInKeptRuns | kInCompare,
     "A stage's span lasts from its first to its last pass of a step. This is the idle fraction of the "
     "longest span, so other stages may idle more. The report calls it bubble_fraction."},
    {Metric::Activations, "max_activations", "Stored micro-batches", Unit::Count, Better::Lower,
     maxActivations, nullptr, kInKeptRuns,
     "The most micro-batches whose activations any stage stores at once.", "peak_activations"},
    {Metric::ActivationMemory, "activation_bytes", "Activation memory", Unit::Bytes, Better::Lower,
     activationMemory, nullptr, 0, "The most that any rank keeps for its backward passes at one time."},
    {Metric::PeakMemory, "memory.peak", "Peak memory", Unit::Bytes, Better::Lower, peakMemory, peakMemory,
     kInKeptRuns | kInCompare, "The memory of the fullest rank at its peak.", "peak_memory_bytes"},
    {Metric::SamplesPerSecond, "samples_per_second", "Samples/s", Unit::Number, Better::Higher,
     [](const Report& r) -> Value {
         return r.samplesPerSecond > 0 && !r.serving ? Value(r.samplesPerSecond) : Value();
     },
     field<&Prediction::samplesPerSecond>, kInResults},
    {Metric::Steps, "steps", "Steps", Unit::Count, Better::Neither, field<&Report::steps>, nullptr,
     kInResults | kInKeptRuns | kInCompare},
    {Metric::BranchStep, "branch.step", "Branched at step", Unit::Count, Better::Neither,
     part<&Report::branch, &BranchReport::step>, nullptr, kInResults,
     "The totals include the steps that this branch shares with its parent, so they are not compared with "
     "theory.",
     "branch_step"},
    {Metric::Parameters, "parameters", "Parameters", Unit::Count, Better::Neither,
     [](const Report& r) -> Value { return isOutside(r.spec) ? Value() : Value(r.parameters); }, nullptr,
     kInResults | kInCompare},
    {Metric::Traffic, "traffic.payload_bytes", "Traffic", Unit::Bytes, Better::Lower,
     traffic<&LinkTraffic::payloadBytes>, nullptr, kInResults | kInKeptRuns | kInCompare,
     "The payload that all ranks send. Of a large model, that of one GPU per stage.", "payload_bytes"},
    {Metric::StepTraffic, "step_bytes", "Traffic per step", Unit::Bytes, Better::Lower,
     [](const Report& r) -> Value { return perStep(r, traffic<&LinkTraffic::payloadBytes>(r)); },
     [](const Prediction& p) -> Value { return p.sentPerStep.empty() ? Value() : Value(p.payloadPerStep()); },
     0},
    {Metric::UplinkTraffic, "site_bytes", "Uplink traffic", Unit::Bytes, Better::Lower,
     [](const Report& r) -> Value {
         std::int64_t bytes = 0;
         for (const SiteTraffic& site : r.siteTraffic) bytes += site.sent + site.received;
         return r.siteTraffic.empty() ? Value() : Value(bytes);
     },
     nullptr, kInResults, "The payload on the uplinks of all sites, in both directions."},
    {Metric::Messages, "traffic.messages", "Messages", Unit::Count, Better::Lower,
     traffic<&LinkTraffic::messages>, nullptr, kInCompare, "", "messages"},
    {Metric::ClientDownload, "bytes_received_per_client", "Download", Unit::Bytes, Better::Lower,
     perClient<&ClientFigures::bytesDown>, nullptr, kInKeptRuns, "The mean per client."},
    {Metric::ClientUpload, "bytes_sent_per_client", "Upload", Unit::Bytes, Better::Lower,
     perClient<&ClientFigures::bytesUp>, nullptr, kInKeptRuns, "The mean per client."},
    {Metric::ClientEnergy, "joules_per_client", "Energy", Unit::Joules, Better::Lower,
     perClient<&ClientFigures::joules>, nullptr, kInKeptRuns, "The mean per client."},
    {Metric::CountedUpdates, "counted_updates", "Client updates", Unit::Count, Better::Higher, countedUpdates,
     nullptr, 0, "The clients' updates that arrived in time and were not rejected."},
    {Metric::FirstStageWork, "first_stage_seconds", "Stage 0 compute", Unit::Seconds, Better::Lower,
     firstStageWork, nullptr, 0,
     "The time that the first stage computes in a step. In split learning, this is the device's work."},
}};
static_assert(std::ranges::all_of(kRows,
                                  [](const MetricInfo& row) {
                                      return &row == &kRows[static_cast<std::size_t>(row.metric)];
                                  }),
              "the rows must be in the order of Metric");

}  // namespace metric_table

}  // namespace

std::string MetricInfo::help() const {
    if (better == Better::Neither) return meaning;
    return meaning + std::string(*meaning ? " " : "") + (better == Better::Lower ? "Lower" : "Higher") +
           " is better.";
}

std::string MetricInfo::lowerLabel() const {
    std::string text = label;
    if (text.front() >= 'A' && text.front() <= 'Z')
        text.front() = static_cast<char>(std::tolower(text.front()));
    return text;
}

const MetricInfo& infoOf(Metric metric) {
    return metric_table::kRows.at(static_cast<std::size_t>(metric));
}

std::optional<Metric> metricWithKey(std::string_view key) {
    for (const MetricInfo& row : metric_table::kRows)
        if (row.key == key) return row.metric;
    return std::nullopt;
}

std::vector<Metric> metricsIn(unsigned lists) {
    std::vector<Metric> metrics;
    for (const MetricInfo& row : metric_table::kRows)
        if ((row.lists & lists) != 0) metrics.push_back(row.metric);
    return metrics;
}

Metric mainScoreFor(bool isRegression) {
    return isRegression ? Metric::TestR2 : Metric::TestAccuracy;
}

Metric mainScoreOf(const Report& report) {
    return mainScoreFor(report.data.target || report.testR2);
}

Metric mainScoreOf(const Evaluated& evaluation) {
    return mainScoreFor(evaluation.regression.has_value());
}

Metric MetricValues::judgedScore() const {
    const bool isRare = (*this)[Metric::Auc] && hasRareClass((*this)[Metric::MajorityAccuracy].value_or(0));
    return isRare ? Metric::Auc : mainScore();
}

Metric judgedScoreOf(const Report& report) {
    MetricValues values;
    for (const Metric metric : {Metric::Auc, Metric::MajorityAccuracy})
        values[metric] = infoOf(metric).measured(report);
    return values.judgedScore() == Metric::Auc ? Metric::Auc : mainScoreOf(report);
}

Metric counterpartOf(Metric metric, Metric mainScore) {
    using enum Metric;
    if (mainScore == Auc && (metric == TestAccuracy || metric == TestR2)) return Auc;
    if (mainScore == TestR2 && metric == Auc) return TestR2;
    for (const auto& [ofClasses, ofNumbers] : {std::pair(TestAccuracy, TestR2),
                                               {BestAccuracy, BestR2},
                                               {MacroF1, TestRmse},
                                               {WorstClientAccuracy, WorstClientRmse},
                                               {AloneAccuracy, AloneRmse},
                                               {FederatedAccuracy, FederatedRmse},
                                               {PersonalisedAccuracy, PersonalisedRmse},
                                               {PooledAccuracy, PooledRmse}})
        if (metric == ofClasses || metric == ofNumbers) return mainScore == TestR2 ? ofNumbers : ofClasses;
    return metric;
}

std::string scoreNoun(Metric mainScore) {
    const std::string label = infoOf(mainScore).label;
    return label.substr(label.find(' ') + 1);
}

std::vector<std::pair<Metric, double>> scoresIn(const Evaluated& evaluation) {
    if (evaluation.auc)
        return {{Metric::TestAccuracy, evaluation.testAccuracy}, {Metric::Auc, *evaluation.auc}};
    if (!evaluation.regression) return {{Metric::TestAccuracy, evaluation.testAccuracy}};
    return {{Metric::TestR2, evaluation.regression->r2}, {Metric::TestRmse, evaluation.regression->rmse}};
}

MetricValues MetricValues::measuredIn(const Report& report) {
    MetricValues values;
    for (const MetricInfo& row : metric_table::kRows) values[row.metric] = row.measured(report);
    return values;
}

MetricValues MetricValues::predictedBy(const Prediction& prediction) {
    MetricValues values;
    for (const MetricInfo& row : metric_table::kRows)
        if (row.predicted) values[row.metric] = row.predicted(prediction);
    return values;
}

void MetricValues::update(const MetricValues& other) {
    for (std::size_t i = 0; i < kMetrics; ++i)
        if (other.values_[i]) values_[i] = other.values_[i];
}

std::string preciseText(double value, MetricUnit unit) {
    if (std::isnan(value) && (unit == MetricUnit::R2 || unit == MetricUnit::Target)) return "undefined";
    switch (unit) {
        case MetricUnit::Count:
            return quantityText(
                value, value == std::floor(value) || value >= 100 ? Quantity::Count : Quantity::Number);
        case MetricUnit::Fraction:
            return formatText("{:.2f}%", 100 * value);
        case MetricUnit::Seconds:
            return roundedNumber(value, 6) + " s";
        case MetricUnit::Milliseconds:
            return roundedNumber(value, 4) + " ms";
        case MetricUnit::Bytes:
            return roundedNumber(value / byteUnitFor(value).size, 6) + ' ' + byteUnitFor(value).name;
        case MetricUnit::Joules:
            return roundedNumber(value, 4) + " J";
        case MetricUnit::R2:
            return value > -100 ? formatText("{:.4f}", value) : roundedNumber(value, 4);
        case MetricUnit::Target:
        case MetricUnit::Loss:
            return roundedNumber(value, 6);
        case MetricUnit::Number:
        case MetricUnit::Epsilon:
            break;
    }
    return roundedNumber(value, 4);
}

boost::json::value metricJson(Metric metric, std::optional<double> value) {
    const MetricUnit unit = infoOf(metric).unit;
    const bool isWhole = value && std::abs(*value) < 9e18 && *value == std::floor(*value);
    if (isWhole && (unit == MetricUnit::Count || unit == MetricUnit::Bytes)) return std::llround(*value);
    return jsonNumber(value);
}

}  // namespace rondo
