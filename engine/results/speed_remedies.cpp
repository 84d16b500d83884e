#include "engine/results/speed_remedies.h"

#include <algorithm>
#include <functional>

#include "engine/base/plain_number.h"
#include "engine/base/quantity.h"
#include "engine/base/text.h"
#include "engine/estimate/predict.h"
#include "engine/estimate/scale/gpu.h"
#include "engine/settings/run_spec_json.h"

namespace rondo {

namespace {

using RemedyCandidates = std::vector<SpeedRemedy>;
using RemedyPrice = SpeedRemedy::Price;

/// Batch normalisation and compression depend on how the samples and the gradients are divided.
RemedyPrice priceOfRegrouping(const ResolvedRun& run) {
    for (const LayerPlan& layer : run.model().layers)
        for (const OpPlan& op : layer.ops)
            if (std::holds_alternative<BatchNormPlan>(op.kind)) return RemedyPrice::ChangesTraining;
    return std::holds_alternative<NoCompression>(run.spec().compression) ? RemedyPrice::None
                                                                         : RemedyPrice::ChangesTraining;
}

void addCollectiveChanges(const RunSpec& spec, RemedyPrice price, RemedyCandidates& all) {
    if (std::holds_alternative<AllReduceAlgorithm>(spec.algorithm)) {
        all.push_back({"Use ring all-reduce", {"algorithm.collective=ring"}, price});
        all.push_back({"Use tree all-reduce", {"algorithm.collective=tree"}, price});
        all.push_back({"Use halving-doubling", {"algorithm.collective=halving_doubling"}, price});
        all.push_back({"Use hierarchical all-reduce", {"algorithm.collective=hierarchical"}, price});
        all.push_back({"Overlap with the backward pass", {"algorithm.overlap=true"}, price});
    }
    const auto* server = std::get_if<ParameterServerAlgorithm>(&spec.algorithm);
    if (server && (server->mode != ServerMode::Sync || server->backup > 0))
        price = RemedyPrice::ChangesTraining;
    if (server || std::holds_alternative<MapReduceAlgorithm>(spec.algorithm))
        all.push_back({"Use ring all-reduce", {"algorithm.kind=all_reduce"}, price});
    if (server) {
        const std::int64_t servers = std::min(4 * server->servers, spec.workers);
        all.push_back({"Use " + counted(servers, "server"),
                       {"algorithm.servers=" + std::to_string(servers)},
                       RemedyPrice::NeedsHardware});
    }
}

void addShardingChanges(const RunSpec& spec, RemedyCandidates& all) {
    const auto* zero = std::get_if<ZeroAlgorithm>(&spec.algorithm);
    if (!zero) return;
    all.push_back({"Prefetch the next layer", {"algorithm.prefetch=true"}});
    if (zero->stage == 3) all.push_back({"Use ZeRO stage 2", {"algorithm.stage=2"}});
    all.push_back(
        {"Shard within each rack", {"algorithm.shard_group=" + std::to_string(spec.cluster.groups.size)}});
}

void addPipelineChanges(const RunSpec& spec, RemedyPrice price, RemedyCandidates& all) {
    const StagesSpec* stages = stagesOf(spec);
    if (!stages) return;
    const bool stale = !traitsOf(spec).lockStep();
    if (stale) price = RemedyPrice::ChangesTraining;
    const std::int64_t more = std::min(4 * stages->microBatches, spec.batch);
    all.push_back(
        {"Use " + counted(more, "micro-batch"), {"algorithm.micro_batches=" + std::to_string(more)}, price});
    if (traitsOf(spec).represented) {
        all.push_back({"Interleave the stages", {"algorithm.chunks=" + std::to_string(2 * stages->chunks)}});
        all.push_back({"Recompute selectively", {"algorithm.recompute=selective"}});
        return;
    }
    if (!stale) price = RemedyPrice::None;
    all.push_back(
        {"Balance the stages by time", {"algorithm.partition=time", "algorithm.split_points=[]"}, price});
    all.push_back({"Use a zero-bubble schedule", {"algorithm.schedule=zb_h1"}, price});
    all.push_back({"Turn recomputation off", {"algorithm.recompute=false"}});
}

void addHardwareChanges(const RunSpec& spec, RemedyCandidates& all) {
    const auto add = [&](const char* title, const char* path, double value) {
        all.push_back({title, {std::string(path) + '=' + plainNumber(value)}, RemedyPrice::NeedsHardware});
    };
    const ClusterSpec& cluster = spec.cluster;
    if (traitsOf(spec).represented)
        add("Double the bandwidth", "cluster.gpu.machine_gbit_per_s",
            2 * gpuOf(cluster).machineBandwidth * 8 / 1e9);
    else
        add("Double the bandwidth", "cluster.link.gbit_per_s", 2 * cluster.link.gbitPerS);
    if (cluster.groups.size > 0)
        add("Double the racks' bandwidth", "cluster.groups.gbit_per_s", 2 * cluster.groups.gbitPerS);
    all.push_back({"Make all workers alike", {"cluster.overrides=[]"}, RemedyPrice::NeedsHardware});
}

/// Some of them may be invalid for these settings, or change nothing. None changes the global batch.
RemedyCandidates candidatesFor(const ResolvedRun& run) {
    const RunSpec& spec = run.spec();
    const RemedyPrice regrouping = priceOfRegrouping(run);
    RemedyCandidates all;
    if (!spec.cluster.overrides.empty()) {
        const bool sameGradient =
            traitsOf(spec).replicasAgree && std::holds_alternative<IidSplit>(spec.split);
        all.push_back({"Split the batch by speed",
                       {"batch_split=speed"},
                       sameGradient ? regrouping : RemedyPrice::ChangesTraining});
    }
    const bool compressed = !std::holds_alternative<NoCompression>(spec.compression);
    // A compressed ring is predicted message by message, which takes seconds for a large cluster.
    constexpr int kMaxCompressedWorkers = 128;
    const bool mayCompress = spec.workers <= kMaxCompressedWorkers;
    if (!compressed || mayCompress)
        addCollectiveChanges(spec, compressed ? RemedyPrice::ChangesTraining : RemedyPrice::None, all);
    addShardingChanges(spec, all);
    addPipelineChanges(spec, regrouping, all);
    if (!compressed && mayCompress)
        all.push_back({"Compress to 16 bits", {"compression.kind=fp16"}, RemedyPrice::ChangesTraining});
    addHardwareChanges(spec, all);
    return all;
}

std::optional<RunSpec> withRemedy(const RunSpec& spec, const SpeedRemedy& remedy) {
    Result<boost::json::value> json = toStandardJson(spec);
    for (const std::string& assignment : remedy.set)
        if (json) json = withAssignment(*json, assignment);
    if (!json) return std::nullopt;
    const Result<RunSpec> changed = runSpecFrom(*json);
    return changed && *changed != spec ? std::optional(*changed) : std::nullopt;
}

struct PredictedPace {
    double stepSeconds = 0;  ///< the mean; 0 if it is unknown
    bool fits = true;
};

PredictedPace paceOf(const ResolvedRun& run) {
    try {
        const Prediction p = predict(run);
        const bool whole = p.seconds && p.steps > 0 && !run.spec().stop.seconds;
        return {whole ? *p.seconds / static_cast<double>(*p.steps) : p.stepSeconds.value_or(0),
                !p.memory || p.memory->fits};
    } catch (const std::runtime_error&) {
        return {};  // the steps would outlast simulated time
    }
}

}  // namespace

std::string SpeedRemedy::text() const {
    return title + ": " + quantityText(speedup, Quantity::Times) + " faster" +
           (price == Price::ChangesTraining ? " (changes what is learnt)"
            : price == Price::NeedsHardware ? " (needs other hardware)"
                                            : "");
}

std::vector<SpeedRemedy> speedRemedies(const ResolvedRun& run, const std::stop_token& stop) {
    constexpr double kMinSpeedup = 1.05;
    const RunSpec& spec = run.spec();
    if (spec.runOn != RunOn::Virtual || !traitsOf(spec).trains || !spec.faults.empty() ||
        !run.data().shapeKnown)
        return {};
    const PredictedPace now = paceOf(run);
    std::vector<SpeedRemedy> remedies;
    for (SpeedRemedy& remedy : candidatesFor(run)) {
        if (stop.stop_requested() || now.stepSeconds <= 0) return {};
        const auto changed = withRemedy(spec, remedy);
        if (!changed) continue;
        const PredictedPace then = paceOf(run.with(*changed));
        if (then.stepSeconds <= 0 || (now.fits && !then.fits)) continue;
        remedy.speedup = now.stepSeconds / then.stepSeconds;
        remedy.spec = *changed;
        if (remedy.speedup >= kMinSpeedup) remedies.push_back(std::move(remedy));
    }
    std::ranges::stable_sort(remedies, std::greater(), &SpeedRemedy::speedup);
    return remedies;
}

}  // namespace rondo
