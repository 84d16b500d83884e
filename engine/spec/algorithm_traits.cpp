#include "engine/spec/algorithm_traits.h"

#include "engine/spec/run_spec.h"

namespace rondo {

namespace {

AlgorithmTraits declaredTraits(const SingleAlgorithm&) {
    return {.title = "Single worker",
            .exchange = "A single worker exchanges nothing.",
            .layout = RankLayout::Alone,
            .roundsPerStep = 0,
            .unequalBatches = true};
}

AlgorithmTraits declaredTraits(const AllReduceAlgorithm& a) {
    return {.title = "All-reduce",
            .variantKey = "collective",
            .variant = nameOf(a.collective),
            .collective = a.collective,
            .overlapBucketMb = a.overlap ? std::optional(a.bucketMb) : std::nullopt,
            .compression = CompressionSupport::Any,
            .unequalBatches = true};
}

AlgorithmTraits declaredTraits(const ParameterServerAlgorithm& a) {
    const bool sync = a.mode == ServerMode::Sync, stale = a.mode == ServerMode::Stale;
    // With several servers, none of them sees a whole gradient.
    const auto defences = a.servers == 1 ? DefenceSupport::Any : DefenceSupport::CoordinateWise;
    return {.title = "Parameter server",
            .variantKey = "mode",
            .variant = nameOf(a.mode),
            .workerMessage = "gradient push",
            .serverMessage = "parameter pull",
            .exchange =
                "Each worker pushes its whole gradient to the parameter servers and pulls the parameters.",
            .layout = RankLayout::Servers,
            .servers = static_cast<int>(a.servers),
            .synchrony = sync    ? Synchrony::Synchronous
                         : stale ? Synchrony::BoundedStaleness
                                 : Synchrony::Asynchronous,
            .maxStaleness = stale ? a.staleness : 0,
            .backupWorkers = static_cast<int>(a.backup),
            .compression = CompressionSupport::PerSender,
            .defences = sync ? defences : DefenceSupport::None,
            .unequalBatches = sync && a.backup == 0};
}

AlgorithmTraits declaredTraits(const GossipAlgorithm& a) {
    return {.title = "Gossip",
            .variantKey = "graph",
            .variant = nameOf(a.graph),
            .workerMessage = "weights for a neighbour",
            .exchange = "In gossip, each worker averages its weights with those of its neighbours.",
            .layout = RankLayout::Neighbours,
            .star = a.graph == GraphKind::Star,
            .replicasAgree = false,
            .compression = CompressionSupport::PerSender,
            .defences = DefenceSupport::CoordinateWise};
}

AlgorithmTraits declaredTraits(const MapReduceAlgorithm& a) {
    return {.title = "MapReduce",
            .variantKey = "reduce",
            .variant = nameOf(a.reduce),
            .workerMessage = "MapReduce broadcast or reduce",
            .exchange = "MapReduce broadcasts the weights and reduces the gradients as whole vectors.",
            .star = a.reduce == ReduceShape::Star,
            .taskFailure = a.taskFailure,
            .unequalBatches = true};
}

AlgorithmTraits declaredTraits(const PipelineAlgorithm& a) {
    return {.title = "Pipeline parallelism",
            .variantKey = "schedule",
            .variant = nameOf(a.stages.schedule),
            .workerMessage = "pipeline message",
            .exchange = "Each pipeline stage sends activations forward and their gradients backward.",
            .shardsLayers = true,
            .mesh = {.pipeline = AlgorithmTraits::kAllWorkers},
            .flushes = a.stages.flushes()};
}

AlgorithmTraits declaredTraits(const TensorAlgorithm&) {
    return {.title = "Tensor parallelism",
            .workerMessage = "ring all-reduce between tensor ranks",
            .exchange = "Tensor ranks use a ring all-reduce on activations, not on weight gradients.",
            .shardsTensors = true,
            .mesh = {.tensor = AlgorithmTraits::kAllWorkers}};
}

AlgorithmTraits declaredTraits(const HybridAlgorithm& a) {
    return {.title = "Hybrid (3D) parallelism",
            .workerMessage = "ring all-reduce between replicas",
            .exchange =
                "Several ring all-reduces run at once: on activations between tensor ranks, and on each "
                "stage's gradients between replicas.",
            .shardsLayers = true,
            .shardsTensors = true,
            .mesh = {static_cast<int>(a.data), static_cast<int>(a.pipeline), static_cast<int>(a.tensor)},
            .flushes = a.stages.flushes(),
            .compression = a.data > 1 ? CompressionSupport::Any : CompressionSupport::None,
            .unequalBatches = a.stages.flushes()};
}

AlgorithmTraits declaredTraits(const ZeroAlgorithm& a) {
    static constexpr auto kStages = nameList("0", "1", "2", "3");
    return {.title = "ZeRO",
            .variantKey = "stage",
            .variant = kStages.at(static_cast<std::size_t>(a.stage)),
            .workerMessage = "shard",
            .exchange = "ZeRO reduce-scatters the gradients and all-gathers the parameters.",
            .sharding = StateSharding{static_cast<int>(a.stage), static_cast<int>(a.shardGroup)},
            .unequalBatches = true};
}

AlgorithmTraits declaredTraits(const LocalSgdAlgorithm& a) {
    return {.title = std::holds_alternative<OuterNesterov>(a.outer) ? "DiLoCo" : "Local SGD",
            .workerMessage = "weight delta",
            .exchange = "Workers all-reduce the change of their weights after each period of local steps.",
            .collective = Collective::Ring,
            .stepsPerRound = a.period,
            .replicasAgree = false};
}

AlgorithmTraits declaredTraits(const LargeModelAlgorithm& a) {
    const int replicas = static_cast<int>(a.data);
    return {.title = "Large-model training",
            .workerMessage = "pipeline message",
            .exchange = "Each simulated rank represents all GPUs of one pipeline stage.",
            .shardsLayers = true,
            .mesh = {.pipeline = AlgorithmTraits::kAllWorkers},
            .represented = MeshShape{.data = replicas, .tensor = static_cast<int>(a.tensor * a.context)}};
}

AlgorithmTraits declaredTraits(const LargeBatchAlgorithm&) {
    return {.title = "Large-batch training (FedSGD)",
            .workerMessage = "client gradient",
            .serverMessage = "global model",
            .exchange = "Each client sends its whole update to the server.",
            .layout = RankLayout::Clients,
            .servers = 1,
            .compression = CompressionSupport::PerSender,
            .defences = DefenceSupport::Any,
            .privacy = true};
}

/// FedSGD with local training.
AlgorithmTraits declaredTraits(const FederatedAlgorithm& a) {
    AlgorithmTraits traits = declaredTraits(LargeBatchAlgorithm{});
    traits.title = "Federated averaging (FedAvg)";
    traits.workerMessage = "client update";
    traits.localEpochs = a.localSteps > 0 ? 0 : a.localEpochs;
    traits.localSteps = a.localSteps;
    traits.updateBuffer = a.buffer;
    traits.correction = a.correction;
    traits.siteRounds = a.siteRounds;
    return traits;
}

}  // namespace

AlgorithmTraits traitsOf(const AlgorithmSpec& algorithm, int workers) {
    AlgorithmTraits traits = std::visit([](const auto& one) { return declaredTraits(one); }, algorithm);
    for (int* axis : {&traits.mesh.data, &traits.mesh.pipeline, &traits.mesh.tensor})
        if (*axis == AlgorithmTraits::kAllWorkers) *axis = workers;
    if (traits.sharding && traits.sharding->ranks == AlgorithmTraits::kAllWorkers)
        traits.sharding->ranks = workers;
    return traits;
}

AlgorithmTraits traitsOf(const RunSpec& spec) {
    const int workers = static_cast<int>(spec.workers);
    if (spec.origin != RunOrigin::BuiltIn)
        return {.title = spec.origin == RunOrigin::Script ? "Python script"
                         : spec.origin == RunOrigin::Live ? "Watched job"
                                                          : "Profiler trace",
                .exchange = "The program decides what its ranks exchange.",
                .outside = true,
                .mesh = {.data = workers}};
    if (!serves(spec)) return traitsOf(spec.algorithm, workers);
    return {.title = "Inference serving",
            .workerMessage = "responses",
            .serverMessage = "requests",
            .exchange = "Inference serving has no gradients to exchange.",
            .trains = false,
            .layout = RankLayout::Dispatcher,
            .servers = 1,
            .mesh = {.data = workers},
            .roundsPerStep = 0};
}

}  // namespace rondo
