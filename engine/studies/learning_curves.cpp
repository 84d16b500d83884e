#include "engine/studies/learning_curves.h"

#include <algorithm>
#include <cmath>

#include "engine/base/phrases.h"
#include "engine/base/quantity.h"
#include "engine/base/text.h"
#include "engine/studies/paired_race.h"

namespace rondo {

namespace {

/// Smaller ratios of times or steps are not worth a mention.
constexpr double kNotableRatio = 1.15;

double bestScoreOf(const RunOutcome& run) {
    return run[counterpartOf(Metric::BestAccuracy, run.mainScore())].value_or(0);
}

std::optional<double> neededBySeed(const RunOutcome& seed, double target, CurveAxis axis) {
    const std::vector<LearningPoint> curve = learningCurve(seed, seed.mainScore(), axis);
    const auto first = std::ranges::find_if(
        curve, [target](double y) { return y >= target; }, &LearningPoint::y);
    if (first == curve.end()) return std::nullopt;
    // A run that stops at its target reports that evaluation, which the sentences beside this one quote.
    if (first == curve.begin() || seed.spec.stop.accuracy == target) return first->x;
    const LearningPoint& before = *std::prev(first);
    return std::lerp(before.x, first->x, (target - before.y) / (first->y - before.y));
}

/// What a run needs to reach an accuracy.
struct RaceEntry {
    const NamedOutcome* run;
    double steps, seconds;

