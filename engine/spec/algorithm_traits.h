#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

#include "engine/spec/algorithm_spec.h"

namespace rondo {

/// The device mesh: `data` replicas, each of `pipeline` stages, each of `tensor` ranks. The product is the
/// number of workers.
struct MeshShape {
    int data = 1, pipeline = 1, tensor = 1;
    /// True if no worker has the whole model.
    bool cutsModel() const { return pipeline * tensor > 1; }
    bool operator==(const MeshShape&) const = default;
};

/// Who exchanges messages with whom.
enum class RankLayout {
    Alone,
    Peers,       ///< workers among themselves
    Neighbours,  ///< each worker with its neighbours in a graph
    Servers,     ///< each worker with every parameter server
    Clients,     ///< sampled clients with one server; the workers only host the clients
    Dispatcher,  ///< workers with the rank that queues the requests
};
enum class Synchrony { Synchronous, BoundedStaleness, Asynchronous };
/// PerSender: each update is decoded separately, which rules out methods that all-reduce, such as PowerSGD.
enum class CompressionSupport { None, PerSender, Any };
/// None also rules out attacks. CoordinateWise: only the median and the trimmed mean.
enum class DefenceSupport { None, CoordinateWise, Any };

/// Which training state the data-parallel ranks shard, and over how many of them.
struct StateSharding {
    int stage = 0;  ///< of ZeRO
    int ranks = 1;  ///< that share one copy; traitsOf replaces 0 by the number of workers
    bool optimizer() const { return stage >= 1; }
    bool gradients() const { return stage >= 2; }
    bool parameters() const { return stage >= 3; }
    bool operator==(const StateSharding&) const = default;
};

/// What the rest of the program needs to know about an algorithm. Each one declares its traits in
/// algorithm_traits.cpp; other code asks traitsOf(spec) instead of testing the kind. The defaults describe
/// synchronous data parallelism. A plain value, cheap to make and to copy.
struct AlgorithmTraits {
    static constexpr int kAllWorkers = 0;

    std::string_view title = {};
    /// The setting that chooses among the algorithm's variants, and its value: "mode" and "async".
    std::string_view variantKey = {}, variant = {};
    /// Names of a message that a worker sends, and of one that a server sends.
    std::string_view workerMessage = "message", serverMessage = {};
    /// A sentence that says what the ranks exchange, if that is not an all-reduce of the gradients.
    std::string_view exchange = {};

    bool trains = true;
    /// A user's script or a profiler trace. It has no model, data or prediction; only its events are known.
    bool outside = false;
    RankLayout layout = RankLayout::Peers;
    int servers = 0;    ///< ranks that follow the workers: parameter servers, or the dispatcher
    bool star = false;  ///< all traffic passes through worker 0
    /// What training shards: the list of layers into stages, and each layer's tensors. True even with one
    /// rank.
    bool shardsLayers = false, shardsTensors = false;
    MeshShape mesh = {.data = kAllWorkers};  ///< traitsOf replaces kAllWorkers by their number

    /// Set if the gradients and parameters travel by reduce-scatter and all-gather, as in ZeRO.
    std::optional<StateSharding> sharding = {};
    /// Set if each rank is the representative of data·tensor identical GPUs. `mesh` counts only the ranks.
    std::optional<MeshShape> represented = {};

    /// The all-reduce that sums the gradients of all workers, if there is one.
    std::optional<Collective> collective = {};
    /// The size of the gradient buckets that are sent during the backward pass, if any are.
    std::optional<double> overlapBucketMb = {};
    int roundsPerStep = 1;           ///< synchronisations in a step
    std::int64_t stepsPerRound = 1;  ///< more than 1 if workers make local steps between synchronisations
    /// True if all replicas have the same weights after a step. Otherwise the run's model is their mean.
    bool replicasAgree = true;
    Synchrony synchrony = Synchrony::Synchronous;
    std::int64_t maxStaleness = 0;  ///< steps that a worker may run ahead under BoundedStaleness
    int backupWorkers = 0;          ///< the slowest workers, which a step does not wait for
    bool flushes = true;            ///< a rank finishes each batch before it starts the next
    /// The probability that a worker's task fails and is re-executed, if tasks can be re-executed.
    std::optional<double> taskFailure = {};

    /// The local training behind an update, which is then a weight delta. At most one of them is set, and
    /// neither if updates are gradients.
    std::int64_t localEpochs = 0, localSteps = 0;
    std::int64_t updateBuffer =
        0;  ///< updates from any round that make a server step; 0 if there is no buffer
    ClientCorrection correction = ClientCorrection::None;
    /// Rounds in which each site averages its own clients before a global average; 0 if sites only forward.
    std::int64_t siteRounds = 0;

    // Capabilities. The rules in engine/settings refuse settings that need a missing one.
    CompressionSupport compression = CompressionSupport::None;
    DefenceSupport defences = DefenceSupport::None;
    bool privacy = false;  ///< differential privacy and secure aggregation
    /// A step weights each gradient by its samples, so the global batch may be divided unequally.
    bool unequalBatches = false;

    bool hasClients() const { return layout == RankLayout::Clients; }
    bool shardsModel() const { return shardsLayers || shardsTensors; }
    bool overlaps() const { return overlapBucketMb.has_value(); }
    bool trainsLocally() const { return localEpochs > 0 || localSteps > 0; }
    /// True if every step has one global batch, after which the workers can be paused and evaluated together.
    bool lockStep() const { return synchrony != Synchrony::Asynchronous; }
    /// True if a slow worker may skip steps that the others have made without it.
    bool skipsSteps() const { return backupWorkers > 0; }
    /// True if all ranks pass the same step boundary with nothing in flight.
    bool hasStepBoundary() const { return trains && lockStep() && !skipsSteps() && flushes; }
};

struct RunSpec;
/// The traits of the run's algorithm. A serving run ignores `algorithm` and has traits of its own.
AlgorithmTraits traitsOf(const RunSpec& spec);
/// The traits of training with `algorithm` on `workers` workers.
AlgorithmTraits traitsOf(const AlgorithmSpec& algorithm, int workers = 1);

}  // namespace rondo
