#include "engine/results/speed_remedies.h"

#include <algorithm>
#include <functional>

#include "engine/algorithms/pipeline/stage_plan.h"
#include "engine/algorithms/shared_budget.h"
#include "engine/base/plain_number.h"
#include "engine/base/quantity.h"
#include "engine/base/text.h"
#include "engine/comm/control/world_settings.h"
#include "engine/estimate/dry_run.h"
#include "engine/estimate/limiting_links.h"
#include "engine/estimate/predict.h"
#include "engine/estimate/run_replay.h"
#include "engine/model/cost_model.h"
#include "engine/model/large/gpu.h"
#include "engine/spec/link_sharing.h"
#include "engine/spec/sites.h"

namespace rondo {

namespace {

using RemedyCandidates = std::vector<RunRemedy>;
using RemedyPrice = RunRemedy::Price;

constexpr const char* kDoubleBandwidth = "Double the bandwidth";
constexpr const char* kDoubleRackBandwidth = "Double the racks' bandwidth";
constexpr const char* kDoubleSiteBandwidth = "Double the sites' bandwidth";
constexpr std::string_view kDoubleOfSite = "Double the bandwidth of ";
constexpr const char* kEqualWorkers = "Make all workers alike";

/// Says which bottlenecks the candidates from index `first` on relieve.
void markAsRelieving(RemedyCandidates& all, std::size_t first, const std::vector<BottleneckKind>& kinds) {
    for (std::size_t i = first; i < all.size(); ++i) all[i].relieves = kinds;
}

/// Batch normalisation and compression depend on how the samples and the gradients are divided.
RemedyPrice priceOfRegrouping(const ResolvedRun& run) {
    if (run.model().trainsBatchNorm()) return RemedyPrice::ChangesTraining;
    return std::holds_alternative<NoCompression>(run.spec().compression) ? RemedyPrice::None
                                                                         : RemedyPrice::ChangesTraining;
}

void addCollectiveChanges(const RunSpec& spec, RemedyPrice price, RemedyCandidates& all) {
    const std::size_t first = all.size();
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
    markAsRelieving(all, first, {BottleneckKind::Link, BottleneckKind::Latency, BottleneckKind::Server});
    if (server) {
        const std::int64_t servers = std::min(4 * server->servers, spec.workers);
        all.push_back({"Use " + counted(servers, "server"),
                       {"algorithm.servers=" + std::to_string(servers)},
                       RemedyPrice::NeedsHardware,
                       {BottleneckKind::Server}});
    }
}

void addShardingChanges(const RunSpec& spec, RemedyCandidates& all) {
    const auto* zero = std::get_if<ZeroAlgorithm>(&spec.algorithm);
    if (!zero) return;
    const std::size_t first = all.size();
    all.push_back({"Prefetch the next layer", {"algorithm.prefetch=true"}});
    if (zero->stage == 3) all.push_back({"Use ZeRO stage 2", {"algorithm.stage=2"}});
    const bool hasSites = !spec.cluster.sites.empty();
    const std::int64_t size =
        hasSites ? groupsOfSites(spec.cluster, spec.workers).size : spec.cluster.groups.size;
    if (std::ranges::is_sorted(workersBySite(spec.cluster, spec.workers)))
        all.push_back({hasSites ? "Shard within each site" : "Shard within each rack",
                       {"algorithm.shard_group=" + std::to_string(size)}});
    markAsRelieving(all, first, {BottleneckKind::Link, BottleneckKind::Latency});
}

void addPipelineChanges(const ResolvedRun& run, RemedyPrice price, RemedyCandidates& all) {
    const RunSpec& spec = run.spec();
    const StagesSpec* stages = stagesOf(spec);
    if (!stages) return;
    const bool stale = !traitsOf(spec).lockStep();
    if (stale) price = RemedyPrice::ChangesTraining;
    const std::int64_t more = std::min(4 * stages->microBatches, spec.batch);
    const std::vector bubble{BottleneckKind::Bubble}, computation{BottleneckKind::None};
    all.push_back({"Use " + counted(more, "micro-batch"),
                   {"algorithm.micro_batches=" + std::to_string(more)},
                   price,
                   bubble});
    if (traitsOf(spec).represented) {
        all.push_back({"Interleave the stages",
                       {"algorithm.chunks=" + std::to_string(2 * stages->chunks)},
                       RemedyPrice::None,
                       bubble});
        all.push_back(
            {"Recompute selectively", {"algorithm.recompute=selective"}, RemedyPrice::None, computation});
        return;
    }
    if (passOverheadMsOf(spec) > 0)
        for (const std::int64_t fewer : {stages->microBatches / 2, stages->microBatches / 4})
            all.push_back({"Use " + counted(fewer, "micro-batch"),
                           {"algorithm.micro_batches=" + std::to_string(fewer)},
                           price,
                           {BottleneckKind::PassOverhead}});
    if (!stale) price = RemedyPrice::None;
    all.push_back({"Balance the stages by time",
                   {"algorithm.partition=time", "algorithm.split_points=[]"},
                   price,
                   {BottleneckKind::Worker}});
    if (std::ranges::any_of(spec.cluster.overrides,
                            [](const WorkerOverride& one) { return one.speed != 1; })) {
        std::string points;
        for (const int layer : splitPointsBySpeed(spec, run.model()))
            points += (points.empty() ? "" : ",") + std::to_string(layer);
        all.push_back({"Give slower stages fewer layers",
                       {"algorithm.partition=manual", "algorithm.split_points=[" + points + ']'},
                       price,
                       {BottleneckKind::Worker}});
    }
    all.push_back({"Use a zero-bubble schedule", {"algorithm.schedule=zb_h1"}, price, bubble});
    all.push_back({"Turn recomputation off", {"algorithm.recompute=false"}, RemedyPrice::None, computation});
}

/// A ring visits the workers in the order of their numbers, so it may cross an uplink several times.
void addRenumbering(const RunSpec& spec, RemedyPrice regrouping, RemedyCandidates& all) {
    // A worker's own data belongs to its number, and would move to another site.
    if (!sitesHaveEffect(spec) || clientsOf(spec) || workersOwnSamples(spec)) return;
    const std::vector<Rank> order = workersBySite(spec.cluster, spec.workers);
    if (std::ranges::is_sorted(order)) return;
    NextPlaces places(order.size());
    for (Rank place{0}; place.index() < order.size(); ++place.value)
        places[order[place.index()].index()] = place;
    RunSpec renumbered = spec;
    renumbered.cluster = settingsOfNextWorld(spec, places, spec.workers, Step{0}, -1).cluster;
    RemedyPrice price = spec.batchSplit == BatchSplit::Speed ? regrouping : RemedyPrice::None;
    if (!traitsOf(spec).lockStep() || traitsOf(spec).backupWorkers > 0) price = RemedyPrice::ChangesTraining;
    all.push_back({"Renumber the machines by site",
                   assignmentsBetween(spec, renumbered),
                   price,
                   {BottleneckKind::Link, BottleneckKind::Latency}});
}

void addFasterSites(const RunSpec& spec, RemedyCandidates& all) {
    std::vector<CausePart> links = busiestLinks(spec);
    std::erase_if(links, [](const CausePart& link) { return !link.site; });
    const auto add = [&](std::string title, std::span<const CausePart> doubled) {
        RunSpec faster = spec;
        faster.cluster = withFasterLinks(spec.cluster, doubled, 2);
        all.push_back({std::move(title),
                       assignmentsBetween(spec, faster),
                       RemedyPrice::NeedsHardware,
                       {BottleneckKind::Link}});
    };
    if (links.empty()) return;
    const CausePart& busiest = links.front();
    const std::string& site =
        spec.cluster.sites.at(static_cast<std::size_t>(busiest.site.value_or(kNone))).name;
    add(std::string(kDoubleOfSite) + site +
            (busiest.what == CausePart::What::Uplink ? "'s uplink" : "'s shared medium"),
        std::span(links).first(1));
    if (links.size() > 1) add(kDoubleSiteBandwidth, links);
}

/// Removes the overrides, except for the machines' names.
std::vector<std::string> assignmentsOfEqualWorkers(const RunSpec& spec) {
    const auto isNamed = [](const WorkerOverride& own) { return !own.name.empty(); };
    if (std::ranges::none_of(spec.cluster.overrides, isNamed)) return {"cluster.overrides=[]"};
    RunSpec alike = spec;
    for (WorkerOverride& own : alike.cluster.overrides) own = {.worker = own.worker, .name = own.name};
    return assignmentsBetween(spec, alike);
}

void addHardwareChanges(const RunSpec& spec, RemedyCandidates& all) {
    const auto add = [&](const char* title, const char* path, double value) {
        all.push_back({title,
                       {std::string(path) + '=' + plainNumber(value)},
                       RemedyPrice::NeedsHardware,
                       {BottleneckKind::Link, BottleneckKind::Server}});
    };
    const ClusterSpec& cluster = spec.cluster;
    if (traitsOf(spec).represented)
        add(kDoubleBandwidth, "cluster.gpu.machine_gbit_per_s",
            2 * gpuOf(cluster).machineBandwidth * 8 / 1e9);
    else
        add(kDoubleBandwidth, "cluster.link.gbit_per_s", 2 * cluster.link.gbitPerS);
    if (cluster.serverLink.gbitPerS)
        add("Double the server's bandwidth", "cluster.server_link.gbit_per_s",
            2 * *cluster.serverLink.gbitPerS);
    if (cluster.mediumGbitPerS)
        add("Double the shared bandwidth", "cluster.medium_gbit_per_s", 2 * *cluster.mediumGbitPerS);
    if (hasUplinks(cluster))
        add(kDoubleRackBandwidth, "cluster.groups.gbit_per_s", 2 * cluster.groups.gbitPerS);
    addFasterSites(spec, all);
    all.push_back({kEqualWorkers,
                   assignmentsOfEqualWorkers(spec),
                   RemedyPrice::NeedsHardware,
                   {BottleneckKind::Worker, BottleneckKind::Link, BottleneckKind::Latency}});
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
                       sameGradient ? regrouping : RemedyPrice::ChangesTraining,
                       {BottleneckKind::Worker}});
    }
    const bool compressed = !std::holds_alternative<NoCompression>(spec.compression);
    // A compressed ring is predicted message by message, which takes seconds for a large cluster.
    constexpr int kMaxCompressedWorkers = 128;
    const bool mayCompress = spec.workers <= kMaxCompressedWorkers;
    if (!compressed || mayCompress)
        addCollectiveChanges(spec, compressed ? RemedyPrice::ChangesTraining : RemedyPrice::None, all);
    addRenumbering(spec, regrouping, all);
    addShardingChanges(spec, all);
    addPipelineChanges(run, regrouping, all);
    if (!compressed && mayCompress)
        all.push_back({"Compress to 16 bits",
                       {"compression.kind=fp16"},
                       RemedyPrice::ChangesTraining,
                       {BottleneckKind::Link, BottleneckKind::Server}});
    if (chargesCompression(spec))
        all.push_back({"Turn compression off",
                       {"compression.kind=none"},
                       RemedyPrice::ChangesTraining,
                       {BottleneckKind::Compression}});
    addHardwareChanges(spec, all);
    return all;
}

