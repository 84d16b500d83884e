#include "engine/spec/algorithm_spec.h"

#include "engine/spec/model_spec.h"
#include "engine/spec/spec_visitor.h"

namespace rondo {

namespace {

void describeServerRate(SpecVisitor& v, double& learningRate) {
    v.real(
        {"learning_rate", "Server learning rate", "Scales the clients' mean update; 1 applies it unchanged"},
        learningRate, RealLimits::positive());
}
void describeTau(SpecVisitor& v, double& tau) {
    v.real({"tau", "Adaptivity τ",
            "Added to the denominator of the step, like Adam's ε; a smaller τ is more adaptive"},
           tau, RealLimits::positive());
}
void describeAdaptive(SpecVisitor& v, double& learningRate, double& beta1, double& tau, double& beta2) {
    v.real({"learning_rate", "Server learning rate", "Step size of the server optimiser"}, learningRate,
           RealLimits::positive());
    v.real({"beta1", "Beta 1", "Decay rate of the first moment of the updates"}, beta1,
           RealLimits::belowOne());
    describeTau(v, tau);
    v.real({"beta2", "Beta 2", "Decay rate of the second moment of the updates"}, beta2,
           RealLimits::belowOne());
}

/// The help differs by kind, so that choosing another kind starts from that kind's defaults.
void describeOuter(SpecVisitor& v, double& learningRate, std::string_view rateHelp, double& momentum,
                   std::string_view momentumHelp) {
    v.real({"learning_rate", "Outer learning rate", rateHelp}, learningRate, RealLimits::positive());
    v.real({"momentum", "Outer momentum", momentumHelp}, momentum, RealLimits::belowOne());
}

constexpr std::string_view kZeroStageHelp =
    "What is sharded over the data-parallel ranks. 1 shards the optimiser state, 2 also the gradients, and 3 "
    "(FSDP) also the parameters; 0 shards nothing";

void describeResharding(SpecVisitor& v, bool& reshard, bool applies) {
    v.boolean({"reshard_after_forward",
               "Reshard after forward",
               "Free each layer's gathered parameters after its forward pass. Keeping them saves the second "
               "all-gather, but needs memory for the whole model",
               {},
               applies},
              reshard);
}

}  // namespace

void AllReduceAlgorithm::describe(SpecVisitor& v) {
    choose(v,
           {"collective", "Collective",
            "The all-reduce algorithm that sums the gradients. auto picks the fastest for each bucket by the "
            "α-β model; send_first is a faulty ring that demonstrates a deadlock"},
           collective);
    v.boolean({"overlap", "Overlap", "Overlap communication with the backward pass, as PyTorch DDP does"},
              overlap);
    v.real({"bucket_mb", "Bucket size",
            "Gradients are all-reduced in buckets of this size; the first bucket closes at 1 MB", "MB"},
           bucketMb, {.low = 0, .high = 100'000, .aboveLow = true});
    v.boolean({"average", "Average",
               "Average the gradients. Turn this off to see a common bug: using their sum instead"},
              average);
}

void ParameterServerAlgorithm::describe(SpecVisitor& v) {
    choose(v,
           {"mode", "Mode",
            "sync averages all gradients of a step into one update; async applies each gradient as it "
            "arrives; stale (stale-synchronous parallel, SSP) bounds how far a worker may run ahead"},
           mode);
    choose(v,
           {"divide_by",
            "Divide rate by",
            "In async mode, divide each update's learning rate by nothing, by the number of workers, or by "
            "the gradient's staleness",
            {},
            mode == ServerMode::Async,
            mode != ServerMode::Async && divideBy == decltype(divideBy){}},
           divideBy);
    v.boolean({.key = "shared_budget",
               .label = "Shared budget",
               .help = "In async mode, the workers share the run's steps or epochs, so fast workers do more "
                       "of them. Otherwise every worker does the same number",
               .applies = mode == ServerMode::Async,
               .unset = !sharedBudget},
              sharedBudget);
    v.integer({"staleness", "Staleness bound",
               "In stale mode, how many steps a worker may run ahead of the applied updates; 0 is "
               "synchronous",
               "steps"},
              staleness, {0, 1'000'000});
    v.boolean(
        {.key = "read_my_writes",
         .label = "Read-my-writes",
         .help = "In stale mode, a worker sees its own updates before the server has applied them, as in "
                 "the SSP of Ho et al. (2013)",
         .applies = mode == ServerMode::Stale,
         .unset = !readMyWrites},
        readMyWrites);
    v.integer({"servers", "Servers", "Number of parameter servers; each holds an equal shard of the weights"},
              servers, {1, 256});
    v.integer({"backup", "Backup workers",
               "In sync mode, each update drops the gradients of this many of the slowest workers"},
              backup, {0, RunLimits::workers - 1});
}

void GossipAlgorithm::describe(SpecVisitor& v) {
    choose(
        v,
        {"graph", "Graph",
         "The communication graph. After each local step, a worker averages its weights with its neighbours"},
        graph);
    v.pairs({"edges",
             "Edges",
             "The pairs of workers that are neighbours when the graph is edges",
             {},
             graph == GraphKind::Edges},
            edges, {0, RunLimits::workers - 1}, 20'000);
}

void MapReduceAlgorithm::describe(SpecVisitor& v) {
    choose(v,
           {"reduce", "Reduce",
            "How weights are broadcast and gradients summed: in a star around worker 0, or along a tree"},
           reduce);
    v.real({"task_failure", "Task failure rate",
            "Probability that a worker's map task fails in a step and is re-executed"},
           taskFailure, RealLimits::belowOne());
}

void StagesSpec::describe(SpecVisitor& v) {
    choose(v,
           {"schedule", "Schedule",
            "The order of each stage's forward and backward passes. 1f1b is PipeDream-Flush (Narayanan et "
            "al. 2021); pipedream and pipedream_2bw never flush and keep several weight versions; zb_v and "
            "dualpipe_v place two chunks on each stage in a V; manual "
            "uses your own order"},
           schedule);
    v.text({"order",
            "Order",
            "The manual schedule: each stage's operations, such as F0 F1 BW0 BW1, with / between stages. F "
            "is a forward pass, B the input gradient, W the weight gradient and BW both. The text of a "
            "PyTorch schedule CSV file is also accepted",
            {},
            schedule == ScheduleChoice::Hand},
           order);
    v.integer({"micro_batches", "Micro-batches",
               "Number of equal micro-batches (m) into which each batch is split"},
              microBatches, {1, RunLimits::microBatches});
    v.integer({"chunks",
               "Chunks",
               "Number of model chunks (v) on each stage in the interleaved schedule",
               {},
               schedule == ScheduleChoice::Interleaved},
              chunks, {1, 64});
    v.boolean({"recompute", "Recompute",
               "Activation recomputation (checkpointing): each stage keeps only its inputs and repeats the "
               "forward pass before the backward pass"},
              recompute);
    choose(
        v,
        {"partition", "Partition by",
         "Balance the stages by parameters, compute time or number of layers; manual uses your split points"},
        cut);
    v.integers(
        {"split_points",
         "Split points",
         "For a manual partition, the index of the first layer of each stage after the first, counted from 0",
         {},
         cut == CutBy::Hand},
        cutAt, {1, 100'000}, 4096);
    v.integer({"freeze_layers", "Freeze layers", "Number of leading layers that are frozen during training",
               "layers"},
              freezeLayers, {0, 100'000});
    v.integer({"freeze_after", "Freeze after", "Number of steps before these layers are frozen", "steps",
               freezeLayers > 0},
              freezeAfter, {0, RunLimits::steps});
}

void PipelineAlgorithm::describe(SpecVisitor& v) {
    stages.describe(v);
}

void HybridAlgorithm::describe(SpecVisitor& v) {
    v.integer(
        {"data", "Replicas", "Data-parallel degree (d): replicas of the model, each with its own batch"},
        data, {1, RunLimits::workers});
    v.integer({"pipeline", "Stages", "Pipeline-parallel degree (p): stages in each replica"}, pipeline,
              {1, RunLimits::workers});
    v.integer(
        {"tensor", "Tensor ranks", "Tensor-parallel degree (t): ranks across which each layer is sharded"},
        tensor, {1, RunLimits::workers});
    stages.describe(v);
}

void ZeroAlgorithm::describe(SpecVisitor& v) {
    v.integer({"stage", "ZeRO stage", kZeroStageHelp}, stage, {0, 3});
    v.boolean({"prefetch",
               "Prefetch",
               "All-gather the next layer's parameters while the current layer computes",
               {},
               stage == 3},
              prefetch);
    describeResharding(v, reshardAfterForward, stage == 3);
    v.integer({"shard_group", "Shard group",
               "Hybrid sharding (HSDP): the state is sharded within groups of this many workers and "
               "replicated across the groups; 0 shards over all workers",
               "workers", stage > 0},
              shardGroup, {0, RunLimits::workers});
}

void OuterSgd::describe(SpecVisitor& v) {
    describeOuter(v, learningRate,
                  "Scales the workers' mean change since the last synchronisation; 1 averages their weights",
                  momentum, "Momentum factor of the outer optimiser");
}

void OuterNesterov::describe(SpecVisitor& v) {
    describeOuter(v, learningRate,
                  "Scales the workers' mean change since the last synchronisation; DiLoCo uses 0.7", momentum,
                  "Nesterov momentum factor of the outer optimiser; DiLoCo uses 0.9");
}

void LocalSgdAlgorithm::describe(SpecVisitor& v) {
    v.integer({"period", "Local steps",
               "Steps (H) that each worker makes on its own between two synchronisations", "steps"},
              period, {1, 1'000'000});
    chooseKind(v,
               {"outer", "Outer optimiser",
                "How the workers' mean change is applied to the shared weights. sgd with a rate of 1 "
                "averages their weights; nesterov is DiLoCo"},
               outer);
}

void LayerOptions::describe(SpecVisitor& v, bool tensorParallel, bool shardsParameters) {
    choose(v,
           {"recompute", "Recomputation",
            "Activation recomputation. selective repeats the attention scores, norms and gating in the "
            "backward pass; "
            "full keeps only each layer's input and repeats its forward pass"},
           recompute);
    v.boolean({"sequence_parallel",
               "Sequence parallelism",
               "Shard the activations of the norms and dropouts along the sequence, over the tensor ranks",
               {},
               tensorParallel},
              sequenceParallel);
    v.boolean({"flash_attention", "FlashAttention",
               "Compute attention in one fused kernel that never stores the attention scores"},
              flashAttention);
    v.boolean({"fp32_gradients", "32-bit gradients",
               "Accumulate and reduce the gradients in 32 bits instead of 16"},
              fp32Gradients);
    describeResharding(v, reshardAfterForward, shardsParameters);
    choose(v,
           {.key = "framework",
            .label = "Framework",
            .help = "pytorch keeps every tensor that autograd saves, and megatron uses fused kernels. auto "
                    "is megatron for model parallelism, and pytorch for data parallelism and FSDP",
            .unset = framework == Framework::Auto},
           framework);
    v.optionalBoolean(
        {.key = "overlap_gradients",
         .label = "Overlap gradients",
         .help =
             "Reduce the gradients during the backward pass; auto does so in PyTorch, but not in Megatron-LM",
         .unset = !overlapGradients},
        overlapGradients);
    v.integer({.key = "lora_rank",
               .label = "LoRA rank",
               .help = "Train only adapters of this rank; 0 trains all parameters",
               .unset = loraRank == 0},
              loraRank, {0, kMaxLoraRank});
    choose(v,
           {.key = "lora_targets",
            .label = "LoRA targets",
            .help = "attention adapts the query and value projections, and all every linear layer but the "
                    "output layer",
            .applies = loraRank > 0,
            .unset = loraTargets == LoraTargets::Attention},
           loraTargets);
    v.integer({.key = "weight_bits",
               .label = "Frozen weights",
               .help = "Bits of each frozen weight with LoRA: 4 (QLoRA), 8 or 16",
               .unit = "bits",
               .applies = loraRank > 0 || weightBits < 16,
               .unset = weightBits == 16},
              weightBits, {4, 16});
    v.integer({.key = "optimizer_bits",
               .label = "Optimiser state",
               .help = "Bits of Adam's moments: 32, or 8 as in bitsandbytes",
               .unit = "bits",
               .unset = optimizerBits == 32},
              optimizerBits, {8, 32});
    v.boolean({.key = "offload",
               .label = "Offload optimiser",
               .help = "Keep the optimiser state in the host's memory and run the optimiser step on the CPU",
               .unset = !offload},
              offload);
}

void LargeModelAlgorithm::describe(SpecVisitor& v) {
    v.integer(
        {"data", "Replicas", "Data-parallel degree (d): replicas of the model, each with its own batch"},
        data, {1, RunLimits::gpus});
    v.integer(
        {"tensor", "Tensor ranks", "Tensor-parallel degree (t): GPUs across which each layer is sharded"},
        tensor, {1, 1024});
    v.integer({.key = "context",
               .label = "Context ranks",
               .help = "Context-parallel degree (c): GPUs across which ring attention splits each sequence",
               .unset = context == 1},
              context, {1, kMaxContextRanks});
    v.integer(
        {.key = "expert",
         .label = "Expert ranks",
         .help = "Expert-parallel degree (e): GPUs of a stage among which the routed experts are divided",
         .unset = expert == 1},
        expert, {1, kMaxExperts});
    v.real({.key = "imbalance",
            .label = "Load imbalance",
            .help = "Tokens of the busiest expert rank, as a multiple of the mean",
            .applies = expert > 1,
            .unset = layers.imbalance == 1},
           layers.imbalance, {1, kMaxImbalance});
    v.integer(
        {"zero", "ZeRO stage", kZeroStageHelp, {}, data * context > 1 || (expert > 1 && tensor > expert)},
        zero, {0, 3});
    v.integer({.key = "shard_group",
               .label = "Shard group",
               .help = "Hybrid sharding (HSDP): the state is sharded within groups of this many replicas; 0 "
                       "shards over all",
               .applies = zero > 0 && data * context > 1,
               .unset = shardGroup == 0},
              shardGroup, {0, RunLimits::gpus});
    v.integer({"micro_batches", "Micro-batches",
               "Number of equal micro-batches (m) into which each replica's batch is split"},
              stages.microBatches, {1, RunLimits::microBatches});
    v.integer({"chunks", "Chunks",
               "Model chunks (v) on each stage. The schedule is 1F1B with one chunk, and interleaved 1F1B "
               "with more"},
              stages.chunks, {1, 64});
    stages.schedule = stages.chunks > 1 ? ScheduleChoice::Interleaved : ScheduleChoice::OneFOneB;
    layers.describe(v, tensor > 1, zero == 3);
}

void ClientsSpec::describe(SpecVisitor& v) {
    v.integer({"clients", "Clients", "Number of clients. Each one keeps its own data"}, clients,
              {1, RunLimits::clients});
    v.real({"fraction", "Client fraction", "Fraction of the clients that is sampled for each round"},
           fraction, {.low = 0, .high = 1, .aboveLow = true});
    v.optionalReal({"deadline_seconds", "Deadline",
                    "Simulated time after which a round stops waiting for stragglers", "s"},
                   deadline, {.low = 0, .high = RunLimits::seconds, .aboveLow = true});
    choose(v,
           {"late_updates", "Late updates",
            "drop discards updates that miss the deadline; accept aggregates them, with a lower weight, in "
            "the round in which they arrive"},
           late);
}

void AverageRule::describe(SpecVisitor& v) {
    describeServerRate(v, learningRate);
}

void MomentumRule::describe(SpecVisitor& v) {
    describeServerRate(v, learningRate);
    v.real({"momentum", "Server momentum", "Momentum factor of the server optimiser (FedAvgM)"}, momentum,
           RealLimits::belowOne());
}

void AdagradRule::describe(SpecVisitor& v) {
    v.real({"learning_rate", "Server learning rate",
            "Initial step size of FedAdagrad; steps shrink as squared updates accumulate"},
           learningRate, RealLimits::positive());
    v.real({"beta1", "Beta 1", "Decay rate of the first moment of the updates; usually 0 for FedAdagrad"},
           beta1, RealLimits::belowOne());
    describeTau(v, tau);
}

void AdamRule::describe(SpecVisitor& v) {
    describeAdaptive(v, learningRate, beta1, tau, beta2);
}

void YogiRule::describe(SpecVisitor& v) {
    describeAdaptive(v, learningRate, beta1, tau, beta2);
}

void FederatedAlgorithm::describe(SpecVisitor& v) {
    clients.describe(v);
    v.integer({.key = "local_epochs",
               .label = "Local epochs",
               .help = "Passes that a client makes over its data before it sends an update",
               .unit = "epochs",
               .applies = localSteps == 0},
              localEpochs, {1, 10'000});
    v.integer({.key = "local_steps",
               .label = "Local steps",
               .help = "Optimiser steps that every client makes before it sends an update, whatever its "
                       "amount of data; 0 uses the local epochs instead",
               .unit = "steps",
               .unset = localSteps == 0},
              localSteps, {0, 1'000'000});
    v.real({"proximal_mu", "Proximal μ",
            "Strength of FedProx's proximal term, which pulls a client's weights towards the global model; 0 "
            "turns it off"},
           proximalMu, RealLimits::notNegative());
    choose(v,
           {"correction", "Correction",
            "scaffold corrects client drift with control variates, which doubles the traffic; fednova "
            "normalises each update by its number of local steps"},
           correction);
    v.integer({"buffer", "Buffer size",
               "Buffered asynchronous aggregation (FedBuff): the server steps after this many updates from "
               "any round; 0 waits for the whole round",
               "updates"},
              buffer, {0, RunLimits::clients});
    v.integer(
        {.key = "site_rounds",
         .label = "Site rounds",
         .help = "Hierarchical FedAvg: each site averages its own clients after every round, and exchanges "
                 "one model with the server after this many rounds; 0 turns it off",
         .unit = "rounds",
         .unset = siteRounds == 0},
        siteRounds, {0, 10'000});
    v.boolean({.key = "baselines",
               .label = "Baseline comparison",
               .help = "After the run, train each client alone and one model on all data pooled, with as "
                       "many passes over the data",
               .unset = !baselines},
              baselines);
    chooseKind(v,
               {"server", "Server optimiser",
                "How the server applies the clients' mean update (FedOpt, Reddi et al. 2021)"},
               server);
}

void LargeBatchAlgorithm::describe(SpecVisitor& v) {
    clients.describe(v);
}

}  // namespace rondo
