#include "ui/run/settings/this_pc.h"

#include <QString>
#include <algorithm>
#include <cmath>
#include <optional>

#include "engine/results/step_preview.h"
#include "engine/settings/validate.h"

namespace rondo::ui {

namespace {

constexpr double kWatchedSeconds = 20, kMinWatchedSeconds = 12, kMaxWatchedSeconds = 35;
constexpr double kMinWatchedStep = 0.2, kMaxWatchedStep = 1;
/// What several processes on a laptop still keep up with.
constexpr double kMaxPacedGflops = 2, kMaxShapedGbitPerS = 1;

double withDigits(double value, int digits) {
    return QString::number(value, 'g', digits).toDouble();
}

/// The smallest of 1, 2, 5, 10, 20 … and of 0.5, 0.2, 0.1 … that is at least `value`.
double roundFactorFrom(double value) {
    const double decade = std::pow(10, std::floor(std::log10(value)));
    for (const double digit : {1, 2, 5})
        if (digit * decade >= 0.999 * value) return digit * decade;
    return 10 * decade;
}

/// Multiplies every time of the cluster and its faults by `factor`, so the timeline keeps its proportions.
void stretchTime(RunSpec& spec, double factor) {
    const auto scale = [](double by, auto&... values) {
        const auto one = [by](auto& value) {
            if constexpr (std::is_same_v<decltype(value), double&>)
                value = withDigits(value * by, 3);
            else if (value)
                value = withDigits(*value * by, 3);
        };
        (one(values), ...);
    };
    ClusterSpec& cluster = spec.cluster;
    const auto scaleLink = [&](auto& link) {
        scale(factor, link.latencyUs);
        scale(1 / factor, link.gbitPerS);
        if constexpr (requires { link.downGbitPerS; }) scale(1 / factor, link.downGbitPerS);
    };
    TimesSpec& times = cluster.times;
    if ((!times.ofStages() && times.layers.empty()) || chargesCompression(spec))
        scale(1 / factor, cluster.deviceGflops);
    scale(factor, times.forwardMs, times.backwardInputMs, times.backwardWeightMs, times.updateMs,
          times.messageMs, cluster.passOverheadMs, spec.stop.seconds);
    for (LayerTimesSpec& layer : times.layers)
        scale(factor, layer.forwardMs, layer.backwardInputMs, layer.backwardWeightMs);
    for (FaultSpec& fault : spec.faults) scale(factor, fault.atSecond, fault.forSeconds);
    if (times.messageMs) return;
    scaleLink(cluster.link);
    scale(factor, cluster.link.jitterUs);
    scale(1 / factor, cluster.link.secondGbitPerS);
    scaleLink(cluster.serverLink);
    if (cluster.groups.size > 0) scaleLink(cluster.groups);
    for (WorkerOverride& own : cluster.overrides) scaleLink(own);
}

/// The factor below which this PC could not keep up.
double minFactorFor(const ClusterSpec& cluster) {
    const bool fixedCompute = cluster.times.ofStages() || !cluster.times.layers.empty();
    return std::max(fixedCompute ? 0 : cluster.deviceGflops / kMaxPacedGflops,
                    cluster.times.messageMs ? 0 : cluster.link.gbitPerS / kMaxShapedGbitPerS);
}

struct PlannedLength {
    double stepSeconds = 0;
    std::optional<std::int64_t> steps;
};

std::optional<PlannedLength> plannedLengthOf(const ResolvedRun& run) {
    // Equal shards are close enough, and need no data.
    RunSpec even = asSimulation(run.spec());
    even.split = IidSplit{};
    even.quantitySkew = 0;
    even.faults.clear();
    even.stop.accuracy = even.stop.seconds = std::nullopt;
    if (!even.stop.steps && !even.stop.epochs && !even.stop.rounds) even.stop.steps = 100;
    try {
        const Prediction prediction = previewPrediction(run.with(even));
        std::optional<double> step = prediction.stepSeconds;
        if (prediction.seconds && prediction.steps > 0)
            step = *prediction.seconds / static_cast<double>(*prediction.steps);
        if (!step || !(*step > 0) || !std::isfinite(*step)) return std::nullopt;
        return PlannedLength{*step, prediction.steps};
    } catch (const std::runtime_error&) {
        return std::nullopt;  // the model does not fit the data, which the form reports
    }
}

void fitLength(RunSpec& spec, double stepSeconds) {
    constexpr std::int64_t kMinSteps = 10, kMinEvaluations = 5;
    const std::int64_t period = traitsOf(spec).stepsPerRound;
    std::int64_t steps =
        std::max<std::int64_t>(kMinSteps, std::llround(withDigits(kWatchedSeconds / stepSeconds, 1)));
    steps = (steps + period - 1) / period * period;
    spec.stop = clientsOf(spec) ? StopSpec{.rounds = steps} : StopSpec{.steps = steps};
    if (spec.evaluateEvery > steps / kMinEvaluations)
        spec.evaluateEvery = std::max<std::int64_t>(1, steps / kMinEvaluations / period) * period;
}

}  // namespace

void slowDownOnThisPc(RunSpec& spec) {
    spec.runOn = RunOn::Processes;
    spec.cluster.paced = spec.cluster.shaped = !serves(spec);
}

void runAtFullSpeed(RunSpec& spec) {
    spec.cluster.paced = spec.cluster.shaped = false;
}

RunSpec fittedForWatching(const ResolvedRun& run) {
    RunSpec spec = run.spec();
    if (!spec.cluster.paced || !spec.cluster.shaped || !validate(run).empty()) return spec;
    const std::optional<PlannedLength> planned = plannedLengthOf(run);
    if (!planned) return spec;

    double step = planned->stepSeconds;
    const auto steps = static_cast<double>(planned->steps.value_or(100));
    const double minFactor = minFactorFor(spec.cluster);
    if (step < kMinWatchedStep / 2 || step > kMaxWatchedStep || minFactor > 1) {
        constexpr double kRoundingDown = 0.65;  // so that a factor is rounded to the nearest round one
        const double wanted =
            std::clamp(kWatchedSeconds / steps, kMinWatchedStep, kRoundingDown * kMaxWatchedStep);
        const double factor = roundFactorFrom(std::max(kRoundingDown * wanted / step, minFactor));
        stretchTime(spec, factor);
        step *= factor;
    }
    // Planned faults and other stop conditions depend on the length.
    const bool mayChangeLength = spec.faults.empty() && !spec.stop.accuracy && !spec.stop.seconds;
    if (mayChangeLength && (steps * step < kMinWatchedSeconds || steps * step > kMaxWatchedSeconds))
        fitLength(spec, step);
    return validate(run.with(spec)).empty() ? spec : run.spec();
}

}  // namespace rondo::ui
