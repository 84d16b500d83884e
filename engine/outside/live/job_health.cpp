#include "engine/outside/live/job_health.h"

#include <algorithm>
#include <cmath>

#include "engine/base/quantity.h"
#include "engine/outside/live/whole_run.h"

namespace rondo::live {

namespace {

std::optional<double> lastLossOf(const Attempt& attempt, bool isOver) {
    const auto& steps = attempt.reference().steps;
    for (auto next = std::make_reverse_iterator(steps.upper_bound(attempt.steps)); next != steps.rend();
         ++next)
        if (const double loss = attempt.lossAt(next->first, isOver); !std::isnan(loss)) return loss;
    return std::nullopt;
}

/// A rank that was killed may not have written the steps that had a loss.
bool recordsNoLoss(const Attempt& attempt) {
    return std::ranges::all_of(attempt.ranks, [](const RankProcess* process) {
        return !(process->death && process->steps.empty()) &&
               std::ranges::all_of(process->steps,
                                   [](const auto& one) { return std::isnan(one.second.loss); });
    });
}

std::string divergenceNotice(const Attempt& attempt, bool isOver) {
    std::string notice = "The loss has diverged to infinity or NaN.";
    const auto& steps = attempt.reference().steps;
    for (auto next = std::make_reverse_iterator(steps.upper_bound(attempt.steps)); next != steps.rend();
         ++next)
        if (std::isfinite(attempt.lossAt(next->first, isOver)))
            return notice + " The last finite loss in the records is that of step " +
                   groupedDigits(attempt.numberOf(next->first)) + '.';
    return notice;
}

std::int64_t mostOnAnyRank(const Attempt& attempt, std::int64_t Heartbeat::*count) {
    std::int64_t most = 0;
    for (const RankProcess* process : attempt.ranks) most = std::max(most, process->beat.*count);
    return most;
}

/// A single overflow is normal in float16.
void judgeLoss(const Attempt& attempt, bool isOver, Report& report) {
    const auto hasDiverged = [&](std::int64_t step) { return std::isinf(attempt.lossAt(step, isOver)); };
    const std::int64_t unapplied = mostOnAnyRank(attempt, &Heartbeat::divergedLosses);
    report.trainLoss = unapplied > 1 ? HUGE_VAL : lastLossOf(attempt, isOver);
    report.signs.diverged = unapplied > 1 || (hasDiverged(attempt.steps) && hasDiverged(attempt.steps - 1));
    const auto earlier = std::ranges::count_if(attempt.reference().steps,
                                               [&](const auto& step) { return hasDiverged(step.first); });
    if (report.trainLoss == HUGE_VAL)
        report.notices.push_back(divergenceNotice(attempt, isOver));
    else if (earlier > 0)
        report.notices.push_back("A loss was infinite or NaN in " + groupedDigits(earlier) +
                                 " of the recorded steps.");
    if (unapplied > 1)
        report.notices.push_back(
            "At least " + groupedDigits(unapplied) +
            " backward passes have had such a loss, and no optimiser step has followed them.");
    if (report.steps > 1 && recordsNoLoss(attempt))
        report.notices.emplace_back(
            "Rondo could not read the loss, because backward() does not start from a plain scalar "
            "tensor. Report it with rondo.log(loss=…).");
}

std::string lengthText(Micros duration) {
    return quantityText(static_cast<double>(duration) / kSecond, Quantity::Time);
}

}  // namespace

void judgeLearning(const Attempt& attempt, bool isOver, Report& report) {
    constexpr std::int64_t kSkipsToFindScale = 16;  // from GradScaler's first scale down to 1
    constexpr std::int64_t kMinStepsAlone = 5;
    judgeLoss(attempt, isOver, report);
    const std::int64_t skipped = std::min(attempt.steps, mostOnAnyRank(attempt, &Heartbeat::skippedSteps));
    if (skipped > kSkipsToFindScale + attempt.steps / 100 || (isOver && 2 * skipped > attempt.steps))
        report.notices.push_back("GradScaler has skipped " + groupedDigits(skipped) + " of " +
                                 groupedDigits(attempt.steps) +
                                 " steps, because their gradients were infinite or NaN.");
    // A heartbeat may be older than the latest steps.
    const auto isAlone = [&](const RankProcess* process) {
        const RecordedStep* step = process->step(kMinStepsAlone);
        return process->beat.trainsAlone && step && step->end <= process->beat.at;
    };
    if (attempt.world() > 1 && !attempt.blindRank() && std::ranges::all_of(attempt.ranks, isAlone))
        report.notices.emplace_back(
            "The ranks take steps, but have not exchanged gradients or weights through torch.distributed, so "
            "each "
            "trains its own model. With DDP, call the wrapper instead of its module, and leave no_sync() "
            "before a step's last forward pass.");
}

void noteTimeOutsideSteps(const JobRecords& records, const Attempt& attempt, Report& report) {
    constexpr Micros kMinLength = 5 * kSecond, kUsualImport = 30 * kSecond;
    const RankProcess& first = attempt.reference();
    const RecordedStep* warm = first.step(kWarmUpSteps);
    const auto typical = static_cast<Micros>(medianStepSeconds(attempt) * kSecond);
    if (!warm || typical == 0) return;
    const auto matters = [&](Micros length) {
        return length >= std::max(kMinLength, (first.recordedAt - first.start) / 5);
    };
    const auto note = [&](const std::string& text) {
        report.notices.push_back(text + ". The verdict leaves this time out.");
    };
    if (const auto next = records.launchers().upper_bound(first.start);
        attempt.stepsBefore == 0 && next != records.launchers().begin())
        if (const Micros unwatched = first.start - std::prev(next)->first; matters(unwatched - kUsualImport))
            note("Start-up takes " + lengthText(unwatched) + " before the ranks are recorded");
    if (matters(warm->end - first.start - kWarmUpSteps * typical))
        note("Start-up and the first two steps take " + lengthText(warm->end - first.start) +
             first.usualPlace([&](const Sighting& one) { return one.at < warm->end; }));

    const auto tailOf = [](const RankProcess* process) {
        return process->steps.empty() ? 0 : process->recordedAt - process->steps.rbegin()->second.end;
    };
    const RankProcess* last = std::ranges::max(attempt.stepping, {}, tailOf);
    if (const Micros tail = tailOf(last); matters(tail - typical))
        note("After its last step, rank " + std::to_string(last->rank) + " runs for " + lengthText(tail) +
             " without an optimiser step" +
             last->usualPlace([&](const Sighting& one) { return one.at > last->recordedAt - tail; }));
}

}  // namespace rondo::live
