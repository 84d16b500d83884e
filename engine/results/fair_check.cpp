#include "engine/results/fair_check.h"

#include <algorithm>
#include <array>
#include <cmath>

#include "engine/base/phrases.h"
#include "engine/base/plain_number.h"
#include "engine/model/learning_rates.h"
#include "engine/results/ladder_search.h"
#include "engine/results/suspects/learning_change.h"
#include "engine/settings/setting_differences.h"

namespace rondo {

namespace {

constexpr double kScoreOfFailure = -1000, kScoreOfMissedTarget = -100;

bool isTimeToTarget(Metric metric) {
    return metric == Metric::StepsToTarget || metric == Metric::SecondsToTarget;
}

/// Higher is better. Counts and losses are compared by their ratio.
double meritOf(const RunOutcome& run, Metric metric) {
    if (run.ending.state == RunState::Failed || run.ending.diverged || run.ending.learntNothing)
        return kScoreOfFailure;
    // The steps do not depend on how busy this computer is.
    metric = isTimeToTarget(metric) ? Metric::StepsToTarget : counterpartOf(metric, run.judgedScore());
    const std::optional<double> value = run[metric];
    if (!value) return kScoreOfMissedTarget + std::max(0.0, run[run.judgedScore()].value_or(0));
    if (infoOf(metric).better == MetricInfo::Better::Higher) return *value;
    return -std::log(std::max(*value, std::numeric_limits<double>::min()));
}

RunSpec atRung(const RunSpec& spec, int rung) {
    return rung == 0 ? spec : withRate(spec, std::ldexp(configuredRate(spec), rung), 2);
}

bool setsStepSize(const SettingDifference& difference) {
    constexpr std::array kPaths{
        "optimizer.learning_rate",  "optimizer.warmup_steps", "optimizer.schedule",
        "optimizer.decay_steps",    "optimizer.milestones",   "optimizer.decay_factor",
        "optimizer.final_fraction", "algorithm.average",      "algorithm.divide_by"};
    return std::ranges::count(kPaths, difference.row.path) > 0;
}

bool isTuned(std::span<const NamedOutcome> runs) {
    return runs.size() > 1 && std::ranges::all_of(runs, [](const NamedOutcome& run) {
               return run.outcome.tunedFrom.has_value();
           });
}

/// A run's results over its seeds, turned so that higher is better. A seed without a result counts as worst.
struct SeedResults {
    const NamedOutcome* run;
    double worst = HUGE_VAL, best = -HUGE_VAL, mean = 0;

