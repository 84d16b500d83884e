#include "app/trainer/fair_sweep.h"

#include <algorithm>
#include <utility>

#include "engine/base/plain_number.h"
#include "engine/base/typed_input.h"
#include "engine/model/learning_rates.h"
#include "engine/studies/rate_search.h"
#include "engine/studies/sweep.h"

namespace rondo::cli {

namespace {

constexpr const char* kTunedKey = "optimizer.learning_rate";

[[noreturn]] void refuseFairSweep(const std::string& why) {
    throw BadInput(Problem{"--fair", why});
}

/// The time to the target if all runs have the same one, and otherwise their score.
Metric measureOfSweep(const std::vector<RunSpec>& specs) {
    const RunSpec& first = specs.front();
    bool haveSameTarget = first.stop.accuracy.has_value();
    for (const RunSpec& spec : specs) {
        if (!traitsOf(spec).trains || spec.weights.modelled || traitsOf(spec).represented)
            refuseFairSweep(
                "these runs learn nothing, so they have no learning rate to tune; omit this option");
        if (mainScoreOf(spec) != mainScoreOf(first))
            refuseFairSweep("an accuracy cannot be compared with the R² of a regression");
        haveSameTarget &= spec.stop.accuracy == first.stop.accuracy;
    }
    return haveSameTarget ? Metric::SecondsToTarget : mainScoreOf(first);
}

}  // namespace

FairSweep::FairSweep(const PlannedRuns& swept, std::optional<int> seeds)
    : keys_(swept.keys), rules_{{measureOfSweep(swept.specs)}, seeds} {
    const auto seed = std::ranges::find(swept.keys, "seed");
    const bool sweepsSeeds = seed != swept.keys.end();
    std::erase(keys_, "seed");
    if (sweepsSeeds && seeds)
        throw BadInput(Problem{"--seeds", "the sweep names its seeds already; omit this option"});
    if (keys_.empty()) refuseFairSweep("sweep a setting besides the seed, whose values are then compared");
    if (std::ranges::any_of(keys_, [](const std::string& key) { return sameName(key, kTunedKey); }))
        refuseFairSweep(std::string("this option tunes ") + kTunedKey + ", so that setting cannot be swept");
    for (std::size_t run = 0; run < swept.specs.size(); ++run) {
        std::vector<std::string> values = swept.values[run];
        const std::int64_t own = swept.specs[run].seed;
        if (sweepsSeeds) values.erase(values.begin() + (seed - swept.keys.begin()));
        if (sweepsSeeds && !std::ranges::contains(rules_.givenSeeds, own)) rules_.givenSeeds.push_back(own);
        enter(std::move(values), swept.specs[run]);
    }
    rules_.races = races_.size();
}

void FairSweep::enter(std::vector<std::string> values, const RunSpec& spec) {
    const std::string value = values.front();
    values.erase(values.begin());
    auto race = std::ranges::find(races_, values, &Race::others);
    if (race == races_.end()) race = races_.insert(race, {std::move(values)});
    if (std::ranges::contains(race->values, value)) return;
    race->values.push_back(value);
    race->alternatives.push_back(spec);
}

std::vector<std::string> FairSweep::keys() const {
    std::vector<std::string> keys = keys_;
    keys.insert(keys.end(), {kTunedKey, "seed"});
    return keys;
}

StudyRow FairSweep::rowOf(const Race& race, std::size_t alternative, RunOrder order) {
    std::vector<std::string> values = race.others;
    values.insert(values.begin(), race.values.at(alternative));
    values.insert(values.end(), {plainNumber(configuredRate(order.spec)), std::to_string(order.spec.seed)});
    return {std::move(values), std::move(order)};
}

FairSweep::Stage FairSweep::advance(const KnownRuns& known) {
    Stage stage;
    for (Race& race : races_) {
        FairCheck& check = race.check;
        if (check.outcomes.empty()) check = checkFairly(race.alternatives, rules_, known);
        for (std::size_t alternative = 0; alternative < check.raced.size(); ++alternative)
            for (const RunSpec& spec : check.raced[alternative])
                stage.rows.push_back(rowOf(race, alternative, {spec}));
        for (const RunOrder& order : check.missing) {
            if (order.purpose == RunPurpose::Result) continue;
            const auto isItsAlternative = [&](RunSpec spec) {
                spec.seed = order.spec.seed;
                return withTunedRate(spec, configuredRate(order.spec)) == order.spec;
            };
            const auto place =
                std::ranges::find_if(race.alternatives, isItsAlternative) - race.alternatives.begin();
            stage.tuning.push_back(rowOf(race, static_cast<std::size_t>(place), order));
        }
        if (check.outcomes.empty())
            stage.laterRuns += std::max<std::size_t>(1, check.runsLeft - check.missing.size());
        else
            stage.answer += (stage.answer.empty() ? "" : "\n") + answerOf(race);
    }
    return stage;
}

std::string FairSweep::answerOf(const Race& race) const {
    std::vector<NamedOutcome> runs;
    runs.reserve(race.check.outcomes.size());
    for (const RunOutcome& outcome : race.check.outcomes)
        runs.push_back({keys_.front() + '=' + race.values[runs.size()], outcome});
    std::string answer = fairWinnerSentence(rules_.measure, runs);
    if (comparesRates(race.alternatives))
        answer = "These runs differ only in their step size, so their learning rates were not tuned.";
    else if (runs.size() > 1 && seedsOfAll(runs) < 2)
        answer = "One seed cannot decide which is best.";
    else if (answer.empty())
        answer = runs.size() < 2 ? "There is no other value to compare with."
                                 : "Some of these runs fail at every learning rate.";
    answer += flawSentences(rules_.measure, runs);
    return race.others.empty() ? answer
                               : nameOfSweptRun(std::span(keys_).subspan(1), race.others) + ": " + answer;
}

}  // namespace rondo::cli
