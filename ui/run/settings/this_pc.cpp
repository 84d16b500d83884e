#include "ui/run/settings/this_pc.h"

#include <algorithm>
#include <cmath>

#include "engine/algorithms/run_size.h"
#include "engine/base/platform/cores.h"
#include "engine/preview/step_preview.h"
#include "engine/settings/validate.h"

namespace rondo::ui {

namespace {

/// The smallest of 1 to 5, 10, 20 … and of 0.5, 0.2, 0.1 … that is at least `value`, within the setting's
/// limits.
double roundFactorFrom(double value) {
    constexpr double kFractions[]{0.001, 0.002, 0.005, 0.01, 0.02, 0.05, 0.1, 0.2, 0.5}, kMaxFactor = 1e6;
    if (value <= 0.5) return *std::ranges::lower_bound(kFractions, value);
    const double decade = std::pow(10, std::floor(std::log10(std::max(1.0, value))));
    for (const double digit : {1, 2, 3, 4, 5})
        if (digit * decade >= value) return std::min(digit * decade, kMaxFactor);
    return std::min(10 * decade, kMaxFactor);
}

/// In the cluster's time, except for `cpuSeconds`.
struct PlannedTimes {
    double stepSeconds = 0;
    std::optional<double> seconds;
    double cpuSeconds = 0;  ///< of a step, on all ranks together
};

/// What a laptop's core manages, with a margin for the window.
double cpuSecondsOfStep(const ResolvedRun& run, const Prediction& prediction) {
    constexpr double kFlopsPerSecond = 10e9, kBytesPerSecond = 200e6, kMessagesPerSecond = 4000, kPasses = 3;
    const double samples = samplesPerStep(run.spec(), run.data().trainSamples);
    const double flops = run.spec().weights.modelled ? 0 : kPasses * samples * run.model().forwardFlops();
    const double bytes = run.spec().weights.modelled ? 0 : static_cast<double>(prediction.payloadPerStep());
    return flops / kFlopsPerSecond + bytes / kBytesPerSecond +
           static_cast<double>(prediction.messagesPerStep) / kMessagesPerSecond;
}

std::optional<PlannedTimes> plannedTimesOf(const ResolvedRun& run) {
    const RunSpec& spec = run.spec();
    if (!spec.cluster.paced || !spec.cluster.shaped || !validate(run).empty()) return std::nullopt;
    // Equal shards are close enough, and need no data.
    RunSpec even = asSimulation(spec);
    even.name.clear();
    even.split = IidSplit{};
    even.quantitySkew = 0;
    even.faults.clear();
    even.stop.accuracy = even.stop.seconds = std::nullopt;
    const bool hasLength = even.stop != StopSpec{};
    if (!hasLength) even.stop.steps = 100;
    try {
        const Prediction prediction = previewPrediction(run.with(even));
        const std::optional<double> step = meanStepSeconds(prediction);
        if (!step || !(*step > 0) || !std::isfinite(*step)) return std::nullopt;
        std::optional<double> seconds = hasLength ? prediction.seconds : std::nullopt;
        if (spec.stop.seconds) seconds = std::min(*spec.stop.seconds, seconds.value_or(*spec.stop.seconds));
        return PlannedTimes{*step, seconds, cpuSecondsOfStep(run, prediction)};
    } catch (const std::runtime_error&) {
        return std::nullopt;  // a step would outlast simulated time
    }
}

}  // namespace

void runAtFullSpeed(RunSpec& spec) {
    spec.cluster.paced = spec.cluster.shaped = false;
    spec.cluster.slowMotion = 1;
}

void followPlaceWithThreads(const RunSpec& before, RunSpec& next) {
    if (before.runOn == next.runOn && isSlowed(before) == isSlowed(next)) return;
    const bool isFullSpeed = next.runOn != RunOn::Virtual && !isSlowed(next);
    if (next.workerThreads.value_or(1) == 1)
        next.workerThreads = isFullSpeed ? std::nullopt : std::optional<std::int64_t>(1);
}

double slowMotionFor(const ResolvedRun& run) {
    constexpr double kMinWatchedSeconds = 12, kMinWatchedStep = 0.15, kSlowWatchedStep = 1.2;
    const std::optional<PlannedTimes> planned = plannedTimesOf(run);
    if (!planned) return 1;
    const double toFollow = kMinWatchedStep / planned->stepSeconds;
    // A short run goes more slowly, so that there is time to look at it.
    const double toLast = std::min(kSlowWatchedStep / planned->stepSeconds,
                                   planned->seconds ? kMinWatchedSeconds / *planned->seconds : 0);
    const auto cores =
        static_cast<double>(std::min<std::int64_t>(platform::usableCores(), run.spec().workers));
    const double toKeepUp = planned->cpuSeconds / cores / planned->stepSeconds;
    return roundFactorFrom(std::max({toFollow, toLast, toKeepUp}));
}

std::optional<ExpectedDuration> expectedDurationOf(const ResolvedRun& run) {
    const std::optional<PlannedTimes> planned = plannedTimesOf(run);
    if (!planned || !planned->seconds) return std::nullopt;
    return ExpectedDuration{*planned->seconds * slowMotionOf(run.spec()),
                            run.spec().stop.accuracy.has_value(), *planned->seconds / planned->stepSeconds};
}

std::optional<RunSpec> shortenedRun(RunSpec spec, const ExpectedDuration& duration) {
    constexpr double kSeconds = 30;
    constexpr std::int64_t kMinEvaluations = 5;
    const std::int64_t period = traitsOf(spec).stepsPerRound;
    const double now = static_cast<double>(stepLimitOf(spec).value_or(std::llround(duration.steps)));
    const double exact = std::max(1.0, std::min(now, duration.steps) * kSeconds / duration.seconds);
    const double unit = std::pow(10, std::floor(std::log10(exact)));
    const std::int64_t steps =
        std::max<std::int64_t>(1, std::llround(std::round(exact / unit) * unit) / period) * period;
    if (static_cast<double>(steps) >= now) return std::nullopt;
    spec.stop.steps = spec.stop.epochs = spec.stop.rounds = std::nullopt;
    (clientsOf(spec) ? spec.stop.rounds : spec.stop.steps) = steps;
    if (spec.evaluateEvery > steps / kMinEvaluations)
        spec.evaluateEvery = std::max<std::int64_t>(1, steps / kMinEvaluations / period) * period;
    return spec;
}

}  // namespace rondo::ui
