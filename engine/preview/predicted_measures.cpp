#include "engine/preview/predicted_measures.h"

#include <algorithm>
#include <array>

#include "engine/account/step_work.h"
#include "engine/estimate/run_replay.h"
#include "engine/preview/step_preview.h"
#include "engine/results/step_parts.h"
#include "engine/spec/sites.h"

namespace rondo {

namespace {

/// If an epoch's last batch cannot be divided evenly, the next step hides part of one sample's time. That
/// matters only if a worker has few samples.
bool hasShortUnevenEpochs(const ResolvedRun& run) {
    constexpr std::int64_t kManySamples = 1000;
    const std::int64_t samples = run.data().trainSamples.value_or(0), workers = run.spec().workers;
    return samples % workers != 0 && samples < kManySamples * workers;
}

}  // namespace

std::optional<double> predictedMeasure(const ResolvedRun& run, Metric metric) try {
    const Prediction prediction = previewPrediction(run);
    if (metric == Metric::StepSeconds) return meanStepSeconds(prediction);
    if (metric == Metric::Bubble) return previewVerdict(run).shares.bubble;
    if (metric != Metric::ComputeSeconds && metric != Metric::CommunicationSeconds)
        return MetricValues::predictedBy(prediction)[metric];
    // The preview of a very large cluster leaves the account out.
    const StepAccount account = prediction.account.empty()
                                    ? predictedWork(run, prediction).value_or(StepWork()).account
                                    : prediction.account;
    if (account.empty()) return std::nullopt;
    const StepParts parts = stepPartsOf(account);
    return metric == Metric::ComputeSeconds ? parts.compute : parts.communication;
} catch (const std::runtime_error&) {  // the model does not fit its data
    return std::nullopt;
}

std::optional<RunOutcome> exactOutcome(const ResolvedRun& run, std::span<const Metric> measures) try {
    const RunSpec& spec = run.spec();
    const AlgorithmTraits traits = traitsOf(spec);
    const bool isSteady = traits.trains && !traits.represented && traits.lockStep() && traits.flushes &&
                          traits.servers == 0 && !traits.hasClients() && !traits.taskFailure &&
                          traits.stepsPerRound == 1 && !workersOwnSamples(spec);
    const bool isUndisturbed = spec.faults.empty() && !spec.stop.accuracy && !spec.stop.seconds &&
                               spec.cluster.link.jitterUs == 0 && spec.batchSplit != BatchSplit::Speed &&
                               !std::holds_alternative<DgcCompression>(spec.compression);
    constexpr std::int64_t kMaxWorkers = 32;  // the rings of larger clusters are estimated
    constexpr std::array kExact{Metric::StepSeconds, Metric::Seconds, Metric::SamplesPerSecond};
    const auto isExact = [&](Metric metric) { return std::ranges::count(kExact, metric) > 0; };
    if (!isSteady || !isUndisturbed || spec.runOn != RunOn::Virtual || spec.workers > kMaxWorkers ||
        spec.cluster.memoryGb || measures.empty() || !std::ranges::all_of(measures, isExact))
        return std::nullopt;
    Prediction prediction = predict(run);
    if (hasShortUnevenEpochs(run) && prediction.steps && prediction.seconds && prediction.samplesPerSecond) {
        const double repeated = RunReplay(run, {.steps = *prediction.steps}).secondsWith(spec);
        *prediction.samplesPerSecond *= *prediction.seconds / repeated;
        prediction.seconds = repeated;
    }
    const MetricValues predicted = MetricValues::predictedBy(prediction);
    RunOutcome outcome{spec, {}};
    for (const Metric metric : kExact) outcome.metrics[metric] = predicted[metric];
    outcome.metrics[Metric::StepSeconds] = meanStepSeconds(prediction);
    if (!prediction.seconds ||
        !std::ranges::all_of(measures, [&](Metric one) { return predicted[one].has_value(); }))
        return std::nullopt;
    return outcome;
} catch (const std::runtime_error&) {  // the run will report it, or is too long to repeat
    return std::nullopt;
}

}  // namespace rondo
