#include "engine/estimate/predict.h"

#include <algorithm>
#include <cmath>
#include <limits>
#include <numeric>

#include "engine/algorithms/compression/compression_cost.h"
#include "engine/algorithms/federated/client_faults.h"
#include "engine/algorithms/federated/privacy_guarantee.h"
#include "engine/algorithms/graph.h"
#include "engine/algorithms/planned_steps.h"
#include "engine/algorithms/robustness_theory.h"
#include "engine/algorithms/updates/private_round.h"
#include "engine/algorithms/visible_updates.h"
#include "engine/base/functions.h"
#include "engine/base/json/json_fields.h"
#include "engine/comm/cluster_links.h"
#include "engine/comm/slow_start.h"
#include "engine/data/batches/batch_plan.h"
#include "engine/data/sources/data_files.h"
#include "engine/estimate/dry_run.h"
#include "engine/estimate/memory/memory_ledger.h"
#include "engine/estimate/predict_large_model.h"
#include "engine/estimate/predict_parts.h"
#include "engine/estimate/predict_quickly.h"
#include "engine/estimate/predict_rounds.h"
#include "engine/estimate/step_cost.h"
#include "engine/estimate/warm_up.h"
#include "engine/estimate/zero_cost.h"
#include "engine/model/accumulation.h"
#include "engine/model/cost_model.h"
#include "engine/model/running_statistics.h"
#include "engine/serving/queue_theory.h"
#include "engine/spec/sites.h"

namespace rondo {

namespace {

std::int64_t globalBatch(const RunSpec& spec) {
    return meshOf(spec).data * spec.batch;
}

std::int64_t stepsPerEpoch(const RunSpec& spec, std::int64_t trainSamples) {
    const std::int64_t global = globalBatch(spec);
    return (trainSamples + global - 1) / global;
}

/// Predicts the seconds of one step in virtual time.
class StepModel {
  public:
    StepModel(const RunSpec& spec, const ModelPlan& model, std::span<const std::int64_t> amounts)
        : spec_(spec),
          amounts_(amounts),
          all_(std::accumulate(amounts.begin(), amounts.end(), 0.0)),
          costs_(spec, model),
          buckets_(planBuckets(model, spec.algorithm)),
          cost_(traits_.sharding ? zeroStepCost(spec, model)
                                 : stepCostOf(spec, buckets_, RunningStatistics(model))) {}

    std::span<const BucketRange> buckets() const { return buckets_; }
    const StepCost& cost() const { return cost_; }
    /// The mean over the steps, if only some of them synchronise.
    double exchange() const {
        return std::accumulate(cost_.seconds.begin(), cost_.seconds.end(), 0.0) / period_;
    }
    double start() const {
        if (traits_.servers == 0) return 0;
        // A server that is busy all the time first waits for the first push, and then spends 1/N of a step on
        // each.
        const double alone = compute(spec_.workers * spec_.batch) + exchange(), least = leastStep();
        return cost_.firstStepSeconds +
               (least > alone ? alone - least / static_cast<double>(spec_.workers) : 0);
    }
    double compute(std::int64_t globalSamples) const {
        std::vector<double> seconds;
        forEachRank(globalSamples, [&](Rank rank, std::int64_t samples) {
            double sum = secondsOf(costs_.forward(rank, samples)) + compression(rank);
            for (const LayerTimes& t : costs_.backward(rank, samples))
                sum += secondsOf(t.backwardInput + t.backwardWeight);
            seconds.push_back(sum + (traits_.servers > 0 ? 0.0 : update(rank)));
        });
        return awaited(std::move(seconds)) + (traits_.servers > 0 ? serverUpdate() : 0.0);
    }
    double step(std::int64_t globalSamples) const {
        if (traits_.servers > 0) {
            return std::max(compute(globalSamples) + exchange(), leastStep());
        }
        double slowestUpdate = 0, backwardEnd = 0;
        std::vector<double> ready(buckets_.size(), 0.0);  // by the slowest rank
        forEachRank(globalSamples, [&](Rank rank, std::int64_t samples) {
            slowestUpdate = std::max(slowestUpdate, compression(rank) + update(rank));
            double time = secondsOf(costs_.forward(rank, samples));
            const auto layers = costs_.backward(rank, samples);
            // Buckets become ready only during the backward pass of the last micro-batch.
            const Accumulation split(samples, spec_.accumulation);
            const auto lastPass = [&](const LayerTimes& t) {
                return split.partOf(t.backwardInput, split.last()) +
                       split.partOf(t.backwardWeight, split.last());
            };
            for (const LayerTimes& t : layers)
                time += secondsOf(t.backwardInput + t.backwardWeight - lastPass(t));
            for (auto layer = static_cast<std::int32_t>(layers.size()) - 1; layer >= 0; --layer) {
                time += secondsOf(lastPass(layers[static_cast<std::size_t>(layer)]));
                for (std::size_t b = 0; b < buckets_.size(); ++b)
                    if (buckets_[b].completedBy == layer) ready[b] = std::max(ready[b], time);
            }
            backwardEnd = std::max(backwardEnd, time);
        });
        double end = 0;
        for (std::size_t b = 0; b < buckets_.size(); ++b)
            end = std::max(end, traits_.overlaps() ? ready[b] : backwardEnd) + cost_.seconds[b] / period_;
        return std::max(end, backwardEnd) + slowestUpdate;
    }

