#include "ui/run/settings/remedies.h"

#include <algorithm>
#include <cmath>
#include <map>
#include <numeric>
#include <type_traits>
#include <vector>

#include "engine/algorithms/pipeline/stage_plan.h"
#include "engine/algorithms/updates/client_choice.h"
#include "engine/model/language_model.h"
#include "engine/model/large/plan_rules.h"
#include "engine/settings/validate.h"
#include "engine/spec/sites.h"
#include "engine/spec/spec_visitor.h"
#include "ui/run/settings/adjustment.h"
#include "ui/run/settings/json_paths.h"
#include "ui/run/settings/large_models.h"
#include "ui/run/settings/model_fitting.h"
#include "ui/run/settings/strategies.h"
#include "ui/run/settings/this_pc.h"

namespace rondo::ui {

namespace remedy {
namespace {

using Facts = const DataFacts&;

/// Restores the defaults of top-level settings.
template <auto... Member>
void reset(RunSpec& spec, Facts) {
    ((spec.*Member = RunSpec{}.*Member), ...);
}
template <auto Group, auto Member, auto Value>
void assign(RunSpec& spec, Facts) {
    spec.*Group.*Member = Value;
}
template <auto Group, auto Member>
void clear(RunSpec& spec, Facts) {
    spec.*Group.*Member = {};
}
/// Sets a member of the algorithm, or of its stages or clients, if the run has it.
template <auto Member, auto Value>
void choose(RunSpec& spec, Facts) {
    [&]<class Owner, class Type>(Type Owner::*) {
        Owner* owner = nullptr;
        if constexpr (std::is_same_v<Owner, StagesSpec>)
            owner = stagesOf(spec);
        else if constexpr (std::is_same_v<Owner, ClientsSpec>)
            owner = clientsOf(spec);
        else
            owner = std::get_if<Owner>(&spec.algorithm);
        if (owner) owner->*Member = Value;
    }(Member);
}
template <RunOn Place>
void runOn(RunSpec& spec, Facts) {
    if (Place == RunOn::Virtual) spec = asSimulation(spec);
    spec.runOn = Place;
}

constexpr Remedy simulate = runOn<RunOn::Virtual>, noCompression = reset<&RunSpec::compression>,
                 noPrivacy = reset<&RunSpec::privacy>, noAttack = reset<&RunSpec::attack, &RunSpec::liars>,
                 noDefence = reset<&RunSpec::defence, &RunSpec::assumedAttackers>,
                 sgd = reset<&RunSpec::optimizer>, digits = reset<&RunSpec::data>,
                 iid = reset<&RunSpec::split>,
                 noServing = reset<&RunSpec::requests, &RunSpec::serving, &RunSpec::batching>,
                 ring = choose<&AllReduceAlgorithm::collective, Collective::Ring>,
                 noBuffer = choose<&FederatedAlgorithm::buffer, 0>,
                 noTargetAccuracy = clear<&RunSpec::stop, &StopSpec::accuracy>;

// Network

void fairLinks(RunSpec& spec, Facts) {
    spec.cluster.link.sharing = LinkSharing::Fair;
}

void fullSpeed(RunSpec& spec, Facts) {
    runAtFullSpeed(spec);
}

void realLinks(RunSpec& spec, Facts) {
    if (!hasModelledLinks(spec) && spec.cluster.serverLink.given()) dropSharedNetwork(spec.cluster);
}

// Strategy

void smallModel(RunSpec& spec, Facts) {
    if (std::holds_alternative<LargeModelAlgorithm>(spec.algorithm) || languageModelOf(spec.model))
        leaveLargeModel(spec);
}
void largeModel(RunSpec& spec, Facts) {
    if (strategyOf(spec) == Strategy::LargeModel && !languageModelOf(spec.model)) enterLargeModel(spec);
}
void tensorFromHeads(RunSpec& spec, Facts) {
    auto* large = std::get_if<LargeModelAlgorithm>(&spec.algorithm);
    if (const auto model = languageModelOf(spec.model); large && model)
        large->tensor = std::gcd(large->tensor, maxTensorRanks(*model));
}
void expertsFromModel(RunSpec& spec, Facts) {
    const auto run = largeRunOf(spec);
    if (!run) return;
    const std::int64_t experts = run->model.hasExperts() ? run->model.parts.experts.count : 1;
    std::get<LargeModelAlgorithm>(spec.algorithm).expert =
        std::gcd(run->plan.expert, std::gcd(experts, run->plan.stageGpus()));
}
void shardGroupFromWorkers(RunSpec& spec, Facts) {
    auto* zero = std::get_if<ZeroAlgorithm>(&spec.algorithm);
    if (!zero || zero->shardGroup == 0) return;
    const std::int64_t divisor = std::gcd(zero->shardGroup, spec.workers);
    zero->shardGroup = divisor == 1 || divisor == spec.workers ? 0 : divisor;
}
void workersFromShardGroup(RunSpec& spec, Facts) {
    const auto* zero = std::get_if<ZeroAlgorithm>(&spec.algorithm);
    if (zero && zero->shardGroup > 0) spec.workers = nextMultiple(spec.workers, zero->shardGroup);
}
void dataParallel(RunSpec& spec, Facts data) {
    if (strategyOf(spec) == Strategy::LargeModel)
        smallModel(spec, data);
    else if (serves(spec))
        spec.serving = ReplicaServing{};
    else
        spec.algorithm = AllReduceAlgorithm{};
}
void workersFromStrategy(RunSpec& spec, Facts) {
    const MeshShape mesh = meshOf(spec);
    const std::int64_t needed =
        strategyOf(spec) == Strategy::Single ? 1 : std::int64_t{mesh.data} * mesh.pipeline * mesh.tensor;
    if (needed <= RunLimits::workers) spec.workers = needed;
}
void workersFromClients(RunSpec& spec, Facts) {
    if (clientsAreProcesses(spec) && clientsOf(spec)->clients <= RunLimits::workers)
        spec = withWorkerForEachClient(spec);
}
void meshFromWorkers(RunSpec& spec, Facts) {
    spec = withMeshForWorkers(spec);
}
void fewerWorkers(RunSpec& spec, Facts data) {
    spec.workers = std::min<std::int64_t>(spec.workers, 16);
    meshFromWorkers(spec, data);
}
void partitionsFromData(RunSpec& spec, Facts data) {
    std::int64_t& owners = clientsOf(spec) ? clientsOf(spec)->clients : spec.workers;
    owners = data.clients > 0 ? data.clients : std::min(owners, data.trainSamples.value_or(owners));
    constexpr std::int64_t kFewClients = 10;
    if (clientsOf(spec) && data.clients > 0 && data.clients <= kFewClients) clientsOf(spec)->fraction = 1;
}
void racksOfEqualSize(RunSpec& spec, Facts) {
    if (!spec.cluster.sites.empty()) return;
    std::int64_t racks = 2;
    while (racks < spec.workers && spec.workers % racks != 0) ++racks;
    spec.cluster.groups.size = racks < spec.workers ? spec.workers / racks : spec.workers;
}
void dropUnusedEdges(RunSpec& spec, Facts) {
    auto& gossip = std::get<GossipAlgorithm>(spec.algorithm);
    std::erase_if(gossip.edges, [&](const auto& edge) {
        return gossip.graph != GraphKind::Edges || std::max(edge.first, edge.second) >= spec.workers;
    });
}

// Pipelines

void deeperModel(RunSpec& spec, Facts data) {
    fitDepth(spec, data.shape);
}
void fewerStages(RunSpec& spec, Facts data) {
    const std::int64_t layers = layerCount(spec, data.shape);
    if (layers == 0 || layers >= modelParts(spec)) return;
    const std::int64_t stages =
        std::max<std::int64_t>(1, layers / (stagesOf(spec) ? chunksOf(*stagesOf(spec)) : 1));
    (strategyOf(spec) == Strategy::Hybrid ? std::get<HybridAlgorithm>(spec.algorithm).pipeline
                                          : spec.workers) = stages;
    workersFromStrategy(spec, data);
}
void plainSchedule(RunSpec& spec, Facts) {
    StagesSpec* stages = stagesOf(spec);
    if (!stages) return;
    if (stages->schedule == ScheduleChoice::Hand || stages->schedule == ScheduleChoice::Interleaved)
        stages->schedule = ScheduleChoice::OneFOneB;
    stages->order.clear();
}
void microBatchesFromBatch(RunSpec& spec, Facts) {
    StagesSpec& stages = *stagesOf(spec);
    const std::int64_t p = meshOf(spec).pipeline;
    if (microBatchesFor(spec.batch, p, stages.schedule) < 2) spec.batch = nextMultiple(spec.batch, 2 * p);
    stages.microBatches = microBatchesFor(spec.batch, p, stages.schedule);
}
void anyMicroBatches(RunSpec& spec, Facts) {
    StagesSpec& stages = *stagesOf(spec);
    if (const std::int64_t m = microBatchesFor(spec.batch, meshOf(spec).pipeline, stages.schedule))
        stages.microBatches = m;
}
void batchFromMicroBatches(RunSpec& spec, Facts) {
    spec.batch = nextMultiple(spec.batch, stagesOf(spec)->microBatches);
}
void automaticPartition(RunSpec& spec, Facts) {
    StagesSpec& stages = *stagesOf(spec);
    if (stages.cut == CutBy::Hand) stages.cut = CutBy::Time;
    stages.cutAt.clear();
}

// Data and model

void modelFromData(RunSpec& spec, Facts data) {
    replaceModel(spec,
                 data.shape.isSequence() ? ModelSpec(TransformerModel{}) : MlpModel{.hidden = {64, 64}});
}
void dataFromModel(RunSpec& spec, Facts) {
    spec.data =
        std::holds_alternative<TransformerModel>(spec.model) ? DataSpec(SequencesData{}) : DigitsData{};
}
void divisibleWidths(RunSpec& spec, Facts) {
    fitWidths(spec);
}
void headsFromWidth(RunSpec& spec, Facts) {
    if (auto* model = std::get_if<TransformerModel>(&spec.model))
        model->heads = std::gcd(model->heads, model->width);
}
void onePartPerOwner(RunSpec& spec, Facts data) {
    if (auto* labels = std::get_if<LabelsSplit>(&spec.split)) labels->perWorker = data.shape.labels();
    if (auto* shards = std::get_if<ShardsSplit>(&spec.split)) shards->perWorker = 1;
}
void stopAfterSteps(RunSpec& spec, Facts) {
    spec.stop.steps = spec.stop.rounds ? spec.stop.rounds : newExperiment().stop.steps;
    spec.stop.rounds.reset();
    if (languageModelOf(spec.model)) spec.stop.epochs.reset();
}
void evaluateRegularly(RunSpec& spec, Facts) {
    spec.evaluateEvery = newExperiment().evaluateEvery;
}

// Optimiser

void adam(RunSpec& spec, Facts) {
    spec.optimizer = AdamOptimizer{};
}
void accumulationFromBatch(RunSpec& spec, Facts) {
    spec.accumulation = std::min(spec.accumulation, spec.batch);
}
void batchFromAccumulation(RunSpec& spec, Facts) {
    spec.batch = nextMultiple(spec.batch, spec.accumulation);
}
void usualDecaySteps(RunSpec& spec, Facts) {
    RateScheduleSpec& schedule = spec.rateSchedule;
    const std::int64_t steps = spec.stop.steps.value_or(*newExperiment().stop.steps);
    schedule.decaySteps = schedule.kind == RateSchedule::Step ? std::max<std::int64_t>(1, steps / 3)
                                                              : std::max(steps, 2 * schedule.warmupSteps);
}

// Clients and robustness

template <int Count>
void sampleClients(RunSpec& spec, Facts) {
    ClientsSpec& clients = *clientsOf(spec);
    if (chosenPerRound(clients) >= Count) return;
    clients.fraction = std::min(1.0, std::ceil(1e4 * Count / static_cast<double>(clients.clients)) / 1e4);
}
void noDeadline(RunSpec& spec, Facts) {
    clientsOf(spec)->deadline.reset();
}
void median(RunSpec& spec, Facts) {
    spec.defence = MedianDefence{};
}
void trimOneOfThree(RunSpec& spec, Facts) {
    spec.assumedAttackers.share = 0.34;
}
void usualTestFraction(RunSpec& spec, Facts) {
    std::visit(
        [](auto& data) {
            if constexpr (!std::is_integral_v<decltype(data.test)>) data.test = kDefaultTestFraction;
        },
        spec.data);
}
void usualDelta(RunSpec& spec, Facts) {
    if (auto* dp = std::get_if<DifferentialPrivacySpec>(&spec.privacy)) dp->delta = 1e-5;
}

// Cluster, faults and serving

void dropOverridesOfMissingWorkers(RunSpec& spec, Facts) {
    std::erase_if(spec.cluster.overrides,
                  [&](const WorkerOverride& one) { return one.worker >= spec.workers; });
}
/// Only then do the workers' speeds and links matter to clients.
void noLayerTimes(RunSpec& spec, Facts) {
    spec.cluster.times.layers.clear();
}
void completeFaults(RunSpec& spec, Facts) {
    for (FaultSpec& fault : spec.faults) {
        const bool ofLink = fault.kind == FaultKind::CutLink || fault.kind == FaultKind::DegradeLink;
        const bool ends = fault.kind == FaultKind::Pause || fault.kind == FaultKind::Restart;
        if (clientsOf(spec))
            fault.peer.reset();
        else if (ofLink && !fault.peer)
            fault.peer = serversOf(spec) > 0 ? spec.workers : (fault.worker + 1) % spec.workers;
        if (ends && !fault.forSeconds) fault.forSeconds = 1;
    }
}
/// A fault starts after a step or at a time, not both.
template <auto Start>
void clearSecondStart(RunSpec& spec, Facts) {
    for (FaultSpec& fault : spec.faults)
        if (fault.atStep && fault.atSecond) (fault.*Start).reset();
}
void dropImpossibleFaults(RunSpec& spec, Facts) {
    std::erase_if(spec.faults, [&](const FaultSpec& fault) { return !validate(spec, fault, {}).empty(); });
}
void dropLinkFaults(RunSpec& spec, Facts) {
    std::erase_if(spec.faults, [](const FaultSpec& fault) { return fault.peer.has_value(); });
}
void queueFromBatch(RunSpec& spec, Facts) {
    spec.batching.maxQueue = spec.batching.maxBatch;
}
void minReplicasFromWorkers(RunSpec& spec, Facts) {
    std::get<ReplicaServing>(spec.serving).elastic.least = spec.workers;
}
void servePipeline(RunSpec& spec, Facts) {
    spec.serving = PipelineServing{};
}

/// By the path of the problem. A path also covers the settings below it that have no entry.
const std::map<std::string_view, std::vector<Remedy>>& table() {
    constexpr auto cluster = &RunSpec::cluster;
    constexpr auto schedule = &RunSpec::rateSchedule;
    constexpr auto weights = &RunSpec::weights;
    static const std::map<std::string_view, std::vector<Remedy>> all{
        {"workers",
         {workersFromClients, workersFromStrategy, meshFromWorkers, shardGroupFromWorkers,
          workersFromShardGroup, partitionsFromData, deeperModel, fewerStages, plainSchedule, simulate,
          fewerWorkers, choose<&GossipAlgorithm::graph, GraphKind::Ring>, dataParallel}},
        {"run_on", {runOn<RunOn::Processes>, servePipeline, simulate, smallModel}},
        {"device",
         {reset<&RunSpec::device>, dataParallel, clear<weights, &WeightsSpec::modelled>,
          runOn<RunOn::Processes>}},
        {"task", {smallModel}},
        {"requests", {noServing}},
        {"serving", {noServing}},
        {"serving.max_queue", {queueFromBatch}},
        {"serving.autoscaling.min_replicas", {minReplicasFromWorkers}},
        {"algorithm.overlap",
         {choose<&AllReduceAlgorithm::overlap, false>, choose<&AllReduceAlgorithm::average, true>}},
        {"algorithm.collective", {ring, noCompression, simulate}},
        {"algorithm.backup",
         {choose<&ParameterServerAlgorithm::backup, 0>, choose<&ParameterServerAlgorithm::servers, 1>}},
        {"algorithm.edges", {dropUnusedEdges}},
        {"algorithm.graph", {noDefence, choose<&GossipAlgorithm::graph, GraphKind::Ring>}},
        {"algorithm.pipeline", {deeperModel, fewerStages, modelFromData}},
        {"algorithm.micro_batches", {microBatchesFromBatch, anyMicroBatches, batchFromMicroBatches}},
        {"algorithm.chunks", {choose<&StagesSpec::chunks, 1>}},
        {"algorithm.kind", {smallModel}},
        {"algorithm.tensor", {tensorFromHeads}},
        {"algorithm.context", {choose<&LargeModelAlgorithm::context, 1>}},
        {"algorithm.expert", {expertsFromModel}},
        {"algorithm.shard_group", {shardGroupFromWorkers, workersFromShardGroup}},
        {"accumulation", {accumulationFromBatch, batchFromAccumulation, reset<&RunSpec::accumulation>}},
        {"algorithm.order", {plainSchedule}},
        {"algorithm.split_points", {automaticPartition}},
        {"algorithm.freeze_layers", {choose<&StagesSpec::freezeLayers, 0>}},
        {"algorithm.clients", {partitionsFromData}},
        {"algorithm.fraction", {sampleClients<1>, sampleClients<3>}},
        {"algorithm.deadline_seconds", {noDeadline, simulate, noBuffer}},
        {"algorithm.late_updates", {choose<&ClientsSpec::late, LateUpdates::Drop>, noPrivacy}},
        {"algorithm.correction",
         {choose<&FederatedAlgorithm::correction, ClientCorrection::None>, sgd, noDefence, noPrivacy}},
        {"algorithm.buffer", {noBuffer, simulate, noPrivacy}},
        {"algorithm.site_rounds",
         {simulate, choose<&FederatedAlgorithm::siteRounds, 0>, noPrivacy, noDefence}},
        {"batch_split", {reset<&RunSpec::batchSplit>, iid, noAttack, noDefence, dataParallel}},
        {"algorithm.baselines", {choose<&FederatedAlgorithm::baselines, false>, noPrivacy}},
        {"data.test", {usualTestFraction}},
        {"data.normalise", {clear<&RunSpec::images, &ImageTransforms::normalise>}},
        {"data.mean", {clear<&RunSpec::images, &ImageTransforms::given>}},
        {"data.std", {clear<&RunSpec::images, &ImageTransforms::given>}},
        {"data.random_crop", {clear<&RunSpec::images, &ImageTransforms::cropPadding>}},
        {"data.random_flip", {clear<&RunSpec::images, &ImageTransforms::flip>}},
        {"split.kind", {iid, digits, dataParallel}},
        {"split.missing", {reset<&RunSpec::missingParts>}},
        {"split.quantity_skew", {reset<&RunSpec::quantitySkew>}},
        {"split.per_worker", {onePartPerOwner, iid}},
        {"model.kind", {largeModel, smallModel, modelFromData, dataFromModel, dataParallel}},
        {"model.hidden", {divisibleWidths}},
        {"model.width", {divisibleWidths}},
        {"model.heads", {divisibleWidths, headsFromWidth, tensorFromHeads}},
        {"model.kv_heads", {tensorFromHeads}},
        {"model.layers", {noPrivacy, noDefence}},
        {"model.norm", {noPrivacy, noDefence}},
        {"model.frozen", {clear<weights, &WeightsSpec::frozen>}},
        {"model.weights",
         {clear<weights, &WeightsSpec::modelled>, simulate, noAttack, noDefence, smallModel}},
        {"model.megabytes",
         {clear<weights, &WeightsSpec::megabytes>, assign<weights, &WeightsSpec::modelled, true>}},
        {"distill.teacher", {reset<&RunSpec::distill>}},
        {"optimizer.kind", {sgd, noCompression, adam, smallModel}},
        {"optimizer.warmup_steps", {clear<schedule, &RateScheduleSpec::warmupSteps>}},
        {"optimizer.schedule", {reset<&RunSpec::rateSchedule>}},
        {"optimizer.decay_steps",
         {usualDecaySteps, clear<schedule, &RateScheduleSpec::decaySteps>,
          clear<schedule, &RateScheduleSpec::milestones>}},
        {"optimizer.clip_norm", {reset<&RunSpec::clipNorm>, noCompression, smallModel}},
        {"stop", {stopAfterSteps}},
        {"stop.accuracy", {noTargetAccuracy}},
        {"evaluate_every", {evaluateRegularly, noTargetAccuracy}},
        {"compression", {noCompression, noPrivacy, dataParallel}},
        {"attack", {noAttack, noPrivacy, digits}},
        {"defence", {noDefence}},
        {"defence.kind", {median, noDefence, noPrivacy}},
        {"defence.fraction", {reset<&RunSpec::assumedAttackers>, trimOneOfThree, median}},
        {"privacy.kind", {noPrivacy}},
        {"privacy.delta", {usualDelta}},
        {"cluster.groups.size", {racksOfEqualSize, ring, clear<cluster, &ClusterSpec::groups>}},
        {"cluster.link.sharing", {fairLinks}},
        {"cluster.clients_on_workers",
         {realLinks, clear<cluster, &ClusterSpec::clientsOnWorkers>, simulate,
          clear<cluster, &ClusterSpec::devices>}},
        {"cluster.gpu", {clear<cluster, &ClusterSpec::gpu>}},
        {"cluster.memory_gb", {clear<cluster, &ClusterSpec::memoryGb>}},
        {"cluster.overrides",
         {dropOverridesOfMissingWorkers, fullSpeed, simulate, clear<cluster, &ClusterSpec::overrides>}},
        {"cluster.devices", {clear<cluster, &ClusterSpec::devices>, simulate}},
        {"cluster.times", {noLayerTimes, clear<cluster, &ClusterSpec::times>, simulate}},
        {"cluster.server_link", {clear<cluster, &ClusterSpec::serverLink>, simulate}},
        {"cluster.paced", {fullSpeed, runOn<RunOn::Processes>}},
        {"cluster.shaped", {clear<cluster, &ClusterSpec::shaped>, runOn<RunOn::Processes>}},
        {"faults",
         {completeFaults, clearSecondStart<&FaultSpec::atStep>, clearSecondStart<&FaultSpec::atSecond>,
          dropImpossibleFaults, dropLinkFaults, simulate}},
    };
    return all;
}

}  // namespace
}  // namespace remedy

std::span<const Remedy> remediesFor(std::string_view where) {
    if (where.starts_with("requests.")) return {};  // resetting all requests would not be a small change
    for (; !where.empty(); where = parentPath(where))
        if (const auto found = remedy::table().find(where); found != remedy::table().end())
            return found->second;
    return {};
}

}  // namespace rondo::ui
