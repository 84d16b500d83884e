#include "engine/estimate/predict_parts.h"

#include <algorithm>

#include "engine/algorithms/compression/compression_cost.h"
#include "engine/algorithms/pipeline/schedule_stream.h"
#include "engine/algorithms/planned_steps.h"
#include "engine/algorithms/stage_clipping.h"
#include "engine/comm/collectives/collective_cost.h"
#include "engine/comm/network_terms.h"
#include "engine/estimate/stage_traffic.h"

namespace rondo {

namespace {

/// The number of steps to simulate. Very long schedules get fewer, limited by their passes, but at least two.
constexpr std::int64_t kPlayedSteps = 16, kPlayedPasses = 2'000'000;

std::int64_t playedSteps(const PipelineSchedule& schedule) {
    std::int64_t passes = 0;
    for (const auto& ops : schedule.stages) passes += static_cast<std::int64_t>(ops.size());
    return std::clamp<std::int64_t>(kPlayedPasses / std::max<std::int64_t>(1, passes), 2, kPlayedSteps);
}

/// Times of the passes, including sums over tensor ranks, and of the updates, including those over replicas.
StageTimes timesWithSums(const RunSpec& spec, const ModelPlan& model, const StageTraffic& traffic) {
    const StagePlan& plan = traffic.plan();
    StageTimes times = stageTimes(spec, model, plan);
    NetworkTerms network = networkTermsOf(spec.cluster, static_cast<int>(spec.workers));
    const auto ring = [&](std::int64_t elements, int ranks) {
        NetworkTerms group = network;
        group.ranks = ranks;
        return secondsOf(Collective::Ring, static_cast<double>(elements * 4), group);
    };
    const std::int64_t samples = spec.batch / plan.microBatches();
    for (std::size_t i = 0; i < times.parts.size(); ++i) {
        const PartSums& sums = traffic.ofPart(static_cast<int>(i)).sums;
        for (const std::int64_t elements : sums.forward)
            times.parts[i].forward += ring(elements * samples, plan.mesh.tensor);
        for (const std::int64_t elements : sums.backward)
            times.parts[i].backwardInput += ring(elements * samples, plan.mesh.tensor);
    }
    NetworkTerms replicas = network;
    replicas.ranks = plan.mesh.data;
    const CostModel costs(spec, model);
    for (std::size_t stage = 0; stage < times.updates.size(); ++stage) {
        const Rank rank = rankOf(plan.mesh, {0, static_cast<int>(stage), 0});
        for (const BucketRange& bucket : traffic.compressed(static_cast<int>(stage))) {
            const double flops = allReduceFlops(methodOf(spec.compression), bucket, plan.mesh.data).total();
            times.updates[stage] += compressedSeconds(spec.compression, bucket, replicas) +
                                    secondsOf(costs.compression(rank, flops));
        }
        for (const std::int64_t size : traffic.uncompressed(static_cast<int>(stage)))
            times.updates[stage] += ring(size, plan.mesh.data);
    }
    return times;
}

/// Of the gradients that the replicas exchange in the whole run, or in its first step if its length is
/// unknown.
double compressionRatioOf(const RunSpec& spec, const StageTraffic& traffic, std::vector<StepKind> kinds) {
    if (kinds.empty()) kinds.push_back({.steps = 1});
    double dense = 0, encoded = 0;
    for (const StepKind& kind : kinds)
        for (int stage = 0; stage < traffic.plan().mesh.pipeline; ++stage)
            for (const BucketRange& bucket :
                 traffic.compressed(stage, Step{static_cast<std::int32_t>(kind.first)})) {
                const auto steps = static_cast<double>(kind.steps);
                dense += steps * 4 * static_cast<double>(bucket.elements());
                encoded += steps * static_cast<double>(encodedBytes(spec.compression, bucket));
            }
    return dense / encoded;
}

/// Whether frozen stages fill a network card. They never wait for gradients, so what they send ahead delays
/// the messages of the others, which the simulation doesn't know.
bool frozenStagesFillACard(const RunSpec& spec, const StageTraffic& traffic, double stepSeconds) {
    const LinkTerms link = networkTermsOf(spec.cluster, static_cast<int>(spec.workers)).slowest();
    for (int part = 0; part < traffic.plan().scheduleAt(Step{0}).frozenParts; ++part) {
        const double bytes = 4.0 * static_cast<double>(spec.batch * traffic.ofPart(part).cutElements);
        if (link.seconds(2 * bytes) - link.seconds(bytes) > 0.1 * stepSeconds) return true;
    }
    return false;
}

std::int64_t bytesOfStep(const RunSpec& spec, const StageTraffic& traffic, Step step, Rank rank,
                         std::int64_t samples) {
    const MeshShape& mesh = traffic.plan().mesh;
    return traffic.bytesSent(step, rank, samples) +
           (spec.clipNorm ? clippingBytesSent(mesh, placeOf(mesh, rank)) : 0);
}

std::int64_t messagesOfStep(const RunSpec& spec, const StageTraffic& traffic, Step step) {
    return traffic.messages(step) + (spec.clipNorm ? clippingMessages(traffic.plan().mesh) : 0);
}

/// Empty if the totals don't fit in 64 bits.
std::optional<Prediction::Totals> totalsOf(const RunSpec& spec, const StageTraffic& traffic,
                                           std::span<const StepKind> kinds) {
    Prediction::Totals totals{std::vector<std::int64_t>(static_cast<std::size_t>(spec.workers))};
    const SliceSizes slices = plannedSlices(spec);
    double all = 0;
    const auto add = [&](std::int64_t& sum, std::int64_t each, std::int64_t steps) {
        all += static_cast<double>(each) * static_cast<double>(steps);
        if (all < 9e18) sum += each * steps;
    };
    for (const StepKind& kind : kinds) {
        const Step step{static_cast<std::int32_t>(kind.first)};
        add(totals.messages, messagesOfStep(spec, traffic, step), kind.steps);
        for (Rank rank{0}; rank.value < spec.workers; ++rank.value) {
            const std::int64_t samples = slices(placeOf(meshOf(spec), rank).data, kind.samples);
            add(totals.sent[rank.index()], bytesOfStep(spec, traffic, step, rank, samples), kind.steps);
        }
    }
    return all < 9e18 ? std::optional(std::move(totals)) : std::nullopt;
}

/// Plays the schedule with full batches.
void playParts(Prediction& p, const RunSpec& spec, const ModelPlan& model, const StageTraffic& traffic) {
    const StagePlan& plan = traffic.plan();
    auto& parts = p.parts.emplace();
    const PipelineSchedule& schedule = plan.scheduleAt(Step{0});
    parts.peakActivations = schedule.peakActivations();
    const std::int64_t most = playedSteps(schedule), steps = p.steps.value_or(most);
    for (int stage = 0; stage < plan.mesh.pipeline; ++stage)
        parts.weightVersions.push_back(weightVersions(schedule, stage, steps));
    if (!hasModelledTimes(spec)) return;

    const StageTimes times = timesWithSums(spec, model, traffic);
    const auto played = playSteps(schedule, times, static_cast<int>(std::min(steps, most)));
    if (!played) return;
    const auto& stages = played->whole.stages;
    const auto count = static_cast<double>(played->bubbles.size());
    // The time of one more step once the pipeline is full.
    const auto endOf = [&](std::size_t step) {
        double end = 0;
        for (std::size_t s = 0; s < stages.size(); ++s)
            for (const PipelineSpan& span : stages[s])
                if (static_cast<std::size_t>(span.op.microBatch / plan.microBatches()) == step)
                    end = std::max(end, span.end + times.updates[s]);
        return end;
    };
    const std::size_t last = played->bubbles.size() - 1;
    const double end = endOf(last);
    // In the last simulated step the pipeline may already drain.
    const std::size_t usual = last > 1 ? last - 1 : last;
    p.stepSeconds = usual > 0 ? endOf(usual) - endOf(usual - 1) : end;
    if (frozenStagesFillACard(spec, traffic, *p.stepSeconds)) {
        p.stepSeconds.reset();
        return;
    }
    double compute = 0;
    for (const double busy : played->whole.busy) compute = std::max(compute, busy / count);
    p.computeSeconds = compute;
    const bool freezes = plan.freezeAfter > 0 &&
                         plan.frozenAt(Step{static_cast<std::int32_t>(std::max<std::int64_t>(0, steps - 1))});
    // The simulation counts sums over ranks as computation, so the bubble is predicted only without them.
    // It also lacks the barrier of gradient clipping.
    if (plan.mesh.tensor == 1 && !freezes && !spec.clipNorm)
        parts.bubbleFraction =
            (played->meanBubble() * count + (static_cast<double>(steps) - count) * played->bubbles[usual]) /
            static_cast<double>(steps);
    if (!p.steps || freezes) return;
    p.seconds = end + (static_cast<double>(steps) - count) * *p.stepSeconds;
}

}  // namespace

void predictParts(Prediction& p, const RunSpec& spec, const ModelPlan& model,
                  std::optional<std::int64_t> trainSamples) {
    const StagePlan plan = planStages(spec, model);
    const StageTraffic traffic(plan, model, spec.compression);
    const SliceSizes slices = plannedSlices(spec);
    bool equalSlices = true;
    for (Rank rank{0}; rank.value < spec.workers; ++rank.value) {
        const std::int64_t samples = slices(placeOf(plan.mesh, rank).data, plan.mesh.data * spec.batch);
        equalSlices = equalSlices && samples == spec.batch;
        p.sentPerStep.push_back(bytesOfStep(spec, traffic, Step{0}, rank, samples));
    }
    p.messagesPerStep = messagesOfStep(spec, traffic, Step{0});
    playParts(p, spec, model, traffic);
    const std::vector<StepKind> kinds = stepKinds(spec, trainSamples, p.steps.value_or(0));
    if (traffic.compresses()) p.compressionRatio = compressionRatioOf(spec, traffic, kinds);
    if (!equalSlices) {  // the schedule was played with equal ones
        p.computeSeconds.reset();
        p.parts->bubbleFraction.reset();
    }
    const bool smallerBatches = std::ranges::any_of(
        kinds, [&](const StepKind& kind) { return kind.samples < spec.batch * meshOf(spec).data; });
    if (smallerBatches || kinds.size() > 1) p.totals = totalsOf(spec, traffic, kinds);
    if (!smallerBatches) return;
    p.seconds.reset();
    const TimesSpec& times = spec.cluster.times;
    const bool independentOfSize = (times.ofStages() || !times.layers.empty()) && times.messageMs &&
                                   !times.samples && spec.batchSplit == BatchSplit::Equal;
    if (independentOfSize) return;
    p.parts->bubbleFraction.reset();
    const bool hasNoFullBatch = trainSamples && *trainSamples < spec.batch * plan.mesh.data;
    if (hasNoFullBatch) p.computeSeconds.reset();
}

}  // namespace rondo