    SeedResults(const NamedOutcome& named, Metric metric) : run(&named) {
        const double sign = infoOf(metric).better == MetricInfo::Better::Higher ? 1 : -1;
        const std::vector<const RunOutcome*> seeds = named.outcome.seeds();
        for (const RunOutcome* seed : seeds) {
            const std::optional<double> result = (*seed)[metric];
            const double value = result ? sign * *result : -HUGE_VAL;
            worst = std::min(worst, value);
            best = std::max(best, value);
            mean += value / static_cast<double>(seeds.size());
        }
    }
};

}  // namespace

std::optional<Metric> learningMetricIn(std::span<const Metric> measure) {
    using enum Metric;
    for (const Metric metric : measure) {
        const MetricInfo& info = infoOf(metric);
        const bool isQuality = (isScore(metric) && info.better == MetricInfo::Better::Higher) ||
                               info.unit == MetricUnit::Target || metric == TestLoss || metric == TrainLoss ||
                               (metric >= MacroPrecision && metric <= LowestF1);
        if (isQuality || isTimeToTarget(metric)) return metric;
    }
    return std::nullopt;
}

bool comparesRates(std::span<const RunSpec> alternatives) {
    for (std::size_t i = 0; i < alternatives.size(); ++i)
        for (std::size_t j = 0; j < i; ++j) {
            std::vector<SettingDifference> differences = settingDifferences(alternatives[j], alternatives[i]);
            std::erase_if(differences, [](const SettingDifference& one) { return one.row.path == "seed"; });
            if (!differences.empty() && std::ranges::all_of(differences, setsStepSize)) return true;
        }
    return false;
}

FairCheck checkFairly(std::span<const RunSpec> alternatives, std::span<const Metric> measure,
                      const KnownOutcomes& known, int seeds) {
    const auto trains = [](const RunSpec& spec) { return traitsOf(spec).trains && !spec.weights.modelled; };
    const bool mayTune = std::ranges::all_of(alternatives, trains) && !comparesRates(alternatives);
    const std::optional<Metric> metric = mayTune ? learningMetricIn(measure) : std::nullopt;
    FairCheck check;
    for (const RunSpec& spec : alternatives) {
        LadderSearch::State tuning;
        if (metric) {
            const auto meritAt = [&](int rung) -> std::optional<double> {
                const RunOutcome* run = known(atRung(spec, rung));
                return run ? std::optional(meritOf(*run, *metric)) : std::nullopt;
            };
            tuning = LadderSearch{.scoreAt = meritAt, .lostBelow = kScoreOfFailure + 1}.next();
        }
        for (const int rung : tuning.missing) check.missing.push_back(atRung(spec, rung));
        if (!tuning.missing.empty()) {
            check.runsLeft += static_cast<std::size_t>(seeds);
            continue;
        }
        std::vector<RunOutcome> repeats;
        for (int repeat = 0; repeat < seeds; ++repeat) {
            const RunSpec seeded = repeatOf(atRung(spec, tuning.best), repeat);
            if (const RunOutcome* run = known(seeded))
                repeats.push_back(*run);
            else
                check.missing.push_back(seeded);
        }
        if (!check.missing.empty()) continue;
        RunOutcome& outcome = check.outcomes.emplace_back(repeats.front());
        outcome.repeats.assign(repeats.begin() + 1, repeats.end());
        if (metric) outcome.tunedFrom = configuredRate(spec);
    }
    check.runsLeft += check.missing.size();
    if (!check.missing.empty()) check.outcomes.clear();
    return check;
}

std::string fairWinnerSentence(std::span<const Metric> measure, std::span<const NamedOutcome> runs) {
    const std::optional<Metric> judged = learningMetricIn(measure);
    if (!judged || !isTuned(runs) || seedsOfAll(runs) < 2) return {};
    const Metric metric = counterpartOf(*judged, runs.front().outcome.judgedScore());
    std::vector<SeedResults> results;
    for (const NamedOutcome& run : runs) results.emplace_back(run, metric);
    std::ranges::stable_sort(results, std::greater(), &SeedResults::mean);
    const SeedResults& first = results.front();
    const auto isBeaten = [&](const SeedResults& other) {
        if (other.best >= first.worst) return false;
        return !std::isfinite(other.mean) ||
               differsNotably(metric, std::abs(first.mean), std::abs(other.mean));
    };
    std::vector<std::string> leaders{first.run->phrase};
    for (const SeedResults& other : std::span(results).subspan(1))
        if (!isBeaten(other)) leaders.push_back(other.run->phrase);
    const std::string lead = "With tuned learning rates, ";
    if (leaders.size() == runs.size()) return lead + "there is no clear winner.";
    if (leaders.size() > 1) return lead + "there is no clear winner between " + joinedWithAnd(leaders) + '.';
    return lead + (isTimeToTarget(metric) ? "the target is reached first " : "the model learns best ") +
           withPhrase(first.run->phrase) + '.';
}

std::string evidenceSentence(std::span<const Metric> measure, std::span<const NamedOutcome> runs) {
    const std::optional<Metric> judged = learningMetricIn(measure);
    if (!judged || runs.size() < 2) return {};
    if (isTuned(runs)) {
        std::vector<std::string> rates;
        for (const NamedOutcome& run : runs)
            rates.push_back(plainNumber(configuredRate(run.outcome.spec)) + ' ' + withPhrase(run.phrase));
        return "The best learning rate is " + joinedWithAnd(rates) + '.';
    }
    const RunOutcome& first = runs.front().outcome;
    const Metric metric =
        isTimeToTarget(*judged) ? Metric::StepsToTarget : counterpartOf(*judged, first.judgedScore());
    const auto isLikeFirst = [&](const NamedOutcome& run) {
        const std::optional<double> a = run.outcome[metric], b = first[metric];
        return a && b ? measureText(metric, *a) == measureText(metric, *b) : a == b;
    };
    if (std::ranges::all_of(runs, isLikeFirst)) return {};
    std::vector<RunSpec> specs;
    for (const NamedOutcome& run : runs) specs.push_back(run.outcome.spec);
    const auto hasFirstRate = [&](const RunSpec& spec) {
        return configuredRate(spec) == configuredRate(first.spec);
    };
    std::vector<std::string> limits;
    if (seedsOfAll(runs) == 1) limits.emplace_back("one seed");
    if (std::ranges::all_of(specs, hasFirstRate) && !comparesRates(specs))
        limits.emplace_back("one learning rate");
    return limits.empty() ? "" : "This rests on " + joinedWithAnd(limits) + '.';
}

}  // namespace rondo
