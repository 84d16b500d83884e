#include "engine/spec/run_spec.h"

#include <utility>

#include "engine/spec/spec_visitor.h"

namespace rondo {

void StopSpec::describe(SpecVisitor& v) {
    constexpr IntegerLimits count{1, RunLimits::steps};
    v.optionalInteger({"steps", "Steps", "Optimiser steps per worker"}, steps, count);
    v.optionalInteger({"epochs", "Epochs", "Passes over the training data"}, epochs, count);
    v.optionalInteger(
        {"rounds", "Rounds", "Communication rounds, in which the workers or clients synchronise"}, rounds,
        count);
    v.optionalReal(
        {"accuracy", "Accuracy", "Target test accuracy, or R² in regression, checked at every evaluation"},
        accuracy, {.low = 0, .high = 1, .aboveLow = true});
    v.optionalReal({"seconds", "Seconds", "Training time; a simulated run counts simulated time", "s"},
                   seconds, {.low = 0, .high = RunLimits::seconds, .aboveLow = true});
}

namespace {

constexpr Field kWorkersField{"workers", "Workers", "Number of ranks (N) that train or serve the model"};
constexpr Field kClusterField{"cluster", "Cluster", "The devices and network links of the simulated cluster"};

void describeOutside(RunSpec& run, SpecVisitor& v) {
    v.integer(kWorkersField, run.workers, {1, RunLimits::workers});
    if (run.origin != RunOrigin::Script) return;
    run.runOn = RunOn::Virtual;
    v.group(kClusterField, [&] { run.cluster.describeForScript(v); });
}

/// What the workers do, and the settings of those that serve.
void describeTask(RunSpec& run, SpecVisitor& v) {
    const bool trains = !serves(run);
    choose(v,
           {.key = "task",
            .label = "Task",
            .help = "Train the model, or serve inference requests with it",
            .unset = trains},
           run.task);
    v.group({.key = "requests",
             .label = "Requests",
             .help = "How inference requests arrive",
             .applies = !trains,
             .unset = trains && run.requests == RequestsSpec{}},
            [&] { run.requests.describe(v); });
    chooseKind(v,
               {.key = "serving",
                .label = "Serving",
                .help = "How the model is placed on the workers: as full replicas, pipeline stages or "
                        "tensor-parallel shards",
                .applies = !trains,
                .unset = trains && run.serving == ServingSpec{} && run.batching == BatchingSpec{}},
               run.serving, [&] { run.batching.describe(v); });
}

/// Whether the rule reckons with a number of liars.
bool suspects(const DefenceSpec& defence) {
    return std::holds_alternative<TrimmedMeanDefence>(defence) ||
           std::holds_alternative<KrumDefence>(defence) ||
           std::holds_alternative<MultiKrumDefence>(defence) ||
           std::holds_alternative<HeldOutDefence>(defence);
}

/// Who lies, who defends itself, and what stays secret.
void describeTrust(RunSpec& run, SpecVisitor& v) {
    const bool sends = sendsUpdates(run);
    chooseKind(v,
               {.key = "attack",
                .label = "Attack",
                .help = "What Byzantine (malicious) clients or workers send instead of honest updates",
                .applies = sends,
                .unset = run.attack == AttackSpec{} && run.liars == AttackersSpec{}},
               run.attack, [&] { run.liars.describe(v, !std::holds_alternative<NoAttack>(run.attack)); });
    chooseKind(v,
               {.key = "defence",
                .label = "Defence",
                .help = "The robust aggregation rule that replaces the mean of the updates",
                .applies = sends,
                .unset = run.defence == DefenceSpec{} && run.assumedAttackers == AssumedAttackersSpec{}},
               run.defence, [&] { run.assumedAttackers.describe(v, suspects(run.defence)); });
    chooseKind(v,
               {.key = "privacy",
                .label = "Privacy",
                .help = "Protect each client's data with differential privacy (dp) or secure aggregation",
                .applies = traitsOf(run).privacy,
                .unset = run.privacy == PrivacySpec{}},
               run.privacy);
}

}  // namespace

void RunSpec::describe(SpecVisitor& v) {
    const bool trains = !serves(*this);
    v.text({"name", "Name", "The run's title, shown above the charts"}, name);
    choose(v,
           {.key = "origin",
            .label = "Origin",
            .help = "What produced a recorded run. Rondo sets it for scripts, profiler traces and watched "
                    "jobs; settings "
                    "that it can run are built_in",
            .applies = false,
            .unset = origin == RunOrigin::BuiltIn},
           origin);
    if (origin != RunOrigin::BuiltIn) return describeOutside(*this, v);
    describeTask(*this, v);
    v.integer({"seed", "Seed", "Random seed. The same seed gives the same data and the same initial weights"},
              seed, {0, (std::int64_t{1} << 53) - 1});
    choose(v,
           {"run_on", "Run on",
            "simulated: a simulated cluster with exact, repeatable times; threads: this computer's cores; "
            "processes: local processes over WebSockets; class: the machines that joined the class; gloo: "
            "processes over LibTorch's Gloo backend"},
           runOn);
    v.integer(kWorkersField, workers, {1, RunLimits::workers});
    v.integerOrAuto(
        {.key = "worker_threads",
         .label = "Threads per worker",
         .help = "Threads on which each real worker computes. auto divides a machine's cores among its "
                 "workers, and keeps one thread for a small model. Simulated and slowed runs ignore it",
         .unset = workerThreads == 1},
        workerThreads, {1, 256});
    choose(v,
           {.key = "device",
            .label = "Device",
            .help = "Where the workers compute their passes. cuda is an NVIDIA GPU, and needs the GPU "
                    "trainer that app/run --gpu builds. auto means the CPU in this version",
            .applies = trains,
            .unset = device == ComputeDevice::Auto},
           device);
    v.integer({"batch",
               "Batch size",
               "Samples per step on each worker, or on each replica with model parallelism",
               {},
               trains},
              batch, {1, 1'000'000});
    choose(v,
           {.key = "batch_split",
            .label = "Batch split",
            .help =
                "How the global batch is divided among data-parallel workers. speed gives each worker a part "
                "in proportion to its speed, which is measured unless the run is simulated",
            .applies = trains,
            .unset = batchSplit == BatchSplit::Equal},
           batchSplit);
    v.integer({.key = "accumulation",
               .label = "Gradient accumulation",
               .help = "Micro-batches into which each worker splits its batch. Their gradients are "
                       "accumulated, so a step needs less memory for activations",
               .unit = "micro-batches",
               .applies = trains && !cutsModel(*this),
               .unset = accumulation == 1},
              accumulation, {1, RunLimits::microBatches});
    chooseKind(v, {"data", "Data", "The dataset"}, data, [&] {
        images.describe(v, data, trains);
        v.boolean({.key = "share_samples",
                   .label = "Share samples",
                   .help = "Let recordings, viewers, web pages and phones show samples from your files",
                   .applies = isUsersOwn(data),
                   .unset = !shareSamples},
                  shareSamples);
    });
    chooseKind(
        v,
        {"split",
         "Split",
         "How the data is partitioned among workers or clients. iid divides it evenly; shards, dirichlet "
         "(Yurochkin et al. 2019), labels and writers make it non-IID; column follows a column of a table; "
         "same gives every worker the same batch",
         {},
         trains},
        split, [&] {
            v.real({"quantity_skew",
                    "Quantity skew",
                    "How unequal the partitions are: the standard deviation of the logarithm of their sizes; "
                    "0 makes them equal",
                    {},
                    !cutsModel(*this) && !std::holds_alternative<SameSplit>(split)},
                   quantitySkew, {.low = 0, .high = 5});
            v.integers(
                {"missing",
                 "Missing partitions",
                 "Partitions of the data that are left out because their workers have left, counted from 0",
                 {},
                 !missingParts.empty(),
                 missingParts.empty()},
                missingParts, {0, 2 * RunLimits::workers - 1}, RunLimits::workers);
        });
    chooseKind(v, {"model", "Model", "The model architecture"}, model, [&] { weights.describe(v); });
    v.group({.key = "distill",
             .label = "Distillation",
             .help = "Knowledge distillation: the model learns from a trained teacher's logits",
             .applies = trains,
             .unset = distill.from.empty()},
            [&] { distill.describe(v); });
    chooseKind(v,
               {"optimizer", "Optimiser", "The rule that updates the weights from the gradients", {}, trains},
               optimizer, [&] {
                   rateSchedule.describe(v);
                   v.optionalReal({"clip_norm", "Gradient clipping",
                                   "Max L2 norm of the whole model's gradient; a larger gradient is scaled "
                                   "down to it before the update"},
                                  clipNorm, RealLimits::positive());
               });
    chooseKind(v,
               {"algorithm",
                "Strategy",
                "How training is distributed: data parallelism, model parallelism or federated learning. "
                "large_batch is FedSGD: each client sends the gradient of one batch",
                {},
                trains},
               algorithm);
    chooseKind(v,
               {"compression",
                "Compression",
                "How gradients, client updates or gossip messages are compressed before they are sent",
                {},
                trains},
               compression);
    describeTrust(*this, v);
    v.group(kClusterField, [&] { cluster.describe(v); });
    describeList(v,
                 {"faults", "Faults",
                  "Faults to inject during the run, such as stragglers, crashes and broken links", "Fault"},
                 faults, 1000);
    v.group({"stop", "Stop after", "The run ends as soon as one of these conditions is met", {}, trains},
            [&] { stop.describe(v); });
    v.integer({"evaluate_every", "Evaluate every",
               "Steps between evaluations on the test set; 0 evaluates only at the end", "steps", trains},
              evaluateEvery, {0, RunLimits::steps});
}

DataSpec dataOf(const RunSpec& spec) {
    const auto* byColumn = serves(spec) ? nullptr : std::get_if<ColumnSplit>(&spec.split);
    DataSpec data = spec.data;
    const auto* byLabel = std::get_if<LabelsSplit>(&spec.split);
    const bool needsClasses = std::holds_alternative<LabelFlipAttack>(spec.attack) ||
                              std::holds_alternative<BackdoorAttack>(spec.attack) ||
                              !spec.distill.from.empty() ||
                              (byLabel && byLabel->perWorker > kTargetQuantiles);
    DataUse use = useOf(data);
    use.clientColumn = byColumn ? byColumn->column : std::string();
    use.privateRows = std::holds_alternative<DifferentialPrivacySpec>(spec.privacy);
    use.needsClasses = needsClasses;
    setUse(data, use);
    return data;
}

bool withholdsOthersSamples(const RunSpec& spec) {
    const bool mayLeaveThisComputer = ranksAreProcesses(spec) && spec.runOn != RunOn::Processes;
    return mayLeaveThisComputer && !sharesSamples(spec) && (clientsOf(spec) || workersOwnSamples(spec));
}

bool usesSecureNoise(const RunSpec& spec, bool machinesBringData) {
    const auto* noise = std::get_if<DifferentialPrivacySpec>(&spec.privacy);
    return noise && noise->secure.value_or(machinesBringData || isUsersOwn(spec.data));
}

ClientsSpec* clientsOf(RunSpec& spec) {
    return const_cast<ClientsSpec*>(clientsOf(std::as_const(spec)));
}

const ClientsSpec* clientsOf(const RunSpec& spec) {
    const auto find = [](const auto& algorithm) -> const ClientsSpec* {
        if constexpr (requires { algorithm.clients; }) return &algorithm.clients;
        return nullptr;
    };
    return serves(spec) ? nullptr : std::visit(find, spec.algorithm);
}

StagesSpec* stagesOf(RunSpec& spec) {
    return const_cast<StagesSpec*>(stagesOf(std::as_const(spec)));
}

const StagesSpec* stagesOf(const RunSpec& spec) {
    const auto find = [](const auto& algorithm) -> const StagesSpec* {
        if constexpr (requires { algorithm.stages; }) return &algorithm.stages;
        return nullptr;
    };
    return serves(spec) ? nullptr : std::visit(find, spec.algorithm);
}

bool workersOwnSamples(const RunSpec& spec) {
    const AlgorithmTraits traits = traitsOf(spec);
    if (!traits.trains || traits.hasClients() || traits.shardsModel() ||
        std::holds_alternative<SameSplit>(spec.split))
        return false;
    return !std::holds_alternative<IidSplit>(spec.split) || spec.quantitySkew > 0;
}

}  // namespace rondo
