#include "engine/studies/fair_check.h"

#include <algorithm>
#include <array>

#include "engine/base/phrases.h"
#include "engine/base/plain_number.h"
#include "engine/model/learning_rates.h"
#include "engine/settings/setting_differences.h"
#include "engine/studies/paired_race.h"
#include "engine/studies/rate_search.h"

namespace rondo {

namespace {

bool isTimeToTarget(Metric metric) {
    return metric == Metric::StepsToTarget || metric == Metric::SecondsToTarget;
}

bool setsStepSize(const SettingDifference& difference) {
    constexpr std::array kPaths{
        "optimizer.learning_rate",  "optimizer.warmup_steps", "optimizer.schedule",
        "optimizer.decay_steps",    "optimizer.milestones",   "optimizer.decay_factor",
        "optimizer.final_fraction", "algorithm.average",      "algorithm.divide_by"};
    return std::ranges::count(kPaths, difference.row.path) > 0;
}

/// The metric as these runs have it, of which some may have failed.
Metric racedMetric(Metric metric, std::span<const RunOutcome* const> runs) {
    for (const RunOutcome* run : runs)
        for (const RunOutcome* seed : run->seeds())
            if ((*seed)[seed->mainScore()]) return counterpartOf(metric, seed->judgedScore());
    return metric;
}

std::vector<FairLook> looksOf(const FairRules& rules, bool namesWinner) {
    constexpr int kSeedsWithoutWinner = 3;
    const double all = RunOutcome().significance;
    if (!rules.givenSeeds.empty()) return {{static_cast<int>(rules.givenSeeds.size()), all}};
    if (rules.seeds || !namesWinner) return {{rules.seeds.value_or(kSeedsWithoutWinner), all}};
    return {kFairLooks.begin(), kFairLooks.end()};
}

std::vector<RunSpec> seededRuns(const RunSpec& spec, int seeds, const FairRules& rules) {
    std::vector<RunSpec> runs(static_cast<std::size_t>(seeds));
    for (std::size_t repeat = 0; repeat < runs.size(); ++repeat) {
        runs[repeat] = repeatOf(spec, static_cast<int>(repeat));
        if (!rules.givenSeeds.empty()) runs[repeat].seed = rules.givenSeeds[repeat];
    }
    return runs;
}

/// The results of one alternative's runs; empty if some are still `missing`.
std::optional<RunOutcome> outcomeOverSeeds(std::span<const RunSpec> runs, const FairRules& rules,
                                           const KnownRuns& known, std::vector<RunOrder>& missing) {
    std::vector<RunOutcome> repeats;
    for (const RunSpec& seeded : runs) {
        if (const RunOutcome* run = known.of(seeded))
            repeats.push_back(*run);
        else
            addOnce(missing, {seeded, purposeFor(rules.measure)});
    }
    if (repeats.size() < runs.size()) return std::nullopt;
    RunOutcome outcome = repeats.front();
    outcome.repeats.assign(repeats.begin() + 1, repeats.end());
    return outcome;
}

bool isDecided(Metric metric, const std::vector<RunOutcome>& outcomes) {
    std::vector<const RunOutcome*> runs;
    runs.reserve(outcomes.size());
    for (const RunOutcome& outcome : outcomes) runs.push_back(&outcome);
    const PairedRace race(racedMetric(metric, runs), runs);
    return race.isDeadHeat() || race.leaders(outcomes.front().significance).size() == 1;
}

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

FairCheck checkFairly(std::span<const RunSpec> alternatives, const FairRules& rules, const KnownRuns& known) {
    const auto trains = [](const RunSpec& spec) { return traitsOf(spec).trains && !spec.weights.modelled; };
    const bool mayTune = std::ranges::all_of(alternatives, trains) && !comparesRates(alternatives);
    const std::optional<Metric> metric = mayTune ? learningMetricIn(rules.measure) : std::nullopt;
    FairCheck check;
    if (alternatives.empty()) return check;
    check.raced.resize(alternatives.size());
    const std::vector<FairLook> looks = looksOf(rules, metric.has_value());
    std::int64_t tuningSeed = tuningSeedOf(alternatives.front());
    while (std::ranges::contains(rules.givenSeeds, tuningSeed)) ++tuningSeed;
    std::vector<RateSearch> searches;
    for (const RunSpec& spec : alternatives) {
        searches.push_back(metric ? searchRate(spec, *metric, tuningSeed, known)
                                  : RateSearch{.rate = configuredRate(spec)});
        for (const RunOrder& order : searches.back().missing) addOnce(check.missing, order);
        if (!searches.back().missing.empty())
            check.runsLeft += 2 + static_cast<std::size_t>(looks.front().seeds);
    }
    for (const FairLook& look : looks) {
        check.outcomes.clear();
        for (std::size_t i = 0; i < alternatives.size(); ++i) {
            if (!searches[i].missing.empty()) continue;
            check.raced[i] = seededRuns(withTunedRate(alternatives[i], searches[i].rate), look.seeds, rules);
            auto outcome = outcomeOverSeeds(check.raced[i], rules, known, check.missing);
            if (!outcome) continue;
            if (searches[i].isTuned) outcome->tunedFrom = configuredRate(alternatives[i]);
            outcome->significance = look.significance / static_cast<double>(rules.races);
            check.outcomes.push_back(*std::move(outcome));
        }
        if (!check.missing.empty() || !metric || isDecided(*metric, check.outcomes)) break;
    }
    check.runsLeft += check.missing.size();
    if (!check.missing.empty()) check.outcomes.clear();
    return check;
}

bool areTuned(std::span<const NamedOutcome> runs) {
    return runs.size() > 1 && std::ranges::all_of(runs, [](const NamedOutcome& run) {
               return run.outcome.tunedFrom.has_value();
           });
}

std::string fairWinnerSentence(std::span<const Metric> measure, std::span<const NamedOutcome> runs) {
    const std::optional<Metric> judged = learningMetricIn(measure);
    if (!judged || !areTuned(runs) || seedsOfAll(runs) < 2) return {};
    std::vector<const RunOutcome*> outcomes;
    for (const NamedOutcome& run : runs) outcomes.push_back(&run.outcome);
    const Metric metric = racedMetric(*judged, outcomes);
    std::vector<std::string> leaders;
    for (const std::size_t run : PairedRace(metric, outcomes).leaders(runs.front().outcome.significance))
        leaders.push_back(runs[run].phrase);
    const std::string lead = "With tuned learning rates, ";
    if (leaders.size() == runs.size()) return lead + "there is no clear winner.";
    if (leaders.size() > 1) return lead + "there is no clear winner between " + joinedWithAnd(leaders) + '.';
    return lead + (isTimeToTarget(metric) ? "the target is reached first " : "the model learns best ") +
           withPhrase(leaders.front()) + '.';
}

std::string evidenceSentence(std::span<const Metric> measure, std::span<const NamedOutcome> runs) {
    const std::optional<Metric> judged = learningMetricIn(measure);
    if (!judged || runs.size() < 2) return {};
    if (areTuned(runs)) {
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