    double stepSeconds() const { return seconds / steps; }
};

/// True if the seeds leave open which of the runs is the fastest.
bool seedsDisagree(const std::vector<RaceEntry>& entries, double target) {
    std::vector<std::vector<std::optional<double>>> seconds;
    for (const RaceEntry& entry : entries) {
        if (entry.run->outcome.repeats.empty()) return false;
        seconds.emplace_back();
        for (const RunOutcome* seed : entry.run->outcome.seeds())
            seconds.back().push_back(neededBySeed(*seed, target, CurveAxis::Seconds));
    }
    const PairedRace race(Metric::SecondsToTarget, seconds);
    return race.leaders(entries.front().run->outcome.significance) != std::vector<std::size_t>{0};
}

std::string winnerSentence(std::vector<RaceEntry> entries, double target) {
    std::ranges::sort(entries, {}, &RaceEntry::seconds);
    const auto timeWith = [](const RaceEntry& entry) {
        return quantityText(entry.seconds, Quantity::Time) + ' ' + withPhrase(entry.run->phrase);
    };
    const RaceEntry &best = entries[0], &next = entries[1];
    if (next.seconds < kNotableRatio * best.seconds || seedsDisagree(entries, target))
        return "In time, there is no clear winner: " + timeWith(best) + ", and " + timeWith(next) + '.';
    return "It is reached first " + withPhrase(best.run->phrase) + ", after " +
           quantityText(best.seconds, Quantity::Time) + " against " + timeWith(next) + '.';
}

}  // namespace

std::optional<double> valueIn(const HistoryEntry& entry, Metric metric) {
    switch (metric) {
        case Metric::TestAccuracy:
            return entry.testAccuracy;
        case Metric::Auc:
            return entry.auc;
        case Metric::TestR2:
            return entry.testR2;
        case Metric::TestRmse:
            return entry.testRmse;
        case Metric::MacroF1:
            return entry.macroF1;
        case Metric::BackdoorAccuracy:
            return entry.backdoorAccuracy;
        case Metric::Epsilon:
            return entry.epsilon;
        case Metric::TestLoss:
            return entry.testLoss;
        case Metric::TrainLoss:
            return entry.trainLoss;
        case Metric::ConsensusDistance:
            return entry.consensusDistance;
        case Metric::Seconds:
            return entry.seconds;
        case Metric::Traffic:
            return static_cast<double>(entry.payloadBytes);
        default:
            return std::nullopt;
    }
}

std::vector<LearningPoint> learningCurve(const RunOutcome& run, Metric metric, CurveAxis axis) {
    const double steps = run.metrics[Metric::Steps].value_or(0);
    const double samples =
        run.metrics[Metric::SamplesPerSecond].value_or(0) * run.metrics[Metric::Seconds].value_or(0);
    const double perStep = axis == CurveAxis::Samples && steps > 0 ? samples / steps : 1;
    std::vector<LearningPoint> curve;
    for (const HistoryEntry& entry : run.history) {
        const std::optional<double> value = valueIn(entry, metric);
        const double x =
            axis == CurveAxis::Seconds ? entry.seconds : perStep * static_cast<double>(entry.step);
        if (value && std::isfinite(*value)) curve.push_back({x, *value});
    }
    return curve;
}

std::optional<Metric> curveMetricFor(std::span<const Metric> measure, std::span<const NamedOutcome> runs) {
    using enum Metric;
    const auto stepsDiffer = [&](const NamedOutcome& run) {
        return run.outcome[StepsToTarget] != runs.front().outcome[StepsToTarget];
    };
    for (const Metric metric : measure) {
        const bool isLoss = metric == TestLoss || metric == TrainLoss || metric == TestRmse;
        const Metric ofClasses = counterpartOf(metric, TestAccuracy);
        const bool isAccuracy = ofClasses == TestAccuracy || ofClasses == BestAccuracy || metric == Auc ||
                                metric == StepsToTarget ||
                                (metric == SecondsToTarget && std::ranges::any_of(runs, stepsDiffer));
        Metric plotted = isLoss || metric == Auc || runs.empty() ? metric : runs.front().outcome.mainScore();
        if (metric == TestAccuracy && !runs.empty()) plotted = runs.front().outcome.judgedScore();
        const auto hasCurve = [plotted](const NamedOutcome& run) {
            return learningCurve(run.outcome, plotted, CurveAxis::Steps).size() > 2;
        };
        if ((isLoss || isAccuracy) && std::ranges::any_of(runs, hasCurve)) return plotted;
    }
    return std::nullopt;
}

std::optional<double> neededToReach(const RunOutcome& run, double target, CurveAxis axis) {
    const std::vector<const RunOutcome*> seeds = run.seeds();
    double sum = 0;
    for (const RunOutcome* seed : seeds) {
        const auto needed = neededBySeed(*seed, target, axis);
        if (!needed) return std::nullopt;
        sum += *needed;
    }
    return sum / static_cast<double>(seeds.size());
}

std::optional<double> commonTarget(std::span<const RunOutcome* const> runs) {
    constexpr double kLevels = 20, kMargin = 0.02, kMinTarget = 0.2;
    if (runs.empty()) return std::nullopt;
    if (runs.front()->spec.stop.accuracy) return runs.front()->spec.stop.accuracy;
    if (runs.front()->judgedScore() == Metric::Auc) return std::nullopt;  // guessing reaches any accuracy
    double lowest = 1;
    for (const RunOutcome* run : runs)
        for (const RunOutcome* seed : run->seeds()) lowest = std::min(lowest, bestScoreOf(*seed));
    const double target = std::floor((lowest - kMargin) * kLevels) / kLevels;
    return target > kMinTarget ? std::optional(target) : std::nullopt;
}

std::string tradeOffSentence(std::span<const NamedOutcome> runs) {
    // A target for which the best run needs only its first steps would say nothing about the race.
    constexpr double kMaxShortfall = 0.1;
    const auto bestOf = [](const NamedOutcome& run) { return bestScoreOf(run.outcome); };
    std::vector<const RunOutcome*> contenders;
    for (const NamedOutcome& run : runs)
        if (bestOf(run) + kMaxShortfall >= bestOf(*std::ranges::max_element(runs, {}, bestOf)))
            contenders.push_back(&run.outcome);
    const auto target = commonTarget(contenders);
    if (!target) return {};
    std::vector<RaceEntry> entries;
    for (const NamedOutcome& run : runs) {
        const auto steps = neededToReach(run.outcome, *target, CurveAxis::Steps);
        const auto seconds = neededToReach(run.outcome, *target, CurveAxis::Seconds);
        if (steps && seconds && *steps > 0 && !run.phrase.empty())
            entries.push_back({&run, *steps, *seconds});
    }
    if (entries.size() < 2) return {};
    const RaceEntry& frugal = *std::ranges::min_element(entries, {}, &RaceEntry::steps);
    // Among those with about the fastest step, the one that does best.
    const double fastestStep = std::ranges::min(entries, {}, &RaceEntry::stepSeconds).stepSeconds();
    const RaceEntry& quick = *std::ranges::min_element(entries, {}, [fastestStep](const RaceEntry& entry) {
        return std::pair(entry.stepSeconds() > kNotableRatio * fastestStep, entry.seconds);
    });
    const double faster = frugal.stepSeconds() / quick.stepSeconds(), longer = quick.steps / frugal.steps;
    if (!(faster >= kNotableRatio && longer >= kNotableRatio)) return {};
    const std::string unit = clientsOf(quick.run->outcome.spec) ? "round" : "step";
    return capitalised(withPhrase(quick.run->phrase)) + ", a " + unit + " is " +
           quantityText(faster, Quantity::Times) + " faster than " + withPhrase(frugal.run->phrase) +
           ", but reaching " + scoreText(quick.run->outcome.mainScore(), *target) + " takes " +
           quantityText(longer, Quantity::Times) + " as many " + unit + "s. " +
           winnerSentence(entries, *target);
}

}  // namespace rondo
