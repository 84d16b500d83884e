#include "engine/lessons/run_metrics.h"

#include <boost/json/array.hpp>
#include <boost/json/object.hpp>
#include <boost/json/serialize.hpp>
#include <stdexcept>

#include "engine/algorithms/pipeline/stage_plan.h"
#include "engine/base/json/json_fields.h"
#include "engine/estimate/memory/memory_ledger.h"
#include "engine/preview/step_preview.h"
#include "engine/results/metrics.h"
#include "engine/results/predicted_report.h"
#include "engine/results/time_shares.h"
#include "engine/settings/run_spec_json.h"

namespace rondo {

namespace {

/// The number at a JSON pointer such as "/traffic/payload_bytes".
std::optional<double> metricAt(const boost::json::value& metrics, const std::string& pointer) {
    boost::json::error_code missing;
    const boost::json::value* found = metrics.find_pointer(pointer, missing);
    return found && found->is_number() ? std::optional(found->to_number<double>()) : std::nullopt;
}

void addStepMetrics(boost::json::object& metrics, const boost::json::value& report) {
    const double steps = metricAt(report, "/steps").value_or(0);
    if (steps <= 0) return;
    const auto addPerStep = [&](boost::json::object& to, std::string_view key, const std::string& pointer) {
        if (const auto total = metricAt(report, pointer)) to[key] = *total / steps;
    };
    addPerStep(metrics, "step_seconds", "/seconds");
    addPerStep(metrics, "step_bytes", "/traffic/payload_bytes");
    const double seconds = metricAt(report, "/seconds").value_or(0);
    boost::json::array perStep, idle;
    for (std::size_t rank = 0;; ++rank) {
        const std::string split = "/time_split/" + std::to_string(rank) + "/";
        const std::string traffic = "/traffic/per_rank/" + std::to_string(rank) + "/";
        boost::json::object own;
        for (const char* key : {"compute", "transfer", "waiting"}) addPerStep(own, key, split + key);
        for (const char* key : {"sent", "received"}) addPerStep(own, key, traffic + key);
        if (own.empty()) break;
        perStep.emplace_back(std::move(own));
        if (const auto waiting = metricAt(report, split + "waiting"); waiting && seconds > 0)
            idle.emplace_back(*waiting / seconds);
    }
    metrics["per_step"] = std::move(perStep);
    metrics["idle"] = std::move(idle);
}

/// The ledger under `memory.per_rank`, unless a report has brought its own, and what lessons quote of it.
void addMemoryMetrics(boost::json::object& metrics, const ResolvedRun& run) {
    const MemoryLedger ledger(run);
    const std::vector<RankMemory>& ranks = ledger.ranks();
    const RankMemory& fullest = ranks[fullestRank(ranks).index()];
    if (!metrics["memory"].is_object()) {
        const MemoryReport report = judgeMemory(run.spec(), ranks);
        JsonFieldWriter writer(metrics["memory"].emplace_object());
        MemoryReport::fields(writer, report);
    }
    boost::json::object& memory = metrics["memory"].as_object();
    JsonFieldWriter writer(memory);
    RankMemory::fields(writer, fullest);
    memory["owned"] = fullest.owned();
    memory["excess"] = fullest.fits() ? 0 : fullest.peak - *fullest.capacity;
    if (!cutsModel(run.spec())) return;
    const MeshShape mesh = meshOf(run.spec());
    boost::json::array& bytes = metrics["activation_bytes"].emplace_array();
    for (int stage = 0; stage < mesh.pipeline; ++stage)
        bytes.emplace_back(ranks[rankOf(mesh, {.stage = stage}).index()].activations);
}

/// The metrics of the table that are no keys of the report. A preview has too little for them.
void addTableMetrics(boost::json::object& metrics, const boost::json::value& report) {
    const auto values =
        MetricValues::measuredIn(readReport(boost::json::serialize(report)).value_or(Report{}));
    for (std::size_t i = 0; i < kMetrics; ++i) {
        const auto metric = static_cast<Metric>(i);
        const std::string_view key = infoOf(metric).key;
        if (values[metric] && key.find('.') == std::string_view::npos) metrics.emplace(key, *values[metric]);
    }
}

RunPreview previewFromTheory(const ResolvedRun& run) {
    RunPreview preview{previewStep(run), metricsOf(run)};
    if (preview.events.empty()) return preview;
    const Prediction prediction = previewPrediction(run);
    boost::json::object report = toJson(prediction);
    if (prediction.secondsBound)
        for (const char* key : {"steps", "seconds", "traffic"}) report.erase(key);
    report["predicted"] = toJson(prediction);
    preview.metrics = metricsOf(run, report);
    return preview;
}

/// A predicted report has each rank's compute time, but not its phases.
void addPipelineMetrics(boost::json::object& metrics, const Report& predicted) {
    MeasuredInterval whole{.seconds = predicted.seconds, .steps = predicted.steps};
    for (const TimeSplit& split : predicted.timeSplit) whole.computing.push_back(split.compute);
    if (const auto bubble = timeSharesOf(predicted.spec, whole, predicted.timeSplit).bubble)
        metrics[infoOf(Metric::Bubble).key] = *bubble;
    if (const auto stored = infoOf(Metric::Activations).measured(predicted))
        metrics[infoOf(Metric::Activations).key] = *stored;
}

RunPreview previewFromTrace(const ResolvedRun& run) {
    auto predicted = predictReport(run);
    if (!predicted) return {{}, metricsOf(run)};
    const boost::json::object all = toJson(predicted->report);
    boost::json::object report;
    for (const char* key :
         {"steps", "seconds", "samples_per_second", "traffic", "time_split", "staleness", "bubble_fraction",
          "peak_activations", "second_eigenvalue", "large_model", "predicted"})
        if (const auto* value = all.if_contains(key)) report[key] = *value;
    if (predicted->report.stages) addPipelineMetrics(report, predicted->report);
    RunPreview preview{std::move(predicted->events), metricsOf(run, report)};
    if (predicted->lengthKnown) return preview;
    boost::json::object& metrics = preview.metrics.as_object();
    for (const char* key : {"steps", "seconds", "traffic", "time_split"}) metrics.erase(key);
    // The trace lets every asynchronous worker finish, but this run stops while they are at different steps.
    if (!traitsOf(run.spec()).lockStep())
        for (const char* key :
             {"step_seconds", "step_bytes", "per_step", "idle", "samples_per_second", "staleness"})
            metrics.erase(key);
    return preview;
}

}  // namespace

boost::json::value metricsOf(const ResolvedRun& run) {
    const auto parameters = run.model().parameters();
    return {{"spec", toJson(run.spec())}, {"parameters", parameters}, {"model_bytes", 4 * parameters}};
}

bool followsFromSettings(std::string_view path) {
    return path.starts_with("spec.") || path == "parameters" || path == "model_bytes";
}

boost::json::value metricsOf(const ResolvedRun& run, const boost::json::value& report) {
    boost::json::object metrics = metricsOf(run).as_object();
    if (!report.is_object()) return metrics;
    for (const auto& [key, value] : report.get_object()) metrics[key] = value;
    addStepMetrics(metrics, report);
    addMemoryMetrics(metrics, run);
    if (metrics.contains("status")) addTableMetrics(metrics, report);
    return metrics;
}

RunPreview previewOf(const ResolvedRun& run) {
    const RunSpec& spec = run.spec();
    const AlgorithmTraits traits = traitsOf(spec);
    if (spec.runOn != RunOn::Virtual || !run.data().shapeKnown || !spec.faults.empty())
        return {{}, metricsOf(run)};
    try {
        return traits.trains && !traits.hasClients() ? previewFromTrace(run) : previewFromTheory(run);
    } catch (const std::runtime_error&) {  // the steps would outlast simulated time
        return {{}, metricsOf(run)};
    }
}

}  // namespace rondo
