#include "engine/algorithms/compression/gradient_codec.h"
#include "engine/algorithms/shared_budget.h"
#include "engine/base/functions.h"
#include "engine/base/text.h"
#include "engine/model/large/divisors.h"
#include "engine/model/learning_rates.h"
#include "engine/settings/rules.h"
#include "engine/spec/sites.h"

namespace rondo {

bool RuleCheck::requireSupport(const RunSpec& spec, bool (*has)(const AlgorithmTraits&), std::string where,
                               std::string_view feature) {
    const AlgorithmTraits traits = traitsOf(spec);
    if (has(traits)) return true;
    std::string kinds,
        culprit = traits.trains ? "algorithm.kind " + textOfPart(spec.algorithm) : "task serve";
    for (std::size_t i = 0; i < std::variant_size_v<AlgorithmSpec>; ++i) {
        const auto other = alternativeAt<AlgorithmSpec>(i);
        const AlgorithmTraits usual = traitsOf(other);
        if (!has(usual)) continue;
        if (traits.trains && i == spec.algorithm.index()) {  // only this variant lacks the capability
            culprit = "algorithm." + textOfPart(traits.variantKey) + " " + textOfPart(traits.variant);
            kinds = usual.variant;
            break;
        }
        kinds += (kinds.empty() ? "" : ", ") + textOfPart(other);
    }
    if (const auto last = kinds.rfind(", "); last != std::string::npos) kinds.replace(last, 1, " or");
    require(false, std::move(where), culprit, " does not support ", feature, "; ",
            traits.trains ? "use " : "train with ", kinds);
    return false;
}

void checkStop(const RunSpec& spec, RuleCheck& check) {
    const StopSpec& stop = spec.stop;
    check.require(stop.steps || stop.epochs || stop.rounds || stop.accuracy || stop.seconds, "stop",
                  "the run would never end; set at least one of steps, epochs, rounds, accuracy or seconds");
    check.require(!stop.accuracy || spec.evaluateEvery > 0, "evaluate_every",
                  "stop.accuracy is only checked during evaluations; use 1 or more instead of 0");
}

namespace {

void checkAllReduce(const AllReduceAlgorithm& algorithm, const RunSpec& spec, RuleCheck& check) {
    const std::int64_t size = spec.cluster.groups.size;
    const bool needsRacks =
        algorithm.collective == Collective::Hierarchical && !sitesGroupWorkers(spec.cluster);
    check.require(!needsRacks || (size > 0 && spec.workers % size == 0), "cluster.groups.size",
                  "hierarchical all-reduce needs equal racks; use a divisor of the ",
                  counted(spec.workers, "worker"), " instead of ", size);
    check.require(algorithm.average || !algorithm.overlap, "algorithm.overlap",
                  "must be false when algorithm.average is false");
    check.require(algorithm.collective != Collective::SendFirst || spec.runOn == RunOn::Virtual,
                  "algorithm.collective",
                  "send_first needs run_on simulated, which detects its deadlock immediately");
}

void checkZero(const ZeroAlgorithm& algorithm, const RunSpec& spec, RuleCheck& check) {
    const std::int64_t size = algorithm.shardGroup;
    if (algorithm.stage == 0 || size == 0 || spec.workers % size == 0) return;
    check.problems.push_back(doesNotDivide(
        "algorithm.shard_group", size, "the " + counted(spec.workers, "worker"), divisorsOf(spec.workers)));
}

void checkServers(const ParameterServerAlgorithm& algorithm, const RunSpec& spec, RuleCheck& check) {
    check.require(!sharesBudget(spec) || !annealsUntilEnd(spec), "optimizer.decay_steps",
                  "with algorithm.shared_budget, the last step is not known beforehand, so a cosine schedule "
                  "needs its length");
    if (algorithm.readMyWrites && algorithm.mode == ServerMode::Stale) {
        const char* const why = "a worker's own update can be added to the weights only ";
        check.require(std::holds_alternative<SgdOptimizer>(spec.optimizer), "algorithm.read_my_writes", why,
                      "with optimizer.kind sgd, not ", spec.optimizer);
        check.require(!spec.clipNorm, "algorithm.read_my_writes", why, "without optimizer.clip_norm");
    }
    const std::int64_t backup = algorithm.backup;
    if (backup == 0) return;
    check.require(algorithm.mode == ServerMode::Sync, "algorithm.backup",
                  "backup workers need algorithm.mode sync; use 0 instead of ", backup);
    check.require(backup < spec.workers, "algorithm.backup", "with ", backup, " of ",
                  counted(spec.workers, "worker"),
                  " as backup, no gradients are left to average; use at most ", spec.workers - 1);
    // Each server would drop different workers.
    check.require(algorithm.servers == 1, "algorithm.backup",
                  "backup workers need a single server; use 0 instead of ", backup);
}

void checkGossip(const GossipAlgorithm& algorithm, const RunSpec& spec, RuleCheck& check) {
    for (std::size_t i = 0; i < algorithm.edges.size(); ++i) {
        const auto [a, b] = algorithm.edges[i];
        const std::string where = "algorithm.edges." + std::to_string(i);
        check.require(a < spec.workers && b < spec.workers, where, "[", a, ", ", b,
                      "], expected workers 0 to ", spec.workers - 1);
        check.require(a != b, where, "[", a, ", ", b, "], expected two different workers");
    }
    check.require(algorithm.graph == GraphKind::Edges || algorithm.edges.empty(), "algorithm.edges",
                  "a list of edges needs algorithm.graph edges");
    constexpr std::int64_t kMaxInFullGraph = 1024;  // half a million links
    check.require(algorithm.graph != GraphKind::Full || spec.workers <= kMaxInFullGraph, "workers",
                  "a full graph of ", spec.workers, " workers has too many links; use at most ",
                  kMaxInFullGraph, " workers or another algorithm.graph");
}

/// Why the batch cannot be divided by speed without changing the result; null if it can.
const char* whyEqualSplit(const RunSpec& spec) {
    const AlgorithmTraits traits = traitsOf(spec);
    if (traits.hasClients()) return "clients train on their own data and share no batch";
    if (!traits.replicasAgree) return "each worker updates its own weights, so the result would change";
    if (!traits.unequalBatches)
        return traits.shardsModel() && traits.mesh.data == 1
                   ? "with model parallelism all workers process the same samples"
                   : "it needs every update to use the gradients of one whole global batch";
    if (workersOwnSamples(spec))
        return "with a non-IID split or quantity skew, workers keep their own samples";
    if (std::holds_alternative<SameSplit>(spec.split))
        return "split.kind same gives every worker the same samples";
    if (spec.attack != AttackSpec{} || spec.defence != DefenceSpec{})
        return "attacks and robust aggregation assume that all workers have the same weight";
    return nullptr;
}

void checkGossipCompression(const RunSpec& spec, const CompressionMethod& method, RuleCheck& check) {
    check.require(!method.keepsMomentum, "compression.kind", spec.compression,
                  " accumulates the momentum of gradients, but gossip sends weights; use top_k");
    check.require(
        spec.attack == AttackSpec{} && spec.defence == DefenceSpec{}, "compression",
        "attacks and robust aggregation need the neighbours' exact weights, which compressed gossip "
        "never sends; use none");
}

}  // namespace

void checkAlgorithm(const RunSpec& spec, RuleCheck& check) {
    const AlgorithmTraits traits = traitsOf(spec);
    check.require(traits.layout != RankLayout::Alone || spec.workers == 1, "workers", spec.workers,
                  ", expected 1 with algorithm.kind ", spec.algorithm);
    check.require(traits.roundsPerStep > 0 || !spec.stop.rounds, "stop.rounds", "algorithm.kind ",
                  spec.algorithm, " never synchronises, so it has no rounds; use stop.steps");
    const std::int64_t meshSize = std::int64_t{traits.mesh.data} * traits.mesh.pipeline * traits.mesh.tensor;
    check.require(meshSize == spec.workers, "workers", spec.workers,
                  ", expected data × pipeline × tensor = ", meshSize);
    if (const char* why = spec.batchSplit == BatchSplit::Speed ? whyEqualSplit(spec) : nullptr)
        check.require(false, "batch_split", "speed cannot be used here: ", why, "; use equal");
    std::visit(
        Overloaded{[&](const AllReduceAlgorithm& own) { checkAllReduce(own, spec, check); },
                   [&](const ZeroAlgorithm& own) { checkZero(own, spec, check); },
                   [&](const ParameterServerAlgorithm& own) { checkServers(own, spec, check); },
                   [&](const GossipAlgorithm& own) { checkGossip(own, spec, check); }, [](const auto&) {}},
        spec.algorithm);
}

void checkStages(const RunSpec& spec, RuleCheck& check) {
    if (!stagesOf(spec)) return;
    const StagesSpec& stages = *stagesOf(spec);
    const bool manual = stages.schedule == ScheduleChoice::Hand,
               interleaved = stages.schedule == ScheduleChoice::Interleaved;
    const std::int64_t m = stages.microBatches, p = meshOf(spec).pipeline, frozen = spec.weights.frozen;
    check.require(spec.batch % m == 0, "algorithm.micro_batches", m,
                  ", expected a divisor of the batch size, ", spec.batch);
    const bool dualPipe = stages.schedule == ScheduleChoice::DualPipeV;
    if (dualPipe || stages.schedule == ScheduleChoice::ZbV)
        check.require(stages.chunks <= 2, "algorithm.chunks", stages.schedule,
                      " always has two chunks per stage; use 2 instead of ", stages.chunks);
    else
        check.require(stages.chunks == 1 || interleaved || manual, "algorithm.chunks", stages.chunks,
                      " chunks per stage need algorithm.schedule interleaved or manual; otherwise use 1");
    check.require(!dualPipe || m >= 2 * p, "algorithm.micro_batches",
                  "dualpipe_v needs two micro-batches per stage, so use at least ", 2 * p, " instead of ", m);
    check.require(manual != stages.order.empty(), "algorithm.order",
                  manual ? "algorithm.schedule manual needs the operations of each stage; list them here"
                         : "an order of operations needs algorithm.schedule manual");
    check.require(stages.cut == CutBy::Hand || stages.cutAt.empty(), "algorithm.split_points",
                  "split points need algorithm.partition manual");
    check.require(!interleaved || p > 1, "workers",
                  "the interleaved schedule needs at least 2 stages, not 1");
    check.require(stages.schedule != ScheduleChoice::PipeDream2bw || m >= p, "algorithm.micro_batches",
                  "pipedream_2bw keeps only two weight versions, so ", p, " stages need at least ", p,
                  " micro-batches, not ", m);
    check.require(stages.flushes() || stages.freezeLayers == 0, "algorithm.freeze_layers",
                  "freezing layers needs a pipeline flush, which ", stages.schedule,
                  " never does; use 0 instead of ", stages.freezeLayers);
    check.require(stages.flushes() || frozen == 0, "model.frozen", stages.schedule,
                  " runs the backward pass on every stage; use 0 instead of ", frozen);
    check.require(frozen == 0 || stages.freezeLayers == 0, "algorithm.freeze_layers",
                  "model.frozen already freezes ", counted(frozen, "layer"),
                  " from the start; use 0 instead of ", stages.freezeLayers);
}

void checkCompression(const RunSpec& spec, RuleCheck& check) {
    if (std::holds_alternative<NoCompression>(spec.compression)) return;
    const AlgorithmTraits traits = traitsOf(spec);
    const CompressionMethod method = methodOf(spec.compression);
    if (traits.shardsModel() && traits.mesh.data == 1)
        return check.require(
            false, "compression",
            "only the gradients between replicas are compressed, and this model-parallel run "
            "has a single replica; use none, or algorithm.kind hybrid with at least 2 replicas");
    if (traits.layout == RankLayout::Neighbours) checkGossipCompression(spec, method, check);
    check.requireSupport(
        spec, [](const auto& t) { return t.compression != CompressionSupport::None; }, "compression",
        "compression");
    check.require(
        method.route != CompressedRoute::Reduce || traits.compression != CompressionSupport::PerSender,
        "compression.kind", spec.compression, " needs an all-reduce, which algorithm.kind ", spec.algorithm,
        " does not have; use another method");
    const Collective collective = traits.collective.value_or(Collective::Auto);
    check.require(collective == Collective::Ring || collective == Collective::Auto, "algorithm.collective",
                  "each compression method has its own collective; use ring or auto instead of ", collective);
    check.require(
        !method.keepsMomentum || traits.hasClients() || std::holds_alternative<SgdOptimizer>(spec.optimizer),
        "optimizer.kind", "compression.kind ", spec.compression,
        " applies the momentum itself; use sgd instead of ", spec.optimizer);
}

}  // namespace rondo
