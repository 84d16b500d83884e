#include "engine/planner/calibration.h"

#include <algorithm>
#include <array>
#include <cmath>

#include "engine/base/format_text.h"

namespace rondo {

LargeRun largeRunOf(const MeasuredRun& measured) {
    return largeRunOf(measured.request, valueOrThrow(planTraining(measured.request, {})).plans.front().plan);
}

namespace {

double errorWith(LargeRun run, double seconds, const GpuEfficiency& efficiency) {
    run.gpu.efficiency = efficiency;
    return estimatePlan(run).stepSeconds() / seconds - 1;
}

}  // namespace

double relativeError(const MeasuredRun& measured, const GpuEfficiency& efficiency) {
    return errorWith(largeRunOf(measured), measured.seconds, efficiency);
}

ErrorSummary summariseErrors(const std::function<bool(const MeasuredRun&)>& includes) {
    // The window asks after every edit.
    static const std::vector<double> errors = [] {
        std::vector<double> all;
        all.reserve(measuredRuns().size());
        for (const MeasuredRun& run : measuredRuns())
            all.push_back(relativeError(run, gpuOf(run.request.gpu).efficiency));
        return all;
    }();
    ErrorSummary summary;
    for (std::size_t i = 0; i < errors.size(); ++i) {
        if (!includes(measuredRuns()[i])) continue;
        const double error = errors[i];
        summary.mean += (std::abs(error) - summary.mean) / static_cast<double>(++summary.runs);
        summary.lowest = std::min(summary.lowest, error);
        summary.highest = std::max(summary.highest, error);
    }
    return summary;
}

PlannedRunKind runKindOf(const PlanRequest& request) {
    constexpr std::int64_t kMinLongSequence = 16'384, kMinLargeModel = 6'000'000'000;
    if (request.loraRank) return PlannedRunKind::Lora;
    if (request.model.hasExperts()) return PlannedRunKind::Experts;
    if (request.model.sequence >= kMinLongSequence) return PlannedRunKind::LongContext;
    return request.model.parameters() < kMinLargeModel ? PlannedRunKind::SmallDense : PlannedRunKind::Dense;
}

std::string runKindText(PlannedRunKind kind) {
    constexpr std::array kTexts{"runs with LoRA", "runs with experts", "dense runs with long sequences",
                                "dense runs below 6B parameters", "dense runs from 6B parameters"};
    return kTexts.at(static_cast<std::size_t>(kind));
}

std::string accuracyText(const PlanRequest& request) {
    if (request.weightBits < 16 || request.offload)
        return std::string("No measurement supports the times with ") +
               (request.offload ? "offloading" : "quantised weights") + ", so they may be far too short.";
    const PlannedRunKind kind = runKindOf(request);
    const ErrorSummary errors = summariseErrors(
        [kind](const MeasuredRun& run) { return !run.outdated && runKindOf(run.request) == kind; });
    std::string text = formatText(
        "On {} published {}, the estimated step is from {:.0f}% too short to {:.0f}% too long.",
        static_cast<int>(errors.runs), runKindText(kind), -100 * errors.lowest, 100 * errors.highest);
    if (!gpuOf(request.gpu).fitted) text += " None of them used this GPU.";
    if (request.optimizerBits == 8) text += " No measurement supports the time of the 8-bit optimiser.";
    if (kind == PlannedRunKind::SmallDense && request.devices > request.gpu.perMachine)
        text += " Small models on large clusters can be several times slower.";
    return text;
}

GpuEfficiency fitEfficiency(std::span<const MeasuredRun> runs, GpuEfficiency start,
                            std::span<const EfficiencyConstant> constants) {
    std::vector<std::pair<LargeRun, double>> fitted;
    for (const MeasuredRun& run : runs)
        if (run.fitted) fitted.emplace_back(largeRunOf(run), run.seconds);
    const bool fitsTuned = std::ranges::count(constants, &GpuEfficiency::tunedMatmul) > 0;
    const auto completed = [&](GpuEfficiency efficiency) {
        if (!fitsTuned) efficiency.tunedMatmul = efficiency.matmul;
        return efficiency;
    };
    const auto squaredError = [&](const GpuEfficiency& efficiency) {
        double sum = 0;
        for (const auto& [run, seconds] : fitted) {
            const double error = errorWith(run, seconds, completed(efficiency));
            sum += error * error;
        }
        return sum;
    };
    // A compass search: it scales one constant at a time, and halves the step when no change helps.
    GpuEfficiency best = start;
    double least = squaredError(best);
    for (double step = 0.1; step > 1e-4;) {
        const double before = least;
        for (const EfficiencyConstant constant : constants)
            for (const double factor : {1 + step, 1 - step}) {
                GpuEfficiency tried = best;
                tried.*constant *= factor;
                if (const double error = squaredError(tried); error < least) {
                    least = error;
                    best = tried;
                }
            }
        if (least == before) step /= 2;
    }
    return completed(best);
}

}  // namespace rondo