  private:
    /// The time that an asynchronous server needs for the pushes of all workers.
    double leastStep() const {
        return cost_.replySeconds ? static_cast<double>(spec_.workers) *
                                        (*cost_.replySeconds + updateShare() * serverUpdate())
                                  : 0;
    }
    double updateShare() const {
        const bool sharded = traits_.sharding && traits_.sharding->optimizer();
        return 1.0 / (sharded ? traits_.sharding->ranks : std::max(1, traits_.servers));
    }
    double update(Rank rank) const { return secondsOf(costs_.update(rank)) * updateShare(); }
    double compression(Rank rank) const { return secondsOf(costs_.compression(rank, cost_.codecFlops)); }
    double serverUpdate() const { return update(Rank{static_cast<std::int32_t>(spec_.workers)}); }
    /// The time of the slowest worker that a step waits for.
    double awaited(std::vector<double> seconds) const {
        std::sort(seconds.begin(), seconds.end());
        return seconds[seconds.size() - 1 - static_cast<std::size_t>(traits_.backupWorkers)];
    }
    void forEachRank(std::int64_t globalSamples, auto&& body) const {
        for (int r = 0; r < spec_.workers; ++r) {
            if (!amounts_.empty()) {
                const auto own = static_cast<double>(amounts_[static_cast<std::size_t>(r)]);
                body(Rank{r}, std::llround(static_cast<double>(globalSamples) * own / all_));
                continue;
            }
            body(Rank{r}, slices_(r, globalSamples));
        }
    }
    const RunSpec& spec_;
    const std::span<const std::int64_t> amounts_;  ///< samples of each worker; empty: all share the data
    const double all_;                             ///< the sum of amounts_
    const AlgorithmTraits traits_ = traitsOf(spec_);
    const double period_ = static_cast<double>(traits_.stepsPerRound);
    const SliceSizes slices_ = plannedSlices(spec_);
    CostModel costs_;
    std::vector<BucketRange> buckets_;
    StepCost cost_;
};

std::optional<std::int64_t> stepsOf(const RunSpec& spec, std::optional<std::int64_t> trainSamples) {
    return plannedSteps(spec, trainSamples, [&](std::int64_t epochs) -> std::optional<std::int64_t> {
        const std::int64_t perEpoch = stepsPerEpoch(spec, *trainSamples);
        return epochs > kMostSteps / perEpoch ? kMostSteps : epochs * perEpoch;
    });
}

bool closedFormIsExact(const RunSpec& spec, std::span<const std::int64_t> amounts) {
    const AlgorithmTraits traits = traitsOf(spec);
    const bool ring =
        traits.collective == Collective::Ring && std::holds_alternative<NoCompression>(spec.compression);
    const ClusterSpec& cluster = spec.cluster;
    return traits.layout == RankLayout::Alone ||
           (ring && amounts.empty() && cluster.overrides.empty() && cluster.groups.size == 0 &&
            !sitesHaveEffect(spec) && cluster.link.jitterUs == 0 && !cluster.mediumGbitPerS &&
            !hasLongPaths(cluster));
}

/// The closed forms are not even an estimate if NICs differ, or if they leave out the sharing of a link.
bool needsDryRun(const RunSpec& spec) {
    return hasUnequalNics(spec.cluster) || !closedFormsAllowForSharing(spec);
}

/// Replaces the closed-form seconds, which assume that every NIC is as slow as the slowest one.
void predictByDryRun(Prediction& p, const RunSpec& spec, const ModelPlan& model,
                     std::optional<std::int64_t> trainSamples, std::span<const std::int64_t> amounts) {
    constexpr std::int64_t kSimulatedSteps = 64;
    DryRun dryRun(spec, model, trainSamples, amounts, p.steps, kSimulatedSteps);
    const auto estimate = dryRun.on(spec.cluster);
    if (estimate) {
        p.stepSeconds = estimate->stepSeconds;
        if (p.steps) p.seconds = *p.steps > 0 ? estimate->seconds : 0;
    }
    if (!needsDryRun(spec)) return;
    if (!estimate) {
        p.seconds = p.stepSeconds = p.collectiveSeconds = std::nullopt;
    } else if (p.collectiveSeconds) {
        ClusterSpec withoutComputation = spec.cluster;
        withoutComputation.times = {.forwardMs = 0};
        withoutComputation.compressionCost = 0;
        const auto exchange = dryRun.on(withoutComputation);
        p.collectiveSeconds = exchange ? std::optional(exchange->stepSeconds) : std::nullopt;
    }
}

/// The same from steps that the caller has simulated.
void extrapolate(Prediction& p, const RunSpec& spec, const std::optional<StepSeconds>& steps) {
    if (needsDryRun(spec)) p.seconds = p.stepSeconds = p.collectiveSeconds = std::nullopt;
    if (!steps) return;
    p.stepSeconds = steps->later;
    if (p.steps)
        p.seconds = *p.steps > 0 ? steps->first + static_cast<double>(*p.steps - 1) * steps->later : 0;
}

/// Turns the traffic of a synchronisation into the totals of the run and the mean of a step.
void spreadOverPeriod(Prediction& p, std::int64_t period) {
    if (p.steps) {
        const std::int64_t rounds = *p.steps / period;
        const auto fits = [&](std::int64_t each) {
            return rounds == 0 || each <= std::numeric_limits<std::int64_t>::max() / rounds;
        };
        if (fits(p.payloadPerStep()) && fits(p.messagesPerStep)) {
            p.totals = {p.sentPerStep, p.messagesPerStep * rounds};
            for (std::int64_t& sent : p.totals->sent) sent *= rounds;
        }
    }
    for (std::int64_t& sent : p.sentPerStep) sent /= period;
    p.messagesPerStep = (p.messagesPerStep + period - 1) / period;
}

/// With `given`, nothing is simulated here.
Prediction predictFrom(const RunSpec& spec, std::optional<std::int64_t> trainSamples,
                       const SampleShape& shape, std::span<const std::int64_t> amounts,
                       const std::optional<StepSeconds>* given = nullptr) {
    const AlgorithmTraits traits = traitsOf(spec);
    Prediction p = traits.represented ? predictLargeModel(spec) : Prediction{};
    p.memory = judgeMemory(spec, MemoryLedger({spec, {shape, trainSamples}}, amounts).ranks());
    if (traits.represented) return p;
    const ModelPlan model = planModel(spec, shape);
    if (!traits.trains) {
        const ServingTheory theory = predictServing(spec, model);
        p.parameters = model.parameters();
        p.seconds = theory.seconds;
        p.samplesPerSecond = theory.figures.answersPerSecond;
        p.serving = theory.figures;
        return p;
    }
    const StepModel step(spec, model, amounts);
    p.parameters = model.parameters();
    p.steps = stepsOf(spec, trainSamples);
    p.serverSees = describeVisibleUpdate(spec, {shape, trainSamples});
    p.sentPerStep = step.cost().bytesSent;
    p.messagesPerStep = step.cost().messages;
    if (traits.stepsPerRound > 1) spreadOverPeriod(p, traits.stepsPerRound);
    if (!std::holds_alternative<NoCompression>(spec.compression) && !traits.shardsModel()) {
        double encoded = 0;
        for (const BucketRange& bucket : step.buckets())
            encoded += static_cast<double>(encodedBytes(spec.compression, bucket));
        p.compressionRatio = static_cast<double>(model.trainedParameters()) * 4 / encoded;
    }
    if (traits.taskFailure) p.stepFailure = probabilityOfAny(spec.workers, *traits.taskFailure);
    if (const auto second = spec.cluster.link.secondGbitPerS)
        p.firstCardShare = spec.cluster.link.gbitPerS / (spec.cluster.link.gbitPerS + *second);
    p.secondEigenvalue = secondEigenvalueOf(spec);
    p.maxByzantine = predictRobustness(spec).maxByzantine;
    if (const auto privacy = accountantOf(spec); privacy && p.steps)
        p.epsilon = whyEpsilonIsVoid(spec).empty() ? privacy->after(*p.steps) : kUnboundedEpsilon;
    if (traits.shardsModel()) predictParts(p, spec, model, trainSamples);
    if (!hasModelledTimes(spec)) return p;
    if (traits.hasClients()) {
        if (given) extrapolate(p, spec, *given);
        if (given || !trainSamples) return p;
        p.stepSeconds = predictRoundSeconds(spec, model, *trainSamples, amounts, p.steps);
        if (p.stepSeconds && p.steps) p.seconds = static_cast<double>(*p.steps) * *p.stepSeconds;
        return p;
    }

    if (!traits.shardsModel()) p.collectiveSeconds = step.exchange();
    if (workersOwnSamples(spec) && amounts.empty()) return p;
    const std::vector<StepKind> kinds = stepKinds(spec, trainSamples, p.steps.value_or(0));
    if (!traits.shardsModel()) {
        const std::int64_t samples = std::min(globalBatch(spec), trainSamples.value_or(globalBatch(spec)));
        p.computeSeconds = step.compute(samples);
        p.stepSeconds = step.step(samples);
        // Steps after the last synchronisation send nothing.
        if (p.steps)
            p.seconds = step.start() - static_cast<double>(*p.steps % traits.stepsPerRound) * step.exchange();
        for (const StepKind& kind : kinds)
            *p.seconds += static_cast<double>(kind.steps) * step.step(kind.samples);
    }
    if (!closedFormIsExact(spec, amounts)) {
        if (given)
            extrapolate(p, spec, *given);
        else
            predictByDryRun(p, spec, model, trainSamples, amounts);
    }
    // If workers don't wait for each other, the run as a whole has no steps.
    if (!traits.lockStep()) p.stepSeconds.reset();
    if (p.seconds && *p.seconds > 0 && std::isfinite(*p.seconds)) {
        double samples = 0;
        for (const StepKind& kind : kinds) samples += static_cast<double>(kind.steps * kind.samples);
        p.samplesPerSecond = samples / *p.seconds;
    }
    return p;
}

/// The seconds are those of all planned steps without faults. Says in which direction the run may differ, and
/// withdraws them if it may differ in both.
Prediction withBound(Prediction p, const RunSpec& spec) {
    const AlgorithmTraits traits = traitsOf(spec);
    if (!p.seconds || !traits.trains) return p;
    const bool mayBeDelayed = !spec.faults.empty() || traits.taskFailure.value_or(0) > 0;
    const bool mayEndEarly = spec.stop.accuracy || (spec.stop.seconds && *spec.stop.seconds < *p.seconds) ||
                             (traits.hasClients() && !faultsOnlyDelay(spec)) ||
                             std::ranges::any_of(spec.faults, [](const FaultSpec& fault) {
                                 return fault.kind == FaultKind::Kill;
                             });
    if (mayBeDelayed && mayEndEarly)
        p.seconds.reset();
    else if (mayBeDelayed || mayEndEarly)
        p.secondsBound = mayBeDelayed ? "lower" : "upper";
    return p;
}

}  // namespace

double probabilityOfAny(std::int64_t count, double each) {
    return -std::expm1(static_cast<double>(count) * std::log1p(-each));
}

std::int64_t Prediction::payloadPerStep() const {
    return std::accumulate(sentPerStep.begin(), sentPerStep.end(), std::int64_t{0});
}

Prediction predict(const RunSpec& spec, std::int64_t trainSamples, const SampleShape& shape,
                   std::span<const std::int64_t> amounts) {
    if (!amounts.empty() && !traitsOf(spec).hasClients())
        trainSamples = std::accumulate(amounts.begin(), amounts.end(), std::int64_t{0});
    return withBound(
        withWarmUp(predictFrom(spec, trainSamples, shape, amounts), spec, trainSamples, shape, amounts),
        spec);
}

namespace {
/// The number of samples of each worker, if the settings determine it: equal shards, or equally many of each
/// digit.
std::vector<std::int64_t> knownAmounts(const RunSpec& spec, std::int64_t samples, std::int64_t classes) {
    if (!workersOwnSamples(spec) || spec.quantitySkew > 0 || !spec.missingParts.empty()) return {};
    if (const auto* labels = std::get_if<LabelsSplit>(&spec.split)) {
        const std::int64_t dealt = spec.workers * labels->perWorker;
        if (!std::holds_alternative<DigitsData>(spec.data) || samples % classes != 0) return {};
        if (dealt > classes && dealt % classes != 0) return {};
        samples = samples / classes * std::min(dealt, classes);
    } else if (!std::holds_alternative<ShardsSplit>(spec.split)) {
        return {};
    }
    std::vector<std::int64_t> amounts;
    for (std::int64_t worker = 0; worker < spec.workers; ++worker)
        amounts.push_back(samples / spec.workers + (worker < samples % spec.workers ? 1 : 0));
    return amounts;
}
/// The training samples, as far as the settings determine them.
struct KnownSamples {
    std::optional<std::int64_t> total;
    std::vector<std::int64_t> amounts = {};  ///< by worker
};

KnownSamples knownSamples(const ResolvedRun& run) {
    const RunSpec& spec = run.spec();
    const auto samples = run.data().trainSamples;
    const std::int64_t classes = run.data().shape.labels();
    if (samples)
        if (auto amounts = knownAmounts(spec, *samples, classes); !amounts.empty()) {
            const std::int64_t total = std::accumulate(amounts.begin(), amounts.end(), std::int64_t{0});
            return {total, std::move(amounts)};
        }
    // Some samples may belong to no worker.
    const auto* labels = std::get_if<LabelsSplit>(&spec.split);
    const bool some = labels && spec.workers * labels->perWorker < classes;
    if (workersOwnSamples(spec) && (some || !spec.missingParts.empty())) return {};
    return {samples};
}

}  // namespace

Prediction predict(const RunSpec& spec) {
    return predict(resolveRun(spec));
}

Prediction predict(const ResolvedRun& run) {
    const RunSpec& spec = run.spec();
    const SampleShape& shape = run.data().shape;
    const KnownSamples known = knownSamples(run);
    return known.total ? predict(spec, *known.total, shape, known.amounts)
                       : withBound(predictFrom(spec, std::nullopt, shape, {}), spec);
}

Prediction predictQuickly(const ResolvedRun& run, std::optional<StepSeconds> steps) {
    const RunSpec& spec = run.spec();
    const KnownSamples known = knownSamples(run);
    Prediction p = predictFrom(spec, known.total, run.data().shape, known.amounts, &steps);
    if (const auto* dgc = std::get_if<DgcCompression>(&spec.compression); dgc && dgc->warmupEpochs > 0)
        p.seconds = p.samplesPerSecond = std::nullopt;
    return withBound(std::move(p), spec);
}

namespace {
/// `each` · `times`, exact if it fits in 64 bits.
boost::json::value total(std::int64_t each, std::int64_t times) {
    std::int64_t product = 0;
    if (__builtin_mul_overflow(each, times, &product))
        return static_cast<double>(each) * static_cast<double>(times);
    return product;
}
}  // namespace

boost::json::object toJson(const Prediction& p) {
    boost::json::object json;
    JsonFieldWriter writer(json);
    Prediction::fields(writer, p);
    if (p.parts) Prediction::Parts::fields(writer, *p.parts);
    if (p.serving) {
        ServingFigures::fields(writer, *p.serving);
        return json;
    }
    json["payload_bytes_per_step"] = p.payloadPerStep();
    json["messages_per_step"] = p.messagesPerStep;
    if (const auto& totals = p.totals) {
        boost::json::array perRank;
        for (std::size_t r = 0; r < totals->sent.size(); ++r)
            perRank.push_back({{"rank", r}, {"sent", totals->sent[r]}});
        json["traffic"] = {
            {"payload_bytes", std::accumulate(totals->sent.begin(), totals->sent.end(), std::int64_t{0})},
            {"messages", totals->messages},
            {"per_rank", std::move(perRank)}};
    } else if (p.steps) {
        boost::json::array perRank;
        for (std::size_t r = 0; r < p.sentPerStep.size(); ++r)
            perRank.push_back({{"rank", r}, {"sent", total(p.sentPerStep[r], *p.steps)}});
        json["traffic"] = {{"payload_bytes", total(p.payloadPerStep(), *p.steps)},
                           {"messages", total(p.messagesPerStep, *p.steps)},
                           {"per_rank", std::move(perRank)}};
    }
    return json;
}

}  // namespace rondo
