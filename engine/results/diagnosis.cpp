#include "engine/results/diagnosis.h"

#include <algorithm>
#include <cstdlib>
#include <string_view>
#include <utility>

#include "engine/base/platform/cores.h"
#include "engine/results/fault_costs.h"
#include "engine/results/serving_diagnosis.h"
#include "engine/results/training_diagnosis.h"

namespace rondo {

namespace {

Bottleneck diagnoseInterval(const RunSpec& spec, const Prediction& prediction,
                            const MeasuredInterval& measured, std::span<const TimeSplit> split,
                            const TimeShares& shares, std::optional<FaultCosts> replayed = {}) {
    if (serves(spec) && measured.seconds > 0) return diagnoseServing(spec, prediction, measured, {}, {});
    if (measured.steps <= 0 || !(measured.seconds > 0)) return {.cause = "No steps have been timed."};
    return diagnoseTraining(spec, prediction, measured, split, shares, std::move(replayed));
}

Bottleneck diagnoseReport(const Report& report, const Prediction& prediction, const ResolvedRun* run) {
    const MeasuredInterval measured = intervalOf(report);
    if (serves(report.spec) && report.seconds > 0)
        return diagnoseServing(report.spec, prediction, measured, report.serving.value_or(ServingFigures{}),
                               report.links);
    // Measured totals would make a straggler of each worker that outlived another.
    const bool losesWorker = std::ranges::count(report.faults, FaultKind::Kill, &FaultHappened::kind) > 0;
    if (losesWorker && report.spec.runOn != RunOn::Virtual && !traitsOf(report.spec).hasClients())
        return {.cause =
                    "A worker was killed, so the workers' times cover different steps and do not show a "
                    "bottleneck."};
    return diagnoseInterval(report.spec, prediction, measured, report.timeSplit, timeSharesOf(report),
                            run ? replayFaults(*run, measured, endedAsPlanned(report)) : std::nullopt);
}

}  // namespace

bool endedAsPlanned(const Report& report) {
    return report.status == RunState::Finished && !report.spec.stop.accuracy && !report.spec.stop.seconds;
}

Bottleneck diagnose(const RunSpec& spec, const Prediction& prediction, const MeasuredInterval& measured) {
    return diagnose(spec, prediction, measured, {}, timeSharesOf(spec, measured, {}));
}

Bottleneck diagnose(const RunSpec& spec, const Prediction& prediction, const MeasuredInterval& measured,
                    std::span<const TimeSplit> split, const TimeShares& shares) {
    return diagnoseInterval(spec, prediction, measured, split, shares);
}

Bottleneck diagnose(const ResolvedRun& run, const Prediction& prediction, const MeasuredInterval& measured,
                    std::span<const TimeSplit> split, const TimeShares& shares, bool endsAsPlanned) {
    return diagnoseInterval(run.spec(), prediction, measured, split, shares,
                            replayFaults(run, measured, endsAsPlanned));
}

Bottleneck diagnose(const Report& report, const Prediction& prediction) {
    return diagnoseReport(report, prediction, nullptr);
}

Bottleneck diagnose(const ResolvedRun& run, const Prediction& prediction, const Report& report) {
    return diagnoseReport(report, prediction, &run);
}

std::optional<std::int64_t> sharedCores(const RunSpec& spec) {
    if (spec.runOn == RunOn::Virtual || spec.runOn == RunOn::Lab) return std::nullopt;
    if (spec.runOn == RunOn::Gloo) {
        // A launcher such as torchrun may have spread the ranks over several machines.
        const char *world = std::getenv("WORLD_SIZE"), *local = std::getenv("LOCAL_WORLD_SIZE");
        if (world && (!local || std::string_view(local) != world)) return std::nullopt;
    }
    return platform::usableCores();
}

}  // namespace rondo
