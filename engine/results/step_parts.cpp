#include "engine/results/step_parts.h"

#include <span>
#include <utility>
#include <vector>

#include "engine/base/json/json_fields.h"
#include "engine/comm/slow_start.h"
#include "engine/results/metrics.h"

namespace rondo {

namespace {

/// One worker's seconds in a step.
struct WorkerSeconds {
    double compute = 0;
    double transfer = 0;  ///< in which it only sends or receives
    double exchange = 0;  ///< in its collectives, pushes and pulls, with their waiting and their overlap
};

/// The compute time is that of the slowest worker that a step waits for. The communication time is that of
/// the worker that waits least for the others.
StepParts measuredStepParts(const RunSpec& spec, double stepSeconds, std::span<const WorkerSeconds> workers) {
    const AlgorithmTraits traits = traitsOf(spec);
    std::vector<WorkerSeconds> awaited(workers.begin(), workers.end());
    std::ranges::sort(awaited, {}, [](const WorkerSeconds& one) { return one.compute + one.transfer; });
    awaited.resize(
        static_cast<std::size_t>(std::max<std::int64_t>(1, std::ssize(awaited) - traits.backupWorkers)));
    const double compute = std::ranges::max(awaited, {}, &WorkerSeconds::compute).compute;
    // A worker that transfers for longer than the slowest one computes has the time for that.
    double communication = 0;
    for (const WorkerSeconds& one : awaited)
        communication = std::max(communication, one.compute + one.transfer - compute);
    // The stages of a pipeline wait for each other even if messages take no time.
    if (meshOf(spec).pipeline == 1 && !traits.outside)
        communication =
            std::max(communication, std::ranges::min(awaited, {}, &WorkerSeconds::exchange).exchange);
    return {stepSeconds, std::min(compute, stepSeconds), std::min(communication, stepSeconds)};
}

/// The parts of a federated round are the means of the clients' tasks, which took `sum` together.
StepParts roundPartsOf(double roundSeconds, const WorkerSeconds& sum, std::int64_t tasks) {
    // With a buffer, a task spans several rounds.
    const double count = std::max(static_cast<double>(tasks), (sum.compute + sum.transfer) / roundSeconds);
    return {roundSeconds, sum.compute / count, sum.transfer / count};
}

/// A run's mean step has smaller batches than the account's steady one, and the first steps' slow start.
std::optional<StepParts> accountedParts(const Report& report, double meanStep) {
    constexpr double kMaxRatio = 1.25;
    if (report.spec.runOn != RunOn::Virtual || !report.faults.empty() || report.signs.resumedWithChanges)
        return std::nullopt;
    StepAccount account;
    Problems problems;
    JsonFieldReader(report.predicted, "predicted", problems).optional("account", account);
    if (!problems.empty() || account.empty()) return std::nullopt;
    const StepParts parts = stepPartsOf(account);
    if (meanStep > parts.step && hasLongPaths(report.spec.cluster))
        return StepParts{meanStep, parts.compute, parts.communication + meanStep - parts.step};
    const double scale = meanStep / parts.step;
    if (!(scale < kMaxRatio && scale > 1 / kMaxRatio)) return std::nullopt;
    return StepParts{meanStep, scale * parts.compute, scale * parts.communication};
}

}  // namespace

StepParts stepPartsOf(const StepAccount& account) {
    StepParts parts{secondsIn(account)};
    for (const AccountEntry& entry : account) {
        if (isComputing(entry.kind)) parts.compute += entry.seconds;
        if (isCommunication(entry.kind)) parts.communication += entry.seconds;
    }
    return parts;
}

std::optional<StepParts> stepPartsOf(const Report& report) {
    const auto seconds = infoOf(Metric::StepSeconds).measured(report);
    const std::ptrdiff_t workers = std::ssize(report.timeSplit) - serversOf(report.spec);
    if (!(seconds > 0) || !(report.seconds > 0) || workers < 1) return std::nullopt;
    if (const auto accounted = accountedParts(report, *seconds)) return accounted;
    const double steps = report.seconds / *seconds;
    std::vector<WorkerSeconds> all;
    WorkerSeconds sum;
    for (std::size_t rank = 0; std::cmp_less(rank, workers); ++rank) {
        const TimeSplit& split = report.timeSplit[rank];
        sum = {sum.compute + split.compute, sum.transfer + split.transfer};
        const bool exchanges =
            rank < report.phases.size() && report.phases[rank].contains(Phase::Synchronise);
        const double exchange = exchanges ? report.phases[rank].at(Phase::Synchronise) : 0;
        all.push_back({split.compute / steps, split.transfer / steps, exchange / steps});
    }
    if (!traitsOf(report.spec).hasClients()) return measuredStepParts(report.spec, *seconds, all);
    std::int64_t tasks = 0;
    for (const ClientFigures& client : report.clients) tasks += client.rounds;
    return tasks > 0 ? std::optional(roundPartsOf(*seconds, sum, tasks)) : std::nullopt;
}

}  // namespace rondo
