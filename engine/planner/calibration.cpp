#include "engine/planner/calibration.h"

#include <algorithm>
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

ErrorSummary summariseErrors(bool (*includes)(const MeasuredRun&)) {
    ErrorSummary summary;
    for (const MeasuredRun& run : measuredRuns()) {
        if (!includes(run)) continue;
        const double error = relativeError(run, gpuOf(run.request.gpu).efficiency);
        summary.mean += (std::abs(error) - summary.mean) / static_cast<double>(++summary.runs);
        summary.lowest = std::min(summary.lowest, error);
        summary.highest = std::max(summary.highest, error);
    }
    return summary;
}

std::string accuracyText() {
    const ErrorSummary errors = summariseErrors([](const MeasuredRun& run) { return !run.fitted; });
    return formatText(
        "On %d published runs outside the fit, the step time is %.0f%% off on average, from %.0f%% too "
        "short to %.0f%% too long. Small models on large clusters can be several times slower than "
        "estimated.",
        static_cast<int>(errors.runs), 100 * errors.mean, -100 * errors.lowest, 100 * errors.highest);
}

GpuEfficiency fitEfficiency(std::span<const MeasuredRun> runs, GpuEfficiency start,
                            std::span<const EfficiencyConstant> constants) {
    std::vector<std::pair<LargeRun, double>> fitted;
    for (const MeasuredRun& run : runs)
        if (run.fitted) fitted.emplace_back(largeRunOf(run), run.seconds);
    const bool fitsTuned = std::ranges::count(constants, &GpuEfficiency::tunedMatmul) > 0;
    const auto completed = [&](GpuEfficiency efficiency) {
        if (fitsTuned) return efficiency;
        efficiency.tunedMatmul = efficiency.matmul;
        efficiency.tunedAttention = efficiency.attention;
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
