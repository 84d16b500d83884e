#include "engine/training/coordinator/member_periods.h"

#include <algorithm>
#include <vector>

#include "engine/base/text.h"
#include "engine/estimate/predict.h"
#include "engine/estimate/predict_delay.h"
#include "engine/results/fault_costs.h"
#include "engine/training/checkpoint/resume.h"

namespace rondo {

namespace {

constexpr std::int64_t kMinPeriodSteps = 3;
constexpr std::size_t kMaxDiagnosedPeriods = 3;

MeasuredInterval measuredIn(const MemberPeriod& period) {
    RunProgress progress;
    progress.worlds = {period.figures};
    const StepTimes times = stepTimes(progress);
    MeasuredInterval measured{.begin = secondsOf(times.began),
                              .seconds = secondsOf(times.ended - times.began),
                              .steps = period.endStep - period.firstStep};
    for (const auto& rank : period.figures.ranks) {
        double& computing = measured.computing.emplace_back();
        if (!rank) continue;
        for (std::size_t phase = 0; phase < kBuiltInPhases; ++phase)
            if (computesIn(static_cast<Phase>(phase))) computing += rank->phaseSeconds[phase];
        for (const FaultHappened& fault : rank->faults)
            if (fault.kind != FaultKind::Kill) measured.faults.push_back(fault);
    }
    return measured;
}

Prediction predictionFor(const ResolvedRun& run, const std::vector<std::int32_t>& numbers) {
    const RunSpec& spec = run.spec();
    Prediction prediction = predict(run);
    if (!workersOwnSamples(spec))
        prediction.delay = predictDelay(spec, run.model(), run.data().trainSamples.value(), {},
                                        prediction.steps, {.numbers = numbers});
    prediction.cores = sharedCores(spec);
    for (const std::int32_t number : numbers)
        prediction.machines.push_back("worker " + std::to_string(number));
    return prediction;
}

}  // namespace

std::optional<Bottleneck> diagnosePeriods(std::span<const MemberPeriod> periods, const DataFacts& data,
                                          const Report& report) {
    std::vector<std::pair<MeasuredInterval, const MemberPeriod*>> longest;
    for (const MemberPeriod& period : periods)
        if (MeasuredInterval measured = measuredIn(period);
            measured.steps >= kMinPeriodSteps && measured.seconds > 0)
            longest.emplace_back(std::move(measured), &period);
    std::ranges::stable_sort(longest, std::greater(), [](const auto& entry) { return entry.first.seconds; });
    longest.resize(std::min(longest.size(), kMaxDiagnosedPeriods));

    std::optional<Bottleneck> costliest;
    double mostLost = 0;
    for (auto& [measured, period] : longest) {
        RunSpec spec = period->spec;
        spec.faults.clear();
        const ResolvedRun run(spec, data);
        const std::vector<std::int32_t>& numbers = period->figures.numbers;
        measured.coreWait = report.coreWait;
        Bottleneck found =
            diagnose(run, predictionFor(run, numbers), measured, {}, timeSharesOf(spec, measured, {}),
                     period == &periods.back() && endedAsPlanned(report));
        const double lost = found.fraction * measured.seconds;
        // A cause in a short period does not explain the run.
        constexpr double kNotableLoss = 0.1;
        if (costliest && lost <= std::max(mostLost, kNotableLoss * report.seconds)) continue;
        if (found.rank)
            found.rank = *found.rank < spec.workers
                             ? numbers.at(static_cast<std::size_t>(*found.rank))
                             : static_cast<int>(report.phases.size()) - serversOf(spec);
        found.remark += std::string(found.remark.empty() ? "" : " ") + "This describes steps " +
                        std::to_string(period->firstStep + 1) + " to " + std::to_string(period->endStep) +
                        ", with " + counted(spec.workers, "worker") + '.';
        costliest = std::move(found);
        mostLost = lost;
    }
    return costliest;
}

}  // namespace rondo
