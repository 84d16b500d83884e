#include "ui/views/comparison/equal_budget.h"

#include <algorithm>
#include <cmath>

#include "engine/base/quantity.h"

namespace rondo::ui {

namespace {

/// 0 if it is unknown.
double samplesTrainedBy(const KeptRun& run) {
    return run.metrics[Metric::SamplesPerSecond].value_or(0) * run.metrics[Metric::Seconds].value_or(0);
}

/// Rounding the length to whole steps leaves a small difference.
bool areEqualBudgets(double a, double b) {
    constexpr double kTolerance = 1.03;
    return std::max(a, b) <= kTolerance * std::min(a, b);
}

/// The accuracy after this fraction of the run, between the two nearest evaluations if these are close.
std::optional<double> accuracyAfter(const KeptRun& run, double fraction) {
    constexpr double kMaxGap = 0.05;
    const double step = fraction * run.metrics[Metric::Steps].value_or(0);
    const auto stepOf = [](const CurvePoint& point) { return static_cast<double>(point.step); };
    const auto next = std::ranges::lower_bound(run.scores(), step, {}, stepOf);
    if (next == run.scores().end()) return std::nullopt;
    if (areEqualBudgets(stepOf(*next), step)) return next->value;
    if (next == run.scores().begin()) return std::nullopt;
    const CurvePoint& last = *std::prev(next);
    if (areEqualBudgets(stepOf(last), step)) return last.value;
    if (!(std::abs(next->value - last.value) <= kMaxGap)) return std::nullopt;
    return std::lerp(last.value, next->value, (step - stepOf(last)) / (stepOf(*next) - stepOf(last)));
}

bool differOnlyInLength(RunSpec a, const RunSpec& b) {
    a.stop = b.stop;
    a.evaluateEvery = b.evaluateEvery;
    return isSameRun(std::move(a), b);
}

bool ranForEqualTime(const KeptRun& a, const KeptRun& b) {
    return a.spec.stop.seconds && a.spec.stop.seconds == b.spec.stop.seconds &&
           areEqualBudgets(a.metrics[Metric::Seconds].value_or(0), b.metrics[Metric::Seconds].value_or(0));
}

}  // namespace

std::pair<RunOutcome, RunOutcome> outcomesAtEqualBudget(const KeptRun& a, const KeptRun& b) {
    const Metric score = a.metrics.mainScore();
    RunOutcome first = a.outcome(), second = b.outcome();
    if (!first[score] || !second[score] || differOnlyInLength(first.spec, second.spec))
        return {first, second};
    const double ofA = samplesTrainedBy(a), ofB = samplesTrainedBy(b), common = std::min(ofA, ofB);
    std::string basis = "at equal samples";
    if (ranForEqualTime(a, b)) {
        basis = "at equal time";
    } else if (!(common > 0)) {
        first.metrics[score].reset();
    } else if (!areEqualBudgets(ofA, ofB)) {
        basis += " (" + quantityText(std::round(common), Quantity::Count) + ')';
        if (ofA > ofB) first.metrics[score] = accuracyAfter(a, common / ofA);
        if (ofB > ofA) second.metrics[score] = accuracyAfter(b, common / ofB);
    }
    if (!first[score] || !second[score]) first.metrics[score] = second.metrics[score] = {};
    first.accuracyBasis = second.accuracyBasis = basis;
    return {first, second};
}

}  // namespace rondo::ui
