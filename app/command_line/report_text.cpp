#include "app/command_line/report_text.h"

#include <algorithm>
#include <cctype>
#include <cmath>
#include <optional>
#include <vector>

#include "app/command_line/program.h"
#include "engine/algorithms/federated/privacy_summary.h"
#include "engine/algorithms/pipeline/pipeline_theory.h"
#include "engine/base/format_text.h"
#include "engine/base/plain_number.h"
#include "engine/base/quantity.h"
#include "engine/base/result.h"
#include "engine/base/text.h"
#include "engine/base/text_columns.h"
#include "engine/data/data_words.h"
#include "engine/data/schema_text.h"
#include "engine/data/sources/data_files.h"
#include "engine/estimate/memory/memory_ledger.h"
#include "engine/explanation/ablation.h"
#include "engine/model/named_models.h"
#include "engine/planner/plan_text.h"
#include "engine/results/large_model_report.h"
#include "engine/results/metrics.h"
#include "engine/results/verdict.h"
#include "engine/settings/setting_words.h"
#include "engine/spec/split_learning.h"

namespace rondo::cli {

namespace {

using Figure = std::optional<double>;

/// A line of the table; nothing if `text` is empty.
std::string row(const char* label, const std::string& text) {
    return text.empty() ? text : formatText("{:<18} {}\n", label, text);
}

std::string metricRows(const Report& report, const std::vector<Metric>& metrics) {
    std::string text;
    for (const Metric metric : metrics)
        if (const MetricInfo& info = infoOf(metric); const Figure value = info.measured(report))
            text += row(info.lowerLabel().c_str(), preciseText(*value, info.unit));
    return text;
}

std::string explainRow(const Report& report) {
    const bool helps =
        isAboutLearning(verdictOn(report.spec, evidenceIn(report)).kind) && whyNotExplainable(report).empty();
    return row("to find the cause",
               helps ? "rondo-cli run --explain trains the run again without each suspect." : "");
}

// These are empty if the value is, so that a missing metric has no row.
std::string withUnit(Figure value, const char* unit = "", int digits = 6) {
    return value ? roundedNumber(*value, digits) + unit : "";
}
std::string printed(FormatString<double> pattern, Figure value) {
    return value ? formatText(pattern, *value) : "";
}
std::string asPercent(Figure fraction, const char* rest = "") {
    return fraction ? formatText("{:.2f}%{}", 100 * *fraction, rest) : "";
}
std::string predictedNote(const std::string& value) {
    return value.empty() ? "" : "  (predicted " + value + ")";
}

std::string majorityRow(const DataSchema& data) {
    if (!data.majority) return {};
    return row("majority baseline", asPercent(data.majority->accuracy, " by always predicting \"") +
                                        withoutCommands(plainCell(data.className(data.majority->label))) +
                                        '"');
}

std::string scoreCaveatRows(const DataSchema& data) {
    std::string text;
    for (const std::string& leak : data.leaks) text += row("possible leak", withoutCommands(leak));
    const std::string ignored = ignoredTextColumns(data);
    return ignored.empty() ? text : text + row("ignored columns", withoutCommands(ignored));
}

/// "12,345 messages"
std::string countedInGroups(std::int64_t count, const char* thing) {
    const std::string plain = counted(count, thing);
    return withUnit(static_cast<double>(count)) + plain.substr(plain.find(' '));
}

/// "4, 3, 2, 1 updates, by stage"; with more than 16 stages "64, 63, 62 ... 1 updates, by stage".
template <class Number>
std::string byStage(const std::vector<Number>& values, const char* unit) {
    constexpr std::size_t kMaxListed = 16;
    const bool all = values.size() <= kMaxListed;
    std::string text;
    for (std::size_t i = 0; i < (all ? values.size() : 3); ++i)
        text += (i > 0 ? ", " : "") + roundedNumber(static_cast<double>(values[i]));
    if (!all) text += " ... " + roundedNumber(static_cast<double>(values.back()));
    return text.empty() ? text : text + unit + ", by stage";
}

/// The rows of a pipeline, for a StagesReport or a Prediction::Parts.
std::string pipelineRows(const auto& stages, const ResolvedRun& run, Figure predictedBubble = {}) {
    if (isSplitLearning(run.spec())) return {};
    std::string text;
    if (stages.bubbleFraction)
        text = row(infoOf(Metric::LongestStageIdle).lowerLabel().c_str(),
                   asPercent(stages.bubbleFraction) + predictedNote(asPercent(predictedBubble)));
    try {
        if (const auto form = bubbleTheory(run))
            text += row("bubble formula", form->formula + " = " + asPercent(form->value) +
                                              " for equal stages and no communication time (" + form->source +
                                              ")");
    } catch (
        const BadInput&) {  // NOLINT(bugprone-empty-catch): the model may not fit the data's assumed shape
    }
    return text + row("peak activations", byStage(stages.peakActivations, " micro-batches")) +
           row("weight versions", byStage(stages.weightVersions, " held at once"));
}

/// The predicted mean of a time, or its bounds: "2.25 ms", "at least 2 ms and at most 3 ms".
std::string meanOrBounds(const RequestTimes& times) {
    if (times.mean) return withUnit(times.mean, " ms", 4);
    return (times.atLeast ? "at least " + withUnit(times.atLeast, " ms", 4) : "") +
           (times.atLeast && times.atMost ? " and " : "") +
           (times.atMost ? "at most " + withUnit(times.atMost, " ms", 4) : "");
}

/// "mean 2.25 ms, p95 6.1 ms, p99 9.4 ms  (predicted mean 2.25 ms)"
std::string requestTimesText(const RequestTimes& times, const RequestTimes& predicted) {
    if (!times.mean) return {};
    const std::string mean = meanOrBounds(predicted);
    return "mean " + withUnit(times.mean, " ms", 4) +
           (times.p95 ? ", p95 " + withUnit(times.p95, " ms", 4) : "") +
           (times.p99 ? ", p99 " + withUnit(times.p99, " ms", 4) : "") +
           predictedNote(mean.empty() ? "" : "mean " + mean);
}

std::string loadRows(const ServingFigures& serving, Figure predictedThroughput = {}) {
    return row("throughput", withUnit(serving.answersPerSecond, " requests/s", 4) +
                                 predictedNote(withUnit(predictedThroughput, "", 4))) +
           row("utilisation", asPercent(serving.utilisation)) +
           row("mean queue length", withUnit(serving.meanQueue, " requests", 4));
}

std::string servingRows(const Report& report, const ServingFigures& predicted) {
    const ServingFigures& serving = *report.serving;
    std::string text = row("served", countedInGroups(serving.answered.value_or(0), "request") + " in " +
                                         countedInGroups(report.steps, "batch"));
    if (const std::int64_t retried = serving.askedAgain.value_or(0); retried > 0)
        text += row("retried", countedInGroups(retried, "request") + " after a machine failed");
    return text + row("accuracy", asPercent(report.testAccuracy)) + majorityRow(report.data) +
           row("latency", requestTimesText(serving.latencyMs, predicted.latencyMs)) +
           row("queueing delay", requestTimesText(serving.waitMs, predicted.waitMs)) +
           loadRows(serving, predicted.answersPerSecond) +
           row("machine time", withUnit(serving.machineSeconds, " s"));
}

std::string timeText(const Report& report, const Prediction& prediction) {
    std::string text = withUnit(report.seconds, " s");
    if (const Figure seconds = predictedSeconds(prediction, report); seconds > 0)
        text += predictedNote(withUnit(seconds, report.faults.empty() || report.spec.runOn == RunOn::Lab
                                                    ? " s"
                                                    : " s without faults") +
                              formatText(", {:+.2f}%", 100 * (report.seconds / *seconds - 1)));
    return text;
}

/// The mean over the workers, or over simulated clients.
std::string timeSplitRow(const Report& report) {
    const std::ptrdiff_t ranks = std::ssize(report.timeSplit) - traitsOf(report.spec).servers;
    TimeSplit sum;
    for (std::ptrdiff_t rank = 0; rank < ranks; ++rank) {
        const TimeSplit& split = report.timeSplit[static_cast<std::size_t>(rank)];
        sum.compute += split.compute;
        sum.transfer += split.transfer;
        sum.waiting += split.waiting;
    }
    const double total = sum.compute + sum.transfer + sum.waiting;
    if (!(total > 0)) return {};
    return row("time split",
               formatText("{:.0f}% compute, {:.0f}% transfer, {:.0f}% waiting", 100 * sum.compute / total,
                          100 * sum.transfer / total, 100 * sum.waiting / total));
}

/// What a large model runs on, and its throughput if the time of a step is known.
std::string largeModelRows(const LargeRun& run, const LargeModelReport& throughput) {
    std::string text = row("model", std::string(titleOf(run.model)) + " on " +
                                        groupedDigits(run.plan.gpus()) + " × " + run.gpu.title) +
                       row("plan", describePlan(run.plan));
    if (throughput.mfu > 0) {
        text += row("estimated MFU", formatText("{:.1f}%", 100 * throughput.mfu)) +
                row("estimated speed", withUnit(throughput.tokensPerSecond, " tokens/s", 3));
    }
    return text + row("note", "All times are estimates. Traffic and memory are those of one GPU per stage.");
}

std::string compressionRows(const CompressionReport& compression, Figure predictedRatio) {
    if (!compression.ratio()) return row("compression", "no gradients were sent");
    return row("compression ratio",
               withUnit(compression.ratio(), "×") + predictedNote(withUnit(predictedRatio, "×"))) +
           row("compression error", printed("{:.3g} of the gradient's L2 norm", compression.error));
}

std::string faultTarget(const FaultHappened& fault, bool ofClients) {
    const std::int32_t worker = fault.stamp.rank.value;
    if (ofClients) return formatText("client {}", worker);
    if (fault.peer.value == kNone) return formatText("worker {}", worker);
    return formatText("link between ranks {} and {}", worker, fault.peer.value);
}

std::string faultRows(const std::vector<FaultHappened>& faults, bool ofClients) {
    constexpr std::size_t kMaxListed = 5;
    std::string text;
    for (std::size_t i = 0; i < std::min(faults.size(), kMaxListed); ++i) {
        const FaultHappened& fault = faults[i];
        text += row(i == 0 ? "faults" : "",
                    std::string(nameOf(fault.kind)) + ": " + faultTarget(fault, ofClients) + " at " +
                        withUnit(secondsOf(fault.stamp.at), " s") +
                        formatText(" ({} {})", ofClients ? "round" : "step", fault.step + 1) +
                        (std::isfinite(fault.seconds) ? ", for " + withUnit(fault.seconds, " s") : ""));
    }
    if (faults.size() > kMaxListed)
        text += row("", formatText("and {} more; --json lists them all", faults.size() - kMaxListed));
    return text;
}

std::string remedyRows(const std::vector<std::string>& remedies) {
    std::string text;
    for (const std::string& remedy : remedies)
        text += row(text.empty() ? "what would help" : "", withoutCommands(remedy));
    return text;
}

std::string classRows(const MeasuredClass& measured) {
    if (measured.machines.empty()) return {};
    const OverheadBytes& sent = measured.overhead;
    std::string parts;
    for (const auto& [name, bytes] : {std::pair("data", sent.data),
                                      {"evaluations", sent.evaluations},
                                      {"relaying", sent.relaying},
                                      {"states", sent.states},
                                      {"events", sent.events},
                                      {"probe", sent.probe}})
        if (bytes > 0) parts += formatText("{}{} {}", parts.empty() ? "" : ", ", name, memoryText(bytes));
    std::string text = row("besides payload", parts) + row("host's link", measured.host.bandwidthText());
    if (measured.mediumMbitPerS)
        text += row("shared medium", formatBandwidth(*measured.mediumMbitPerS / 1e3));
    for (const MeasuredMachine& machine : measured.machines)
        text += row(&machine == measured.machines.data() ? "machines" : "",
                    withoutCommands(machine.name) + ": " + machine.text());
    return text;
}

/// The ledger's entry for the fullest rank, and what would help if it does not fit.
std::string memoryRows(const std::optional<MemoryReport>& memory, const RunSpec& spec) {
    if (!memory || memory->perRank.empty()) return {};
    const Rank rank = fullestRank(memory->perRank);
    const RankMemory& fullest = memory->perRank[rank.index()];
    std::string holder = memoryHolderName(spec, rank), parts;
    holder.front() = static_cast<char>(std::tolower(holder.front()));
    for (const auto& [name, bytes] : {std::pair("parameters", fullest.parameters),
                                      {"gradients", fullest.gradients},
                                      {"optimiser state", fullest.optimizer},
                                      {"activations", fullest.activations},
                                      {"buffers", fullest.buffers}})
        if (bytes > 0) parts += formatText("{}{} {}", parts.empty() ? "" : ", ", name, memoryText(bytes));
    std::optional<std::int64_t> resident;
    for (const RankMemory& each : memory->perRank) resident = std::max(resident, each.resident);
    std::string text =
        row("peak memory", memoryText(fullest.peak) +
                               (fullest.capacity ? " of " + memoryText(*fullest.capacity) : "") + " on " +
                               holder) +
        row("", parts) +
        row("resident memory",
            resident ? memoryText(*resident) + " in the largest process, with LibTorch and the data" : "") +
        row("DOES NOT FIT", withoutCommands(memory->shortfall));
    return text + remedyRows(memory->remedies);
}

/// Follows a client's ε.
std::string machineEpsilonText(const Report& report) {
    const auto& machine = report.machinePrivacy;
    if (!machine || machine->clients == 1 || !report.epsilon || !std::isfinite(*report.epsilon)) return {};
    return formatText(" for one client, {:.4g} for a machine with its own data", machine->epsilon);
}

/// "clients 2, 5, 9"; a long list is cut off.
std::string participantsText(const std::vector<std::int64_t>& numbers, const RunSpec& spec) {
    constexpr std::size_t kMaxListed = 12;
    if (numbers.empty()) return "none";
    std::string text =
        std::string(traitsOf(spec).hasClients() ? "client" : "worker") + (numbers.size() > 1 ? "s" : "");
    for (std::size_t i = 0; i < std::min(kMaxListed, numbers.size()); ++i)
        text += (i == 0 ? " " : ", ") + std::to_string(numbers[i]);
    return numbers.size() > kMaxListed ? text + formatText(" and {} more", numbers.size() - kMaxListed)
                                       : text;
}

}  // namespace

std::string schemaText(const DataSchema& schema, bool withNotes) {
    constexpr std::size_t kMaxColumns = 40, kNameWidth = 18;
    std::string text = row("data", withoutCommands(schema.summary));
    std::size_t features = 0;
    for (const ColumnSchema& column : schema.columns) {
        if (schema.summary.empty() || column.type == ColumnType::Pixel) continue;
        if (column.role == ColumnRole::Feature && ++features > kMaxColumns) continue;
        std::string name = plainCell(column.title());
        const std::size_t width = charactersIn(name);
        name.append(width < kNameWidth ? kNameWidth - width : 1, ' ');
        text += row("data column", withoutCommands(name + columnText(column, true)));
    }
    if (features > kMaxColumns)
        text += row("data column",
                    "and " + counted(features - kMaxColumns, "more feature") + "; --json lists them all");
    if (withNotes)
        for (const std::string& note : schema.notes) text += row("data note", withoutCommands(note) + ".");
    for (const std::string& warning : schema.warnings)
        text += row("data warning", withoutCommands(warning) + ".");
    return text;
}

std::string reportText(const Report& report) {
    Prediction predicted;
    readPrediction(report.predicted, predicted);
    std::string text =
        row("status",
            std::string(nameOf(report.status)) + (report.error.empty() ? "" : ": " + report.error)) +
        verdictRows(verdictOn(report), report.steps > 0 ? report.bottleneck : Bottleneck{}) +
        explainRow(report) + remedyRows(report.measuredClass.remedies) + schemaText(report.data);
    text += report.serving ? servingRows(report, predicted.serving.value_or(ServingFigures{}))
                           : row("steps", withUnit(static_cast<double>(report.steps)));
    if (const auto& branch = report.branch) {
        text += row("branched", "after " + counted(branch->step, "step"));
        for (const std::string& change : branch->changes) text += row("changed", withoutCommands(change));
    }
    if (!report.spec.weights.modelled && !report.serving)  // a shape-only model learns nothing
        text +=
            metricRows(report, {mainScoreOf(report), Metric::Auc, Metric::TestRmse}) +
            scoreCaveatRows(report.data) + majorityRow(report.data) +
            row("test loss", printed("{:.4f}", report.testLoss) +
                                 printed("  (exact least-squares solution: {:.4f})", report.exactTestLoss)) +
            row("train loss", printed(traitsOf(report.spec).trainsLocally()
                                          ? FormatString<double>("{:.4f}, the clients' local loss")
                                          : "{:.4f}",
                                      report.trainLoss));
    if (const auto large = largeRunOf(report.spec))
        text += largeModelRows(*large, report.largeModel.value_or(LargeModelReport{}));
    const bool simulated = report.spec.runOn == RunOn::Virtual;
    text += row(simulated ? "simulated time" : "time", timeText(report, predicted));
    if (const std::string slowed = slowdownLabel(report.spec); !slowed.empty())
        text += row("measured on", slowed);
    if (simulated) text += row("wall-clock time", printed("{:.2f} s", report.wallSeconds));
    if (!report.serving && report.samplesPerSecond > 0)
        text += row("throughput", withUnit(report.samplesPerSecond, " samples/s", 3));
    text +=
        row("payload sent", printed("{:.3f} MB in ", static_cast<double>(report.traffic.payloadBytes) / 1e6) +
                                countedInGroups(report.traffic.messages, "message"));
    text += classRows(report.measuredClass);
    if (report.steps > 0) text += timeSplitRow(report);
    text += metricRows(report, metricsIn(kInTerminal));
    if (const auto& stages = report.stages) {
        text += pipelineRows(*stages, resolveRun(report.spec),
                             predicted.parts ? predicted.parts->bubbleFraction : std::nullopt);
        if (std::ranges::any_of(stages->weightDelay, [](auto updates) { return updates > 0; }))
            text += row("weight delay", byStage(stages->weightDelay, " updates"));
    }
    text += memoryRows(report.memory, report.spec);
    if (report.compression) text += compressionRows(*report.compression, predicted.compressionRatio);
    if (const Figure mean = report.staleness ? meanStaleness(*report.staleness) : std::nullopt)
        text += row("staleness", "mean " + withUnit(mean, "", 3) + ", max " +
                                     counted(report.staleness->size() - 1, "update")) +
                row("clock spread", "max " + counted(report.clockSpreadMax, "step") + " between workers");
    text += row("second eigenvalue", printed("{:.4f}", report.secondEigenvalue));
    if (!report.liars.empty()) text += row("Byzantine", participantsText(report.liars, report.spec));
    if (report.leftOut) text += row("mostly rejected", participantsText(*report.leftOut, report.spec));
    text += row("backdoor accuracy", asPercent(report.backdoorAccuracy, " of test images with the trigger")) +
            row("epsilon spent", printed("{:.4g}", report.epsilon) + machineEpsilonText(report)) +
            faultRows(report.faults, traitsOf(report.spec).hasClients());
    if (report.weightsL2 && report.updateL2 && !report.serving)
        text += row("weights", formatText("L2 norm {:.6f}, distance from the initial weights {:.6f}",
                                          *report.weightsL2, *report.updateL2));
    if (const auto privacy = summarisePrivacy(report.spec, report.rounds, report.secureRounds, report.epsilon,
                                              report.machinePrivacy))
        text += privacy->text();
    return text;
}

std::string reportRow(const char* label, const std::string& text) {
    return row(label, text);
}

std::string verdictRows(const Verdict& verdict, const Bottleneck& bottleneck) {
    const std::string limit = bottleneck.text();
    const bool repeats = !limit.empty() && verdict.text.starts_with(limit);
    std::string text = row(
        "verdict",
        withoutCommands(repeats ? verdict.headline + '.' + verdict.text.substr(limit.size()) : verdict.text));
    // The memory rows, and the details of a script or trace, list their own remedies.
    if (isAboutHarm(verdict.kind) && verdict.kind != VerdictKind::Memory)
        text += remedyRows(verdict.remedies);
    return text + row("bottleneck", withoutCommands(bottleneck.text()));
}

std::string noticeRows(const Report& report) {
    std::string text;
    for (const std::string& notice : report.notices) text += row("notice", withoutCommands(notice));
    return text;
}

std::string predictionText(const Prediction& p, const ResolvedRun& run) {
    std::string text = row("parameters", std::to_string(p.parameters));
    const std::string total =
        row("total time", withUnit(p.seconds, !p.secondsBound             ? " s"
                                              : p.secondsBound == "lower" ? " s or more"
                                                                          : " s or less"));
    if (p.serving)
        return text + row("mean latency", meanOrBounds(p.serving->latencyMs)) +
               row("mean queue delay", meanOrBounds(p.serving->waitMs)) + loadRows(*p.serving) + total +
               memoryRows(p.memory, run.spec());
    if (const auto large = largeRunOf(run.spec()))
        text += largeModelRows(*large, throughputOf(*large, p.samplesPerSecond.value_or(0)));
    if (p.steps) text += row("steps", std::to_string(*p.steps));
    const std::int64_t period = traitsOf(run.spec()).stepsPerRound;
    if (p.steps && period > 1) text += row("synchronisations", std::to_string(*p.steps / period));
    text += row("payload per step",
                counted(p.payloadPerStep(), "byte") +
                    (period > 1 ? " on average" : " in " + counted(p.messagesPerStep, "message"))) +
            row("computation", withUnit(p.computeSeconds, " s per step")) +
            row("communication", withUnit(p.collectiveSeconds, " s per step")) +
            row("step time", withUnit(p.stepSeconds, " s")) + total +
            row("throughput", withUnit(p.samplesPerSecond, " samples/s")) +
            row("epsilon spent", withUnit(p.epsilon));
    if (p.parts) text += pipelineRows(*p.parts, run);
    text += memoryRows(p.memory, run.spec());
    if (p.maxByzantine)
        text += row("defence tolerates", counted(*p.maxByzantine, "Byzantine update") + " per round");
    return text;
}

}  // namespace rondo::cli