bool relievesCause(const RunRemedy& remedy, const MinorDelay& cause) {
    if (remedy.title == kEqualWorkers && !cause.rank) return false;
    return std::ranges::find(remedy.relieves, cause.kind) != remedy.relieves.end();
}

/// The verdict names either the links within the racks or sites, or those between them.
void keepBetterDoubling(std::vector<RunRemedy>& sorted) {
    const auto doubles = [](const RunRemedy& remedy) {
        return remedy.title == kDoubleBandwidth || remedy.title == kDoubleRackBandwidth ||
               remedy.title == kDoubleSiteBandwidth || remedy.title.starts_with(kDoubleOfSite);
    };
    if (const auto best = std::ranges::find_if(sorted, doubles); best != sorted.end())
        sorted.erase(std::remove_if(best + 1, sorted.end(), doubles), sorted.end());
}

struct PredictedPace {
    double stepSeconds = 0;  ///< the mean; 0 if it is unknown
    bool fits = true;
};

/// A short run with a shared budget ends when its slowest worker has finished its last step, which the
/// workers' throughput does not show. Empty for other runs.
std::optional<double> repeatedStepSeconds(const ResolvedRun& run) {
    constexpr std::int64_t kMaxWorkerSteps = 20'000;
    const RunSpec& spec = run.spec();
    const auto shared = sharedStepsLeft(spec, run.data().trainSamples.value_or(0), {}, {});
    if (!shared || *shared < spec.workers || *shared > kMaxWorkerSteps) return std::nullopt;
    const std::int64_t steps = *shared / spec.workers;
    try {
        return RunReplay(run, {.steps = steps, .workerSteps = shared}).secondsWith(spec) /
               static_cast<double>(steps);
    } catch (const std::runtime_error&) {
        return std::nullopt;  // too many messages
    }
}

