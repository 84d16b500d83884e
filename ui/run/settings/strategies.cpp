#include "ui/run/settings/strategies.h"

#include <algorithm>
#include <cmath>

#include "engine/algorithms/pipeline/stage_plan.h"
#include "engine/data/data_files.h"
#include "engine/settings/validate.h"
#include "engine/spec/spec_visitor.h"
#include "ui/run/settings/large_models.h"
#include "ui/run/settings/load_settings.h"
#include "ui/run/settings/model_fitting.h"

namespace rondo::ui {

namespace {

constexpr std::int64_t kNewWorkers = 4, kNewSteps = 300, kNewEvaluateEvery = 20, kNewRounds = 30;

static_assert(static_cast<std::size_t>(Strategy::Serving) == std::variant_size_v<AlgorithmSpec>);

double roundedDownToOneDigit(double value) {
    const int exponent = static_cast<int>(std::floor(std::log10(value)));
    const double scale = std::pow(10, std::abs(exponent));
    return exponent < 0 ? std::floor(value * scale) / scale : std::floor(value / scale) * scale;
}

bool hasBalancedStages(const ResolvedRun& run) {
    constexpr double kTolerance = 1.15;
    try {
        RunSpec spec = run.spec();
        stagesOf(spec)->microBatches = meshOf(spec).pipeline;  // suits every schedule
        spec.batch = stagesOf(spec)->microBatches;
        double slowest = 0, sum = 0;
        for (const StageFigures& stage : stageFigures(spec, run.model(), planStages(spec, run.model()))) {
            slowest = std::max(slowest, stage.seconds);
            sum += stage.seconds;
        }
        return slowest * meshOf(spec).pipeline <= kTolerance * sum;
    } catch (const BadInput&) {
        return false;
    }
}

void chooseBalancedModel(const ResolvedRun& before, RunSpec& next) {
    if (hasOwnModel(next) || hasBalancedStages(before.with(next))) return;
    if (const auto* transformer = std::get_if<TransformerModel>(&next.model)) {
        TransformerModel deeper = *transformer;
        deeper.layers = nextMultiple(deeper.layers, modelParts(next));
        return replaceModel(next, deeper);
    }
    replaceModel(next, balancedMlp(meshOf(next).pipeline, before.data().shape));
    // Plain SGD barely moves an MLP of this depth.
    if (!std::holds_alternative<AdamOptimizer>(next.optimizer))
        next.optimizer = AdamOptimizer{.learningRate = 0.003};
}

/// Slows the simulated devices down until a stage's forward pass takes ten times as long as a transfer.
void letComputeDominate(const ResolvedRun& before, RunSpec& next) {
    constexpr double kRatio = 10, kMinGflops = 0.01;
    const ResolvedRun run = before.with(next);
    if (!hasModelledTimes(next) || next.cluster.times.given() || !validate(run).empty()) return;
    std::int64_t widest = 0;
    for (const LayerPlan& layer : run.model().layers) widest = std::max(widest, layer.outputElements());
    const double samples =
        static_cast<double>(next.batch) / static_cast<double>(stagesOf(next)->microBatches);
    const LinkSpec& link = next.cluster.link;
    const double transfer =
        link.latencyUs * 1e-6 + samples * static_cast<double>(widest) * 32 / (link.gbitPerS * 1e9);
    const double flops = samples * run.model().forwardFlops() / meshOf(next).pipeline;
    const double gflops = std::max(kMinGflops, flops / (kRatio * transfer) / 1e9);
    if (gflops < next.cluster.deviceGflops) next.cluster.deviceGflops = roundedDownToOneDigit(gflops);
}

/// A pass costs about as much extra as one more sample, so that very small micro-batches are slow.
void addPassOverhead(const ResolvedRun& before, RunSpec& next) {
    const ResolvedRun run = before.with(next);
    if (!hasModelledTimes(next) || next.cluster.times.given() || next.cluster.passOverheadMs ||
        !validate(run).empty())
        return;
    const double flops = run.model().forwardFlops() / (meshOf(next).pipeline * meshOf(next).tensor);
    next.cluster.passOverheadMs = roundedDownToOneDigit(flops / next.cluster.deviceGflops / 1e6);
}

void preparePipeline(const ResolvedRun& before, RunSpec& next) {
    constexpr std::int64_t kMinBatch = 160;  // divides the default data, so that all steps take equally long
    if (const auto* mesh = std::get_if<HybridAlgorithm>(&next.algorithm))
        next.workers = std::min(mesh->data * mesh->pipeline * mesh->tensor, RunLimits::workers);
    else if (next.runOn != RunOn::Lab)
        next.workers = kNewWorkers;
    next.batch = nextMultiple(std::max(next.batch, kMinBatch), stagesOf(next)->microBatches);
    next.split = IidSplit{};
    next.compression = NoCompression{};
    chooseBalancedModel(before, next);
    letComputeDominate(before, next);
    addPassOverhead(before, next);
}

/// Plain SGD has no state, so stage 1 would have nothing to shard.
void prepareZero(RunSpec& next) {
    const auto* sgd = std::get_if<SgdOptimizer>(&next.optimizer);
    if (sgd && sgd->momentum == 0) next.optimizer = AdamOptimizer{};
}

void prepareServing(const ResolvedRun& before, RunSpec& next) {
    constexpr double kLoad = 0.8;
    const auto capacity = mostPerSecond(before.with(next));
    if (next.runOn == RunOn::Virtual && capacity && std::isfinite(*capacity) && *capacity > 0)
        next.requests.perSecond = std::min(1e9, roundedDownToOneDigit(kLoad * *capacity));
}

/// A round of local training costs many steps, so the length of a run doesn't carry over.
void convertRunLength(const RunSpec& before, RunSpec& next) {
    const bool local = traitsOf(next).trainsLocally();
    if (const std::int64_t period = traitsOf(before.algorithm).stepsPerRound;
        period > 1 && next.stop.rounds) {
        next.stop.steps = std::min(*next.stop.rounds * period, RunLimits::steps);
        next.stop.rounds.reset();
    }
    if (serves(next) || local == traitsOf(before.algorithm).trainsLocally()) return;
    if (clientsOf(before) && clientsOf(next) && next.stop.accuracy) return;  // the rounds are only a limit
    if (local && next.stop.steps) {
        next.stop.steps.reset();
        next.stop.rounds = kNewRounds;
        next.evaluateEvery = 1;
    } else if (!local && next.stop.rounds) {
        next.stop.rounds.reset();
        next.stop.steps = kNewSteps;
        next.evaluateEvery = kNewEvaluateEvery;
    }
}

}  // namespace

Strategy strategyOf(const RunSpec& spec) {
    return serves(spec) ? Strategy::Serving : static_cast<Strategy>(spec.algorithm.index());
}

AlgorithmSpec algorithmFor(Strategy strategy, const RunSpec& now) {
    const auto index = static_cast<std::size_t>(strategy);
    if (strategy == Strategy::Serving || index == now.algorithm.index()) return now.algorithm;
    if (strategy == Strategy::LargeModel) return newLargeModelPlan();
    RunSpec next;
    next.algorithm = alternativeAt<AlgorithmSpec>(index);
    const bool keepsStages = stagesOf(now) && strategyOf(now) != Strategy::LargeModel;
    if (StagesSpec* stages = stagesOf(next))
        *stages = keepsStages ? *stagesOf(now) : StagesSpec{.microBatches = 8, .cut = CutBy::Time};
    if (ClientsSpec* clients = clientsOf(next))
        *clients = clientsOf(now) ? *clientsOf(now) : ClientsSpec{.clients = 20, .fraction = 0.2};
    if (auto* mesh = std::get_if<HybridAlgorithm>(&next.algorithm); mesh && now.workers % 4 == 0)
        mesh->data = std::max(mesh->data, now.workers / 4);
    return next.algorithm;
}

void applyStrategyDefaults(const ResolvedRun& before, RunSpec& next) {
    const Strategy strategy = strategyOf(next);
    if (strategy == strategyOf(before.spec())) return;
    if (!stagesOf(next) || strategy == Strategy::LargeModel) next.cluster.passOverheadMs.reset();
    if (strategy == Strategy::LargeModel) return enterLargeModel(next);
    if (strategyOf(before.spec()) == Strategy::LargeModel) {
        leaveLargeModel(next);
        RunSpec small = next;
        small.task = Task::Train;
        small.algorithm = AllReduceAlgorithm{};
        return applyStrategyDefaults(resolveRun(small), next);
    }
    if (next.workers == 1 && strategy != Strategy::Single) next.workers = kNewWorkers;
    convertRunLength(before.spec(), next);
    if (clientsOf(next) && !clientsOf(before.spec()) && before.data().clients > 0)
        next.split = std::holds_alternative<ColumnSplit>(next.split) ? next.split : ColumnSplit{};
    if (stagesOf(next)) preparePipeline(before, next);
    if (strategy == Strategy::Zero) prepareZero(next);
    if (strategy == Strategy::Serving) prepareServing(before, next);
}

RunSpec newExperiment() {
    RunSpec spec;
    spec.runOn = RunOn::Virtual;
    spec.workers = kNewWorkers;
    spec.model = MlpModel{.hidden = {64}};
    spec.cluster.deviceGflops = 1;  // compute and transfers both show on the timeline
    spec.cluster.compressionCost = 1;
    spec.stop.steps = kNewSteps;
    spec.evaluateEvery = kNewEvaluateEvery;
    return spec;
}

}  // namespace rondo::ui
