#include "engine/diagnosis/costliest_cause.h"

#include <algorithm>
#include <vector>

#include "engine/base/phrases.h"
#include "engine/base/quantity.h"
#include "engine/base/text.h"

namespace rondo {

namespace {

/// The periods that have the same cause, in their order.
struct SharedCause {
    std::vector<const PeriodCause*> periods;
    double seconds = 0, lost = 0;

    const PeriodCause& costliest() const {
        return *std::ranges::max(periods, {}, [](const PeriodCause* one) {
            return std::pair(one->found.fraction * one->seconds, one->seconds);
        });
    }
    bool isInterruption() const { return periods.front()->workers == 0; }
};

bool isSameCauseAs(const PeriodCause& one, const PeriodCause& other) {
    if (one.found.kind != other.found.kind || one.found.rank != other.found.rank ||
        (one.workers == 0) != (other.workers == 0))
        return false;
    if (one.found.rank || (!one.leading && !other.leading)) return true;
    return one.leading && other.leading && one.leading->what == other.leading->what &&
           one.leading->rank == other.leading->rank;
}

std::vector<SharedCause> groupByCause(std::span<const PeriodCause> periods) {
    std::vector<SharedCause> causes;
    for (const PeriodCause& period : periods) {
        auto same = std::ranges::find_if(
            causes, [&](const SharedCause& cause) { return isSameCauseAs(*cause.periods.front(), period); });
        if (same == causes.end()) same = causes.emplace(same);
        same->periods.push_back(&period);
        same->seconds += period.seconds;
        same->lost += period.found.fraction * period.seconds;
    }
    return causes;
}

/// "steps 5 to 14 and 20 to 25". Only the step in which the run regrouped may lie within a range.
std::string stepsOfCause(const SharedCause& cause, const std::string& step) {
    constexpr std::size_t kMaxRanges = 3;
    std::vector<std::pair<std::int64_t, std::int64_t>> ranges;
    for (const PeriodCause* period : cause.periods) {
        if (ranges.empty() || period->firstStep > ranges.back().second + 2)
            ranges.emplace_back(period->firstStep, 0);
        ranges.back().second = std::max(ranges.back().second, period->lastStep);
    }
    std::vector<std::string> words;
    words.reserve(ranges.size());
    for (const auto& [first, last] : ranges)
        words.push_back(std::to_string(first) + (last > first ? " to " + std::to_string(last) : ""));
    if (words.size() > kMaxRanges)
        return counted(words.size(), "period") + " between " + step + "s " +
               std::to_string(ranges.front().first) + " and " + std::to_string(ranges.back().second);
    const bool isOneStep = words.size() == 1 && ranges.front().first == ranges.front().second;
    return step + (isOneStep ? " " : "s ") + joinedWithAnd(words);
}

}  // namespace

Bottleneck costliestCause(std::span<const PeriodCause> periods, double runSeconds, const std::string& step,
                          const std::string& worker) {
    // A worker, link or interruption that took less of the whole run is not mentioned.
    constexpr double kNotableLoss = 0.1, kNearlyAll = 0.9;
    std::vector<SharedCause> causes = groupByCause(periods);
    // If no cause is notable, the longest part of the run speaks for it.
    const auto isNotable = [&](const SharedCause& cause) { return cause.lost >= kNotableLoss * runSeconds; };
    std::ranges::stable_sort(causes, std::greater(), [&](const SharedCause& cause) {
        const double notableLoss = isNotable(cause) ? cause.lost : 0;
        return std::pair(notableLoss, cause.isInterruption() ? 0 : cause.seconds);
    });
    const SharedCause& first = causes.front();
    const PeriodCause& shown = first.costliest();
    const auto shareOf = [&](const SharedCause& cause) { return std::min(1.0, cause.lost / runSeconds); };

    Bottleneck found = shown.found;
    const bool membersChange = std::ranges::any_of(periods, [&](const PeriodCause& other) {
        return other.workers > 0 && other.workers != shown.workers;
    });
    if (!first.isInterruption() && !membersChange && shown.seconds >= kNearlyAll * runSeconds) return found;
    found.fraction = shareOf(first);
    found.firstStep = shown.firstStep;
    found.lastStep = shown.lastStep;
    const std::string share = formatPercent(found.fraction) + " of the whole run's time.";
    // A sum of periods is a cost only if each of them has one.
    const auto isCost = [](const SharedCause& cause) {
        return std::ranges::all_of(cause.periods, [](const PeriodCause* one) { return one->found.isCost; });
    };
    found.isCost = isCost(first);
    const auto withoutIt = [&](const SharedCause& cause) {
        return "the run would take " + quantityText(std::max(0.0, runSeconds - cause.lost), Quantity::Time) +
               " instead of " + quantityText(runSeconds, Quantity::Time) + '.';
    };
    if (first.isInterruption()) {
        found.cost = first.periods.size() == 1
                         ? "This takes " + share
                         : "With " + counted(first.periods.size() - 1, "similar interruption") +
                               ", this takes " + share;
    } else {
        // The figures in the text are those of one period.
        found.addRemark("This describes " + stepsOfCause({{&shown}}, step) +
                        (membersChange ? ", with " + counted(shown.workers, worker) : "") + '.');
        const bool recurs = first.periods.size() > 1;
        const std::string steps = stepsOfCause(first, step);
        if (found.isCost)
            found.addRemark((recurs ? "Without the same cause in " + steps + ", " : "Without it, ") +
                            withoutIt(first));
        else if (found.kind != BottleneckKind::None)
            found.addRemark((recurs ? "In " + steps + ", the same cause takes " : "It takes ") + share);
    }
    // What all workers pay all the time is no news beside a fault.
    for (const SharedCause& other : std::span(causes).subspan(1)) {
        const auto& [minor, seconds, firstStep, lastStep, workers, leading] = other.costliest();
        const bool hasCulprit = minor.rank || (leading && leading->rank) || other.isInterruption();
        if (!isNotable(other) || !hasCulprit) continue;
        const std::string when = other.isInterruption() ? "" : " in " + stepsOfCause(other, step);
        if (isCost(other))
            found.addRemark("There is another cause" + when + ": " + minor.cause + " Without it, " +
                            withoutIt(other));
        else
            found.addRemark("Another cause takes " + formatPercent(shareOf(other)) + when + ": " +
                            minor.cause);
        break;
    }
    return found;
}

}  // namespace rondo
