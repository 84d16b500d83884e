#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

#include "engine/base/names.h"

namespace rondo {

class SpecVisitor;

struct SingleAlgorithm {
    static constexpr std::string_view kind = "single";
    bool operator==(const SingleAlgorithm&) const = default;
};

enum class Collective { Ring, Naive, Tree, HalvingDoubling, Hierarchical, Auto, SendFirst };
constexpr auto namesOf(Collective) {
    return nameList("ring", "naive", "tree", "halving_doubling", "hierarchical", "auto", "send_first");
}
struct AllReduceAlgorithm {
    static constexpr std::string_view kind = "all_reduce";
    Collective collective = Collective::Ring;
    bool overlap = true;
    /// MB = 10⁶ bytes; the first bucket is closed at 1 MB already (DDP: 25 and 1 MiB).
    double bucketMb = 25.0;
    bool average = true;  ///< false, a mistake to look at: the sum of all gradients is taken for their mean
    void describe(SpecVisitor&);
    bool operator==(const AllReduceAlgorithm&) const = default;
};

enum class ServerMode { Sync, Async, Stale };
constexpr auto namesOf(ServerMode) {
    return nameList("sync", "async", "stale");
}
/// What an asynchronous update divides the learning rate by.
enum class DivideBy { Nothing, Workers, Staleness };
constexpr auto namesOf(DivideBy) {
    return nameList("nothing", "workers", "staleness");
}
struct ParameterServerAlgorithm {
    static constexpr std::string_view kind = "parameter_server";
    ServerMode mode = ServerMode::Sync;
    std::int64_t staleness = 1;  ///< of `stale`: clocks a worker may be ahead of what is applied
    std::int64_t servers = 1;
    std::int64_t backup = 0;                ///< of `sync`: gradients an update does without
    DivideBy divideBy = DivideBy::Nothing;  ///< of `async`
    bool readMyWrites = false;              ///< of `stale`
    bool sharedBudget = false;              ///< of `async`
    void describe(SpecVisitor&);
    bool operator==(const ParameterServerAlgorithm&) const = default;
};

enum class GraphKind { Ring, Torus, Star, Line, Full, Edges };
constexpr auto namesOf(GraphKind) {
    return nameList("ring", "torus", "star", "line", "full", "edges");
}
struct GossipAlgorithm {
    static constexpr std::string_view kind = "gossip";
    GraphKind graph = GraphKind::Ring;
    std::vector<std::pair<std::int64_t, std::int64_t>> edges;  ///< of `edges`: two workers each, both ways
    void describe(SpecVisitor&);
    bool operator==(const GossipAlgorithm&) const = default;
};

enum class ReduceShape { Star, Tree };
constexpr auto namesOf(ReduceShape) {
    return nameList("star", "tree");
}
struct MapReduceAlgorithm {
    static constexpr std::string_view kind = "map_reduce";
    ReduceShape reduce = ReduceShape::Tree;
    double taskFailure = 0;  ///< chance that a map task of a step fails and is run again
    void describe(SpecVisitor&);
    bool operator==(const MapReduceAlgorithm&) const = default;
};

/// Kinds of engine/algorithms/pipeline/schedule.h in its order, and a list written by hand.
enum class ScheduleChoice {
    Vanilla,
    GPipe,
    OneFOneB,
    Interleaved,
    ZbH1,
    ZbH2,
    PipeDream,
    PipeDream2bw,
    ZbV,
    DualPipeV,
    Hand
};
constexpr auto namesOf(ScheduleChoice) {
    return nameList("vanilla", "gpipe", "1f1b", "interleaved", "zb_h1", "zb_h2", "pipedream", "pipedream_2bw",
                    "zb_v", "dualpipe_v", "manual");
}
enum class CutBy { Parameters, Time, Layers, Hand };
constexpr auto namesOf(CutBy) {
    return nameList("parameters", "time", "layers", "manual");
}
/// How a model is cut into stages, and in which order a stage works.
struct StagesSpec {
    ScheduleChoice schedule = ScheduleChoice::OneFOneB;
    std::string order;  ///< of `manual`: the operations of each stage, stages parted by "/"
    std::int64_t microBatches = 4;
    std::int64_t chunks = 1;  ///< of `interleaved`: model chunks a stage holds
    bool recompute = false;   ///< keep a stage's inputs only and compute forward again before backward
    CutBy cut = CutBy::Parameters;
    std::vector<std::int64_t> cutAt;  ///< of `manual`: the first layer of each part after the first
    std::int64_t freezeLayers = 0;    ///< the first so many no longer learn …
    std::int64_t freezeAfter = 0;     ///< … after so many steps
    /// False for the PipeDream schedules, which start a batch before the previous one has finished.
    bool flushes() const {
        return schedule != ScheduleChoice::PipeDream && schedule != ScheduleChoice::PipeDream2bw;
    }
    void describe(SpecVisitor&);
    bool operator==(const StagesSpec&) const = default;
};
/// The workers are the stages.
struct PipelineAlgorithm {
    static constexpr std::string_view kind = "pipeline";
    StagesSpec stages;
    void describe(SpecVisitor&);
    bool operator==(const PipelineAlgorithm&) const = default;
};
/// Every layer that can be is cut across all workers.
struct TensorAlgorithm {
    static constexpr std::string_view kind = "tensor";
    bool operator==(const TensorAlgorithm&) const = default;
};
/// Replicas of pipelines of layers cut across ranks: data·pipeline·tensor workers.
struct HybridAlgorithm {
    static constexpr std::string_view kind = "hybrid";
    std::int64_t data = 2, pipeline = 2, tensor = 2;
    StagesSpec stages;
    void describe(SpecVisitor&);
    bool operator==(const HybridAlgorithm&) const = default;
};

/// Data parallelism with sharded state (Rajbhandari et al. 2020). Stage 1 shards the optimiser state, stage 2
/// also the gradients, and stage 3 (FSDP) also the parameters.
struct ZeroAlgorithm {
    static constexpr std::string_view kind = "zero";
    std::int64_t stage = 3;
    bool prefetch = true;             ///< of stage 3: gathers the next layer while this one computes
    bool reshardAfterForward = true;  ///< of stage 3: false keeps the gathered layers until the backward pass
    std::int64_t shardGroup = 0;      ///< ranks that share one copy of the state; 0 for all
    void describe(SpecVisitor&);
    bool operator==(const ZeroAlgorithm&) const = default;
};

// The outer optimiser, whose gradient is the mean of the shared minus the local weights.
/// With the defaults, this averages the workers' weights.
struct OuterSgd {
    static constexpr std::string_view kind = "sgd";
    double learningRate = 1.0, momentum = 0.0;
    void describe(SpecVisitor&);
    bool operator==(const OuterSgd&) const = default;
};
/// The defaults are DiLoCo's (Douillard et al. 2023).
struct OuterNesterov {
    static constexpr std::string_view kind = "nesterov";
    double learningRate = 0.7, momentum = 0.9;
    void describe(SpecVisitor&);
    bool operator==(const OuterNesterov&) const = default;
};
using OuterOptimizerSpec = std::variant<OuterSgd, OuterNesterov>;
/// Workers train independently, and synchronise after every `period` steps.
struct LocalSgdAlgorithm {
    static constexpr std::string_view kind = "local_sgd";
    std::int64_t period = 10;
    OuterOptimizerSpec outer;
    void describe(SpecVisitor&);
    bool operator==(const LocalSgdAlgorithm&) const = default;
};

/// Selective repeats only the attention scores in the backward pass; full repeats each whole layer.
enum class Recomputation { None, Selective, Full };
constexpr auto namesOf(Recomputation) {
    return nameList("none", "selective", "full");
}
/// The software that trains a large model: PyTorch's own modules, or Megatron-LM's fused kernels.
enum class Framework : std::uint8_t { Auto, PyTorch, Megatron };
constexpr auto namesOf(Framework) {
    return nameList("auto", "pytorch", "megatron");
}
/// The layers that get LoRA adapters: the query and value projections, or all linear layers but the output
/// layer.
enum class LoraTargets : std::uint8_t { Attention, All };
constexpr auto namesOf(LoraTargets) {
    return nameList("attention", "all");
}
/// How each layer of a large model is computed and stored.
struct LayerOptions {
    Recomputation recompute = Recomputation::None;
    bool sequenceParallel = true;
    bool flashAttention = false;
    bool fp32Gradients = false;
    bool reshardAfterForward = true;  ///< of ZeRO stage 3
    Framework framework = Framework::Auto;
    std::optional<bool> overlapGradients = {};  ///< the framework's default if empty
    std::int64_t loraRank = 0;                  ///< 0 if all parameters are trained
    double imbalance = 1;  ///< the tokens of the busiest expert rank, as a multiple of the mean
    LoraTargets loraTargets = LoraTargets::Attention;
    std::int64_t weightBits = 16;     ///< of the frozen weights in the layers: 4 (QLoRA), 8 or 16
    std::int64_t optimizerBits = 32;  ///< of Adam's moments: 8 or 32
    bool offload = false;             ///< the optimiser runs on the CPU
    void describe(SpecVisitor&, bool tensorParallel, bool shardsParameters);
    bool operator==(const LayerOptions&) const = default;
};
inline constexpr std::int64_t kMaxContextRanks = 1024, kMaxLoraRank = 4096;
inline constexpr double kMaxImbalance = 16;
/// A language model on data·context·tensor·workers GPUs, shape-only and in 16-bit mixed precision. The
/// workers are the pipeline stages. The GPUs of a stage all do the same work, so one rank represents them.
struct LargeModelAlgorithm {
    static constexpr std::string_view kind = "large_model";
    std::int64_t data = 1, tensor = 1;
    std::int64_t zero = 0;        ///< the stage, over the `data` replicas
    std::int64_t shardGroup = 0;  ///< replicas that share one copy of the state; 0 for all
    LayerOptions layers;
    /// Only the schedule, the micro-batches and the chunks are settings.
    StagesSpec stages;
    std::int64_t context = 1;
    std::int64_t expert = 1;  ///< its groups are formed from the GPUs of a stage, so it adds none
    void describe(SpecVisitor&);
    bool operator==(const LargeModelAlgorithm&) const = default;
};

enum class LateUpdates { Drop, Accept };
constexpr auto namesOf(LateUpdates) {
    return nameList("drop", "accept");
}
/// Which clients take part in a round, and how long it waits for them.
struct ClientsSpec {
    std::int64_t clients = 100;
    double fraction = 0.1;           ///< of the clients, chosen anew for each round
    std::optional<double> deadline;  ///< virtual seconds after which a round goes on without the missing ones
    LateUpdates late = LateUpdates::Drop;
    void describe(SpecVisitor&);
    bool operator==(const ClientsSpec&) const = default;
};
// What the server makes of the clients' mean update (Reddi et al. 2021).
struct AverageRule {
    static constexpr std::string_view kind = "average";
    double learningRate = 1.0;
    void describe(SpecVisitor&);
    bool operator==(const AverageRule&) const = default;
};
struct MomentumRule {
    static constexpr std::string_view kind = "momentum";
    double learningRate = 1.0, momentum = 0.9;
    void describe(SpecVisitor&);
    bool operator==(const MomentumRule&) const = default;
};
struct AdagradRule {
    static constexpr std::string_view kind = "adagrad";
    double learningRate = 0.1, beta1 = 0.0, tau = 0.001;
    void describe(SpecVisitor&);
    bool operator==(const AdagradRule&) const = default;
};
struct AdamRule {
    static constexpr std::string_view kind = "adam";
    double learningRate = 0.01, beta1 = 0.9, beta2 = 0.99, tau = 0.001;
    void describe(SpecVisitor&);
    bool operator==(const AdamRule&) const = default;
};
struct YogiRule {
    static constexpr std::string_view kind = "yogi";
    double learningRate = 0.01, beta1 = 0.9, beta2 = 0.99, tau = 0.001;
    void describe(SpecVisitor&);
    bool operator==(const YogiRule&) const = default;
};
using ServerRuleSpec = std::variant<AverageRule, MomentumRule, AdagradRule, AdamRule, YogiRule>;

/// What keeps clients from drifting apart while they train, beside a proximal term.
enum class ClientCorrection { None, Scaffold, Nova };
constexpr auto namesOf(ClientCorrection) {
    return nameList("none", "scaffold", "fednova");
}
/// Clients train on their own samples and send what has changed.
struct FederatedAlgorithm {
    static constexpr std::string_view kind = "federated";
    ClientsSpec clients;
    std::int64_t localEpochs = 1;
    std::int64_t localSteps = 0;  ///< if set, it replaces localEpochs
    double proximalMu = 0;
    ClientCorrection correction = ClientCorrection::None;
    std::int64_t buffer = 0;  ///< updates the server waits for, from any client; 0: all of a round
    ServerRuleSpec server;
    bool baselines = false;  ///< also trains each client alone, and on the pooled data
    /// Hierarchical FedAvg (Liu et al. 2020): the rounds within the sites for each global average.
    std::int64_t siteRounds = 0;
    void describe(SpecVisitor&);
    bool operator==(const FederatedAlgorithm&) const = default;
};
/// Clients send the gradient of one batch of their own.
struct LargeBatchAlgorithm {
    static constexpr std::string_view kind = "large_batch";
    ClientsSpec clients;
    void describe(SpecVisitor&);
    bool operator==(const LargeBatchAlgorithm&) const = default;
};
using AlgorithmSpec =
    std::variant<SingleAlgorithm, AllReduceAlgorithm, ParameterServerAlgorithm, GossipAlgorithm,
                 MapReduceAlgorithm, PipelineAlgorithm, TensorAlgorithm, HybridAlgorithm, FederatedAlgorithm,
                 LargeBatchAlgorithm, ZeroAlgorithm, LocalSgdAlgorithm, LargeModelAlgorithm>;

}  // namespace rondo
