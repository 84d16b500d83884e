#include "engine/results/time_shares.h"

#include <algorithm>
#include <numeric>

#include "engine/model/large/plan_estimate.h"
#include "engine/spec/split_learning.h"

namespace rondo {

namespace {

/// In such a run, a stage that transfers is only waiting for its neighbour's message. In other runs, most
/// transfers are collectives, which are an overhead of their own.
bool isPlainPipeline(const RunSpec& spec) {
    return meshOf(spec).pipeline == spec.workers && !traitsOf(spec).represented;
}

TimeShares plannedShares(const LargeRun& run) {
    const StepBreakdown time = estimatePlan(run).time;
    return {(time.compute + time.recompute + time.update) / time.seconds(),
            run.plan.pipeline > 1 ? std::optional(time.bubble / time.seconds()) : std::nullopt};
}

/// Times are rounded to nanoseconds, which must not turn "0%" into "<0.1%".
double withoutRoundingError(double fraction) {
    constexpr double kResolution = 1e-5;
    return fraction < kResolution ? 0 : fraction > 1 - kResolution ? 1 : fraction;
}

}  // namespace

bool computesIn(Phase phase) {
    return phase != Phase::Wait && phase != Phase::Synchronise && phase != Phase::Evaluate &&
           phase != Phase::Preprocess;
}

double idleFractionOf(const RunSpec& spec, const TimeSplit& stage) {
    const double idle = stage.waiting + (isPlainPipeline(spec) ? stage.transfer : 0);
    return idle > 0 ? withoutRoundingError(idle / (stage.compute + stage.transfer + stage.waiting)) : 0;
}

TimeShares timeSharesOf(const RunSpec& spec, const MeasuredInterval& measured,
                        std::span<const TimeSplit> split) {
    const AlgorithmTraits traits = traitsOf(spec);
    // The plan's breakdown is shown beside such a run, which only plays that plan.
    if (const auto large = largeRunOf(spec);
        large && spec.cluster.overrides.empty() && measured.faults.empty())
        return plannedShares(*large);
    const std::ptrdiff_t workers = std::ssize(measured.computing) - traits.servers;
    if (!traits.trains || traits.hasClients() || workers < 1 || !(measured.seconds > 0)) return {};
    const double computing =
        std::accumulate(measured.computing.begin(), measured.computing.begin() + workers, 0.0);
    if (computing <= 0) return {};

    const double compute = withoutRoundingError(computing / static_cast<double>(workers) / measured.seconds);
    if (traits.mesh.pipeline == 1 || isSplitLearning(spec)) return {compute};
    if (isPlainPipeline(spec)) return {compute, 1 - compute};
    if (split.empty()) return {compute};
    double idle = 0;
    for (const TimeSplit& stage : split) idle += idleFractionOf(spec, stage);
    return {compute, idle / static_cast<double>(split.size())};
}

TimeShares timeSharesOf(const Report& report) {
    return timeSharesOf(report.spec, intervalOf(report), report.timeSplit);
}

MeasuredInterval intervalOf(const Report& report) {
    MeasuredInterval measured{.seconds = report.seconds,
                              .steps = report.steps,
                              .faults = report.faults,
                              .coreWait = report.coreWait};
    for (const auto& phases : report.phases) {
        double& computing = measured.computing.emplace_back();
        for (const auto& [phase, seconds] : phases)
            if (computesIn(phase)) computing += seconds;
    }
    return measured;
}

}  // namespace rondo