PredictedPace paceOf(const ResolvedRun& run) {
    try {
        const Prediction p = predict(run);
        const RunSpec& spec = run.spec();
        const bool fits = !p.memory || p.memory->fits;
        if (const auto repeated = repeatedStepSeconds(run)) return {*repeated, fits};
        if (endsBeforeItsSlowestWorker(spec, p.seconds)) {
            const DryRun dryRun(spec, run.model(), run.data().trainSamples, {}, p.steps, 1);
            return {dryRun.asynchronousStepSeconds(false).value_or(DryRun::AsynchronousStep{}).mean, fits};
        }
        const bool whole = p.seconds && p.steps > 0 && (!spec.stop.seconds || !p.stepSeconds);
        return {whole ? *p.seconds / static_cast<double>(*p.steps) : p.stepSeconds.value_or(0), fits};
    } catch (const std::runtime_error&) {
        return {};  // the steps would outlast simulated time
    }
}

}  // namespace

std::optional<double> predictedSpeedup(const ResolvedRun& run, const RunSpec& changed) {
    const double now = paceOf(run).stepSeconds, then = paceOf(run.with(changed)).stepSeconds;
    return now > 0 && then > 0 ? std::optional(now / then) : std::nullopt;
}

std::vector<RunRemedy> speedRemedies(const ResolvedRun& run, const std::optional<MinorDelay>& cause,
                                     const std::stop_token& stop) {
    // Of the predicted throughput. A smaller gain is not worth offering.
    constexpr double kMinSpeedup = 1.05;
    const RunSpec& spec = run.spec();
    if (spec.runOn != RunOn::Virtual || !traitsOf(spec).trains || !spec.faults.empty() ||
        !run.data().shapeKnown)
        return {};
    const PredictedPace now = paceOf(run);
    std::vector<RunRemedy> remedies;
    for (RunRemedy& remedy : candidatesFor(run)) {
        if (stop.stop_requested() || now.stepSeconds <= 0) return {};
        if (cause && !relievesCause(remedy, *cause)) continue;
        const auto changed = withRemedy(spec, remedy);
        if (!changed) continue;
        const PredictedPace then = paceOf(run.with(*changed));
        if (then.stepSeconds <= 0 || (now.fits && !then.fits)) continue;
        remedy.speedup = now.stepSeconds / then.stepSeconds;
        remedy.gain = quantityText(remedy.speedup, Quantity::Times) + " faster";
        remedy.spec = *changed;
        if (remedy.speedup >= kMinSpeedup) remedies.push_back(std::move(remedy));
    }
    std::ranges::stable_sort(remedies, std::greater(), &RunRemedy::speedup);
    if (cause) keepBetterDoubling(remedies);
    return remedies;
}

}  // namespace rondo
